package io.fairlead.server.service.registry;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the stored format of instances, which members of different releases must agree on. */
class InstanceJsonTest {
    /** Each paragraph of the file has an input, its stored form, its form at feature level 1, and its state. */
    @Test
    void golden_records_are_read_and_written_byte_for_byte() throws IOException {
        try (InputStream file =
                Objects.requireNonNull(InstanceJsonTest.class.getResourceAsStream("instance-records.txt"))) {
            for (String paragraph : new String(file.readAllBytes(), UTF_8).split("(\\r?\\n){2}", -1)) {
                List<String> lines = paragraph.lines().toList();
                Instance instance = InstanceJson.read(lines.get(0).getBytes(UTF_8));

                assertThat(InstanceJson.write(instance).toStringUtf8()).isEqualTo(lines.get(1));
                assertThat(InstanceJson.read(lines.get(1).getBytes(UTF_8))).isEqualTo(instance);
                if (lines.get(2).equals("refused")) {
                    assertThatThrownBy(() -> InstanceJson.writeMerged(instance))
                            .hasMessageContaining("feature level 2");
                } else {
                    assertThat(InstanceJson.writeMerged(instance).toStringUtf8())
                            .isEqualTo(lines.get(2));
                }
                assertThat(instance.protocol() + " " + instance.effectiveStatus() + " " + instance.checkStatus())
                        .isEqualTo(lines.get(3));
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void protocol_is_kept_whatever_the_extras_imply(RegistrationApi api) {
        Instance instance = new InstanceBuilder()
                .api(api)
                .host("h")
                .extras(Map.of(ConsulAttributes.MAINTENANCE, "repair"))
                .build();

        assertThat(InstanceJson.read(InstanceJson.write(instance).toByteArray()))
                .isEqualTo(instance);
        assertThat(InstanceJson.read(InstanceJson.writeMerged(instance).toByteArray()))
                .isEqualTo(instance);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            null | must be a JSON object
            {"host":"h"} 1 | invalid JSON
            {"host":"h","checks":[ | invalid JSON
            {"host":"h","port": | invalid JSON
            {"host":"h" | invalid JSON
            {"host":"h",} | invalid JSON
            {"host":[]} | 'host' must be a string
            {"check":{"port":"x"}} | 'check.port' must be a number
            {"check":{"prot":1}} | unknown field 'check.prot'
            """)
    void invalid_record_is_rejected_with_the_cause(String json, String message) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> InstanceJson.read(json.getBytes(UTF_8)))
                .withMessageContaining(message);
    }
}
