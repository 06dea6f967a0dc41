package io.fairlead.server.service.registry;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class CompactInstanceParserTest {
    private static final String SYMBOLS = "\"\\{}[],:.-+0019eEnutrfa \n\u00e9";

    private static byte[] randomInstanceJson(Random random) {
        Instance instance = new InstanceBuilder()
                .service("Orders")
                .id("i-" + random.nextInt())
                .host("10.0.0." + random.nextInt(256))
                .port(random.nextInt(65536))
                .status(List.of(InstanceStatus.values()).get(random.nextInt(InstanceStatus.values().length)))
                .weight(random.nextInt(800) / 8.0)
                .zone(random.nextBoolean() ? "" : "a")
                .metadata(random.nextBoolean() ? Map.of() : Map.of("b", "", "a", "1", "", "x"))
                .extras(Map.of("eureka.json", "{\"path\":\"C:\\\\\"}"))
                .ttlSeconds(random.nextInt(100))
                .silence(random.nextBoolean() ? null : new HeartbeatTimeout(15, random.nextBoolean()))
                .registeredMillis(1_700_000_000_000L + random.nextInt(1000))
                .change(new ChangeInfo(1, "registered", random.nextBoolean() ? "" : "ann at 10.0.0.1:1"))
                .build();
        return InstanceJson.write(instance).toByteArray();
    }

    @Test
    void reads_the_records_that_the_server_writes() {
        Random random = new Random(1);
        for (int i = 0; i < 200; i++) {
            byte[] json = randomInstanceJson(random);
            assertThat(CompactInstanceParser.parse(json)).isEqualTo(InstanceJson.bind(json));
        }
    }

    @Test
    void mutated_json_gives_the_same_result_or_error_as_the_data_binding_parser() {
        Random random = new Random(2);
        for (int i = 0; i < 20_000; i++) {
            StringBuilder text = new StringBuilder(new String(randomInstanceJson(random), StandardCharsets.UTF_8));
            int position = random.nextInt(text.length());
            String inserted =
                    random.nextBoolean() ? "" : String.valueOf(SYMBOLS.charAt(random.nextInt(SYMBOLS.length())));
            text.replace(position, position + (random.nextInt(20) == 0 ? 1000 : random.nextInt(3)), inserted);
            byte[] json = text.toString().getBytes(StandardCharsets.UTF_8);

            assertThat(resultOrError(() -> InstanceJson.read(json)))
                    .as("%s", text)
                    .isEqualTo(resultOrError(() -> InstanceJson.bind(json)));
        }
    }

    private static Object resultOrError(Supplier<Instance> parser) {
        try {
            return parser.get();
        } catch (IllegalArgumentException e) {
            return String.valueOf(e.getMessage());
        }
    }
}
