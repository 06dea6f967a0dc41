package io.fairlead.server.adapter.xds;

import io.fairlead.server.adapter.xds.proto.Xds;
import io.fairlead.server.rpc.Code;
import java.util.List;

/**
 * Responds to ADS requests for resource types that are not served. Ending the stream would also take the endpoints from
 * the client, so the error belongs to each resource.
 */
final class UnsupportedTypes {
    private static final int MAX_ERRORS = 100;
    private static final String NONCE = "unsupported";
    private static final Xds.ResourceError.Status STATUS = Xds.ResourceError.Status.newBuilder()
            .setCode(Code.UNIMPLEMENTED.number())
            .setMessage("this resource type is not supported; Fairlead serves clusters, endpoints and gRPC listeners")
            .build();

    private UnsupportedTypes() {}

    static byte[] respond(Xds.DiscoveryRequest request) {
        return Xds.DiscoveryResponse.newBuilder()
                .setTypeUrl(request.getTypeUrl())
                .setNonce(NONCE)
                .addAllResourceErrors(errors(request.getResourceNamesList()))
                .build()
                .toByteArray();
    }

    static byte[] respond(Xds.DeltaDiscoveryRequest request) {
        return Xds.DeltaDiscoveryResponse.newBuilder()
                .setTypeUrl(request.getTypeUrl())
                .setNonce(NONCE)
                .addAllResourceErrors(errors(request.getResourceNamesSubscribeList()))
                .build()
                .toByteArray();
    }

    private static List<Xds.ResourceError> errors(List<String> names) {
        return (names.isEmpty() ? List.of("*") : names)
                .stream()
                        .limit(MAX_ERRORS)
                        .map(name -> Xds.ResourceError.newBuilder()
                                .setResourceName(
                                        Xds.ResourceError.Name.newBuilder().setName(name))
                                .setErrorDetail(STATUS)
                                .build())
                        .toList();
    }
}
