package io.fairlead.server.adapter.rest;

import static io.fairlead.server.api.http.WebException.validated;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.chaos.input.Decoder;
import io.fairlead.server.api.http.HttpBody;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.InstanceBuilder;
import io.fairlead.server.service.registry.InstanceJson;
import java.util.List;

/** Fuzz targets for requests to the native registry API. */
public final class RestInput {
    private static final Instance INSTANCE =
            new InstanceBuilder().service("orders").id("i-1").host("10.0.0.1").build();

    private RestInput() {}

    /** Returns fuzz targets for instance registrations and patches. */
    public static List<Decoder> decoders() {
        return List.of(
                Decoder.withTextSamples(
                        "registry: registrations",
                        IllegalArgumentException.class,
                        input -> InstanceJson.write(InstanceJson.read(input)).toByteArray(),
                        "{\"service\":\"orders\",\"id\":\"i-1\",\"host\":\"10.0.0.1\",\"port\":8080,\"weight\":1.5,"
                                + "\"status\":\"UP\",\"metadata\":{\"a\":\"b\"},\"ttlSeconds\":30}"),
                Decoder.withTextSamples(
                        "registry: changes of instances",
                        WebException.class,
                        input -> {
                            ObjectNode patch = RegistryJson.read(HttpBody.of(input));
                            var unused = validated(() -> InstancePatcher.apply(INSTANCE, patch));
                            return null;
                        },
                        "{\"weight\":2.5,\"zone\":\"a\",\"metadata\":{\"a\":null,\"b\":\"c\"}}"));
    }
}
