package io.fairlead.server.adapter.xds;

import io.fairlead.chaos.input.Decoder;
import io.fairlead.server.FuzzedMember;
import io.fairlead.server.adapter.xds.proto.Xds;
import java.util.List;

/** Fuzz targets for xDS requests. */
public final class XdsInput {
    private static final String SERVICE = "envoy.service.discovery.v3.AggregatedDiscoveryService/";
    private static final List<String> TYPES =
            List.of(XdsResources.CLUSTER, XdsResources.ENDPOINTS, XdsResources.LISTENER);
    private static final List<String> NAMES = List.of("web", "web.public.fairlead", "web:80", "*");

    private XdsInput() {}

    /** Returns fuzz targets for state-of-the-world and delta xDS requests. */
    public static List<Decoder> decoders() {
        return List.of(
                newStreamFuzzTarget(
                        "xds: state of the world",
                        "StreamAggregatedResources",
                        TYPES.stream()
                                .map(type -> Xds.DiscoveryRequest.newBuilder()
                                        .setTypeUrl(type)
                                        .addAllResourceNames(NAMES)
                                        .setErrorDetail(
                                                Xds.Rejection.newBuilder().setMessage("no"))
                                        .build()
                                        .toByteArray())
                                .toList()),
                newStreamFuzzTarget(
                        "xds: deltas",
                        "DeltaAggregatedResources",
                        TYPES.stream()
                                .map(type -> Xds.DeltaDiscoveryRequest.newBuilder()
                                        .setTypeUrl(type)
                                        .addAllResourceNamesSubscribe(NAMES)
                                        .addResourceNamesUnsubscribe("db")
                                        .putInitialResourceVersions("old", "1")
                                        .build()
                                        .toByteArray())
                                .toList()));
    }

    /**
     * Creates the fuzz target for an xDS stream. A valid request is sent after each input, because a request for an
     * unknown type gets no response.
     */
    private static Decoder newStreamFuzzTarget(String name, String method, List<byte[]> samples) {
        return FuzzedMember.newFuzzTarget(
                name,
                samples,
                (member, input) ->
                        member.sendGrpc(SERVICE + method, input, samples.get(0)).cancel("done", null));
    }
}
