package io.fairlead.server.adapter.consul;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fairlead.chaos.input.Decoder;
import io.fairlead.server.FuzzedMember;
import io.fairlead.server.api.http.WebInput;
import java.util.List;
import java.util.Map;

/** The fuzz target for Consul filter expressions, which are evaluated against a registered service. */
public final class ConsulFilterInput {
    private ConsulFilterInput() {}

    /** Returns the fuzz target for filters. Its samples use every operator and every kind of selector. */
    public static List<Decoder> decoders() {
        return List.of(
                FuzzedMember.newTextFuzzTarget(
                        "consul: filtered lookups",
                        (member, input) -> member.sendHttp(
                                "GET",
                                "/v1/health/service/web",
                                Map.of(),
                                new WebInput.Field("filter", new String(input, UTF_8)),
                                new byte[0]),
                        "Service.Meta[\"a\"] == \"b\" and not (Service.Port != 80 or `x` not in Service.Tags)",
                        "Service.ID matches `^(w|x)[a-e]{1,3}.*$` and Node.Node not matches \"\\\\d+\"",
                        "Service.Tags contains x and Checks is not empty or Service.Meta is empty or Checks.Status == passing"));
    }
}
