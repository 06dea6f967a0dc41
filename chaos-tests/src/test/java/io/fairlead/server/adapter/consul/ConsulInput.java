package io.fairlead.server.adapter.consul;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fairlead.chaos.input.Decoder;
import io.fairlead.server.api.http.HttpBody;
import io.fairlead.server.api.http.Warnings;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.api.http.WebInput;
import java.util.List;

/** Fuzz targets for Consul requests. */
public final class ConsulInput {
    private ConsulInput() {}

    /** Returns fuzz targets for filters, check definitions and transaction operations. */
    public static List<Decoder> decoders() {
        return List.of(
                Decoder.withTextSamples(
                        "consul: filters",
                        WebException.class,
                        WebInput.withoutRoundTripCheck(
                                input -> new FilterExpression(new String(input, UTF_8), "/v1/agent/services")
                                        .matches(ConsulCatalogJson.array())),
                        "not (Meta[\"a\"] == \"b\\\"\" or `x` in Tags) and ID matches `^a{1,3}` or Service is not empty"),
                Decoder.withTextSamples(
                        "consul: checks",
                        WebException.class,
                        WebInput.withoutRoundTripCheck(input -> CheckDefinition.parse(
                                JsonBody.parse(HttpBody.of(input), new Warnings()), "a", "b", "", 80)),
                        "{\"HTTP\":\"http://a:1/b\",\"interval\":\"1m30s\",\"Timeout\":5000000,\"FailuresBeforeCritical\":2}"),
                Decoder.withTextSamples(
                        "consul: keys",
                        WebException.class,
                        WebInput.withoutRoundTripCheck(input ->
                                KvRoutes.parseOperation("set", JsonBody.parse(HttpBody.of(input), new Warnings()))),
                        "{\"Key\":\"a\",\"Value\":\"MQ==\",\"Flags\":16210313421097356768,\"Index\":1}"));
    }
}
