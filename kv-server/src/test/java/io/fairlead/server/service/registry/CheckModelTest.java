package io.fairlead.server.service.registry;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests an instance's list of checks, and its conversion from and to the older stored formats. */
class CheckModelTest {
    private static final String DEFINITIONS = """
            [{"id":"t","name":"T","notes":"","kind":"ttl","target":"","ttlSeconds":10,"leaveSeconds":60,"failures":1},
             {"id":"h","name":"H","notes":"","kind":"http","target":"http://localhost:81/up","intervalSeconds":5,"failures":1}]""";

    private static Instance legacyInstance() {
        String json = """
            {"service":"web","id":"w","host":"10.0.0.1","port":80,"status":"DOWN","healthy":false,"registeredMillis":5,"ttlSeconds":70,
             "silence":{"afterSeconds":10,"isOver":false},"check":{"kind":"http","port":81,"path":"/up"},
             "extras":{"consul.said":"critical","consul.output":"disk","consul.checks":%s}}""".formatted(InstanceJson.writeValue(DEFINITIONS).toStringUtf8());
        return InstanceJson.read(json.getBytes(UTF_8));
    }

    private static InstanceBuilder instanceBuilder() {
        return new InstanceBuilder().service("web").id("w").host("10.0.0.1").port(80);
    }

    private static Check newTtlCheck(String id) {
        return Check.of(
                id, "", "", CheckSpec.builder(CheckKind.TTL).ttlMillis(1_500).build(), CheckStatus.PASSING);
    }

    @Test
    void consul_record_of_the_last_release_is_read_as_checks() {
        Instance instance = legacyInstance();

        assertThat(instance.checks())
                .map(check -> check.id() + " " + check.kind() + " " + check.status())
                .containsExactly("t TTL CRITICAL", "h HTTP CRITICAL");
        assertThat(instance.checks().get(0).output()).isEqualTo("disk");
        assertThat(instance.extras()).isEmpty();
        assertThat(instance.ttlSeconds()).isEqualTo(70);
        assertThat(instance.withEachCheck(check -> check.withResult(CheckStatus.WARNING, ""))
                        .isAvailable())
                .isTrue();
    }

    @Test
    void both_stored_forms_are_read_back_unchanged() {
        for (Instance instance : List.of(
                legacyInstance(),
                legacyInstance().withTimedOut(true).withTimedOut(false).withTimedOut(true))) {
            assertThat(InstanceJson.read(InstanceJson.write(instance).toByteArray()))
                    .isEqualTo(instance);
            assertThat(InstanceJson.read(InstanceJson.writeMerged(instance).toByteArray()))
                    .isEqualTo(instance);
        }
        assertThat(InstanceJson.writeMerged(legacyInstance()).toStringUtf8())
                .contains("\"status\":\"DOWN\"", "\"path\":\"/up\"", "consul.said")
                .doesNotContain("\"checks\"");
    }

    @Test
    void feature_level_1_rejects_checks_that_older_members_cannot_run() {
        Check https = Check.of(
                "s",
                "",
                "",
                CheckSpec.builder(CheckKind.HTTP).target("https://web/").build(),
                CheckStatus.PASSING);
        for (List<Check> checks : List.of(List.of(newTtlCheck("a"), newTtlCheck("b")), List.of(https))) {
            assertThatThrownBy(() -> InstanceJson.writeMerged(
                            instanceBuilder().checks(checks).build()))
                    .hasMessageContaining("feature level 2");
        }
    }

    @Test
    void removing_the_last_check_removes_what_was_derived_from_it() {
        Instance plain = instanceBuilder().build();
        Instance probed = instanceBuilder()
                .check(new HealthCheck("tcp", 0, "", 0, 0, 0, 0))
                .healthy(false)
                .build();

        assertThat(probed.checks()).map(check -> check.definition().target()).containsExactly("10.0.0.1:80");
        assertThat(probed.withoutCheck("check")).isEqualTo(plain);
        assertThat(plain.withCheck(newTtlCheck("a")).withTimedOut(true).withoutCheck("a"))
                .isEqualTo(plain);
    }

    @Test
    void outputs_of_many_checks_fit_the_record() {
        List<Check> checks = IntStream.range(0, 64)
                .mapToObj(i -> newTtlCheck("c" + i).withResult(CheckStatus.WARNING, "\1".repeat(5_000)))
                .toList();

        assertThat(InstanceJson.write(instanceBuilder().checks(checks).build()).size())
                .isLessThan(48 << 10);
    }

    @Test
    void password_in_a_url_becomes_a_header_that_is_not_shown() {
        CheckSpec spec = CheckSpec.builder(CheckKind.HTTP)
                .target("http://me:p%40ss@[::1]:81/a b?c")
                .build();

        assertThat(spec.target()).isEqualTo("http://[::1]:81/a%20b?c");
        assertThat(spec.headers()).containsEntry("Authorization", List.of("Basic bWU6cEBzcw=="));
        assertThat(InstanceJson.write(instanceBuilder()
                                .checks(List.of(Check.of("c", "", "", spec.withoutSecrets(), CheckStatus.PASSING)))
                                .build())
                        .toStringUtf8())
                .contains("confidential")
                .doesNotContain("Basic", "headers");
    }

    @ParameterizedTest
    @CsvSource({
        "HTTP, ftp://web/",
        "HTTP, web:80",
        "HTTP, http://web:65536/",
        "TCP, web",
        "TCP, web:80/a",
        "GRPC, a b:1"
    })
    void invalid_target_is_rejected(CheckKind kind, String target) {
        assertThatThrownBy(() -> CheckSpec.builder(kind).target(target).build()).hasMessageContaining("the target of");
    }
}
