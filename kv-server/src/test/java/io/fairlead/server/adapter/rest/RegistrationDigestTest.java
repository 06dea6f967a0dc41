package io.fairlead.server.adapter.rest;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.InstanceBuilder;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class RegistrationDigestTest {
    @Test
    void digest_is_the_one_that_earlier_releases_send() {
        for (Map<String, String> metadata :
                List.<Map<String, String>>of(Map.of(), Map.of("", ""), Map.of("b", "ü, x", "a", "", "Z", "{"))) {
            Instance instance = new InstanceBuilder()
                    .service("orders")
                    .id("1")
                    .host("10.0.0.1")
                    .port(80)
                    .securePort(443)
                    .weight(0.5)
                    .zone("z")
                    .ttlSeconds(30)
                    .metadata(metadata)
                    .build();
            List<Object> values =
                    List.of("10.0.0.1", 80, 443, "UP", Double.doubleToLongBits(0.5), "z", 30, new TreeMap<>(metadata));

            assertThat(RegistrationDigest.of(instance))
                    .isEqualTo(UUID.nameUUIDFromBytes(values.toString().getBytes(UTF_8))
                            .toString());
        }
    }
}
