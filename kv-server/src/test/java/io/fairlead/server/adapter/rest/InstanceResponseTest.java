package io.fairlead.server.adapter.rest;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.server.adapter.shared.UnreachedCallers.Callers;
import io.fairlead.server.common.Json;
import io.fairlead.server.service.registry.CheckSpec;
import io.fairlead.server.service.registry.InstanceJson;
import io.fairlead.server.service.registry.RegisteredInstance;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.yaml.snakeyaml.Yaml;

class InstanceResponseTest {
    /** Has every stored field, and one that this release does not know. Private values contain "hidden". */
    private static final String RECORD = """
            {"service":"s","id":"i","host":"h","port":1,"zone":"z","metadata":{"a":"b"},"ttlSeconds":9,
             "silence":{"afterSeconds":5,"isOver":true},"check":{"kind":"http","path":"/","further":[{"kind":"tcp"}]},
             "checks":[{"id":"t","expired":true,"timer":7,"definition":{"kind":"ttl","ttlMillis":1000}},
              {"id":"c","name":"n","notes":"n","output":"o","definition":{
               "kind":"http","target":"http://h/","localHost":"h","method":"PUT","headers":{"a":["b"]},"body":"b",
               "confidential":true,"disableRedirects":true,"tls":true,"tlsSkipVerify":true,"tlsServerName":"h",
               "intervalMillis":1,"timeoutMillis":1,"successesBeforePassing":1,
               "failuresBeforeWarning":1,"failuresBeforeCritical":1,"deregisterAfterMillis":1}}],
             "overrides":{"status":"DOWN","reason":"r","keptOn":"h","draining":true,"drainReason":"r","weight":0,
               "zone":"y","metadata":{"c":"d"},"removedMetadata":["a"],"future":"hidden"},
             "node":{"name":"n","address":"h","serviceId":"i","byAgent":true,"inheritsAddress":true,"future":"hidden"},
             "nodeDown":true,"extras":{"consul.tags":"[\\"t\\"]","other":"hidden"},"future":"hidden"}
            """;

    private final JsonNode response = InstanceResponse.of(
            new RegisteredInstance(InstanceJson.read(RECORD.getBytes(UTF_8)), 1, 1),
            List.of(new Callers("dubbo", "m")));
    private final JsonNode api;

    InstanceResponseTest() throws IOException {
        try (InputStream file = Objects.requireNonNull(OpenApiRoutes.class.getResourceAsStream("openapi.yaml"))) {
            Object description = new Yaml().load(file);
            api = Json.MAPPER.valueToTree(description);
        }
    }

    @Test
    void response_has_exactly_the_fields_of_the_openapi_description() {
        Set<String> returned = new TreeSet<>();
        Set<String> described = new TreeSet<>();

        collectFields("#/components/schemas/Instance", response, returned, described);

        assertThat(returned).isEqualTo(described).contains("#/components/schemas/CheckDefinition.tls");
    }

    @Test
    void stored_fields_that_are_not_listed_are_not_returned() {
        assertThat(response.toString()).doesNotContain("hidden", "future", "extras", "timer");
    }

    /** A request is bound to {@link CheckSpec}, so clients could set a component that is meant for the server. */
    @Test
    void request_can_set_only_the_described_fields_of_a_check_definition() {
        assertThat(api.at("/components/schemas/CheckDefinition/properties").fieldNames())
                .toIterable()
                .containsExactlyInAnyOrderElementsOf(Stream.of(CheckSpec.class.getRecordComponents())
                        .map(RecordComponent::getName)
                        .toList());
    }

    private void collectFields(String schema, JsonNode value, Set<String> returned, Set<String> described) {
        if (!value.isObject()) {
            value.forEach(item -> collectFields(schema, item, returned, described));
            return;
        }
        value.fieldNames().forEachRemaining(name -> returned.add(schema + "." + name));
        api.at(schema.substring(1)).path("properties").forEachEntry((name, property) -> {
            described.add(schema + "." + name);
            property.findValuesAsText("$ref")
                    .forEach(nested -> collectFields(nested, value.path(name), returned, described));
        });
    }
}
