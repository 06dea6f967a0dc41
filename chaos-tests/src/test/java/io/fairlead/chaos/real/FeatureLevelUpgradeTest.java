package io.fairlead.chaos.real;

import static io.fairlead.chaos.real.UpgradeLoad.sendExpectingSuccess;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fairlead.kv.FeatureLevel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A rolling upgrade from each earlier feature level, with a rollback, under registry, config and ZooKeeper load. */
@Tag("extended")
class FeatureLevelUpgradeTest {
    /** A slow start of another member must not cause elections, which would fail the requests that have to succeed. */
    private static final String[] TIMEOUTS = {"--election-timeout=3000", "--heartbeat-interval=200"};

    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String KEPT = "/registry/v1/services/kept/instances/a";
    private static final String REPORT = "{'host':'192.0.2.1','ttlSeconds':3600}";
    private static final String AGENT = "/v1/agent/";
    private static final String CONSUL_SERVICE =
            "{'Name':'web','ID':'web-1','Address':'192.0.2.2','Check':{'TTL':'1h'}}";
    private static final String PASSING = "/v1/health/service/web?passing&consistent";

    @Test
    void rolling_upgrade_from_the_last_release_keeps_serving(@TempDir Path directory) throws Exception {
        upgradeFrom(Release.last(), directory);
    }

    @ParameterizedTest
    @MethodSource("olderReleases")
    @Tag("exhaustive")
    void rolling_upgrade_keeps_serving_and_raises_feature_level_after_last_member(
            Release release, @TempDir Path directory) throws Exception {
        upgradeFrom(release, directory);
    }

    /** The first release has no registry; {@link UpgradeTest} starts from it. */
    static Stream<Release> olderReleases() {
        return Release.all().stream().filter(release -> release.level() > 0 && !release.equals(Release.last()));
    }

    private static void upgradeFrom(Release release, Path directory) throws Exception {
        Program old = Program.ofBuild(release.jarDirectoryOrSkipTest()).withOptions(TIMEOUTS);
        Program current = Program.ofThisBuild().withOptions(TIMEOUTS);
        try (Cluster cluster = new Cluster(directory, new ExperimentPlan(3, old, current, 1, 1, Duration.ZERO, 1))) {
            List<Member> members = cluster.members();
            String zooKeeper = members.stream().map(Member::enableZooKeeperPort).collect(Collectors.joining(","));
            cluster.startAll();
            cluster.awaitServing();
            sendExpectingSuccess(members.get(0), "PUT", KEPT, REPORT);
            sendExpectingSuccess(members.get(0), "PUT", KEPT + "/status?value=OUT_OF_SERVICE", "");
            sendExpectingSuccess(members.get(0), "PUT", AGENT + "service/register", CONSUL_SERVICE);
            long grantedNanos = System.nanoTime();
            sendExpectingSuccess(members.get(0), "POST", "/v3/lease/grant", "{'ID':7,'TTL':3600}");

            UpgradeLoad load = new UpgradeLoad(members, zooKeeper);
            try {
                restartWithProgram(cluster, load, members.get(0), current);
                restartWithProgram(cluster, load, members.get(1), current);
                exerciseAllApis(members.get(0), members.get(2));
                exerciseAllApis(members.get(2), members.get(1));

                // Each member has now run the new release at some time, but never all at once.
                restartWithProgram(cluster, load, members.get(0), old);
                restartWithProgram(cluster, load, members.get(2), current);
                assertThat(fetchFeatureLevel(members.get(2))).isEqualTo(release.level());

                restartWithProgram(cluster, load, members.get(0), current);
                for (Member member : members) {
                    Awaitility.await().atMost(TIMEOUT).until(() -> fetchFeatureLevel(member) == FeatureLevel.SUPPORTED);
                }
                exerciseAllApis(members.get(1), members.get(0));
                load.stopAndVerify();
            } finally {
                load.close();
            }
            assertThat(sendExpectingSuccess(members.get(1), "PUT", KEPT, REPORT))
                    .contains("\"effectiveStatus\":\"OUT_OF_SERVICE\"");
            sendExpectingSuccess(members.get(2), "PUT", AGENT + "service/register", CONSUL_SERVICE);
            assertThat(JSON.readTree(sendExpectingSuccess(members.get(1), "GET", PASSING, "")))
                    .hasSize(1);
            sendExpectingSuccess(members.get(0), "PUT", AGENT + "service/deregister/web-1", "");
            assertThat(sendExpectingSuccess(members.get(1), "GET", "/v1/catalog/services", ""))
                    .doesNotContain("web");
            JsonNode lease =
                    JSON.readTree(sendExpectingSuccess(members.get(0), "POST", "/v3/lease/timetolive", "{'ID':7}"));
            long elapsedSeconds =
                    Duration.ofNanos(System.nanoTime() - grantedNanos).toSeconds();
            assertThat(lease.path("TTL").asLong()).isBetween(3600 - elapsedSeconds - 2, 3600L);
            assertThat(StoreHashChecker.check(cluster).isLinearizable()).isTrue();
            Awaitility.await()
                    .atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(fetchStoreHashes(members))
                            .containsOnly(fetchStoreHashes(members).get(0)));
            if (release.level() < FeatureLevel.SUPPORTED) {
                assertOldReleaseRefusesTheDirectory(members.get(0), old);
            }
        }
    }

    private static void restartWithProgram(Cluster cluster, UpgradeLoad load, Member member, Program program)
            throws Exception {
        member.stop();
        member.setProgram(program);
        member.start();
        cluster.awaitServing();
        load.awaitMoreAcknowledgedWrites();
    }

    /** Makes each kind of change at one member, and reads its result at another. */
    private static void exerciseAllApis(Member writer, Member reader) throws Exception {
        String service = "/registry/v1/services/changed";
        String instance = service + "/instances/a";
        sendExpectingSuccess(writer, "PUT", instance, REPORT);
        sendExpectingSuccess(writer, "PUT", instance, REPORT.replace("3600", "1800"));
        sendExpectingSuccess(writer, "PATCH", instance, "{'weight':5}");
        sendExpectingSuccess(writer, "POST", instance + "/drain", "");
        assertThat(sendExpectingSuccess(reader, "GET", instance + "?consistent", ""))
                .contains("\"weight\":5.0", "\"ttlSeconds\":1800", "\"effectiveStatus\":\"DRAINING\"");
        sendExpectingSuccess(writer, "DELETE", instance + "?why=done", "");
        assertThat(sendExpectingSuccess(reader, "GET", service + "?consistent", ""))
                .contains("\"instances\":[]");

        sendExpectingSuccess(writer, "PUT", AGENT + "check/fail/service:web-1", "");
        assertThat(JSON.readTree(sendExpectingSuccess(reader, "GET", PASSING, "")))
                .isEmpty();
        sendExpectingSuccess(writer, "PUT", AGENT + "check/pass/service:web-1", "");
        assertThat(JSON.readTree(sendExpectingSuccess(reader, "GET", PASSING, "")))
                .hasSize(1);
        sendExpectingSuccess(writer, "PUT", AGENT + "service/register", CONSUL_SERVICE.replace("web", "db"));
        sendExpectingSuccess(reader, "PUT", AGENT + "check/pass/service:db-1", "");
        sendExpectingSuccess(reader, "PUT", AGENT + "service/deregister/db-1", "");

        String session = JSON.readTree(
                        sendExpectingSuccess(writer, "PUT", "/v1/session/create", "{'TTL':'60s','LockDelay':'0s'}"))
                .get("ID")
                .asText();
        assertThat(sendExpectingSuccess(writer, "PUT", "/v1/kv/lock?acquire=" + session, ""))
                .startsWith("true");
        assertThat(sendExpectingSuccess(reader, "GET", "/v1/kv/lock?consistent", ""))
                .contains(session);
        sendExpectingSuccess(writer, "PUT", "/v1/session/destroy/" + session, "");
        assertThat(sendExpectingSuccess(reader, "GET", "/v1/kv/lock?consistent", ""))
                .doesNotContain(session);
    }

    private static int fetchFeatureLevel(Member member) throws Exception {
        return Requests.readGauge(member, "fairlead_cluster_feature_level");
    }

    /** Returns each member's store hash, which unlike the key hash also covers leases and the feature level. */
    private static List<String> fetchStoreHashes(List<Member> members) throws IOException, InterruptedException {
        List<String> hashes = new ArrayList<>();
        for (Member member : members) {
            hashes.add(JSON.readTree(sendExpectingSuccess(member, "POST", "/v3/maintenance/hash", "{}"))
                    .get("hash")
                    .asText());
        }
        return hashes;
    }

    private static void assertOldReleaseRefusesTheDirectory(Member member, Program old) throws Exception {
        member.stop();
        member.setProgram(old);
        member.start();
        Awaitility.await().atMost(TIMEOUT).until(() -> !member.isRunning());
        assertThat(Files.readString(member.logFile()))
                .containsAnyOf("the data directory has format", "is not supported by this release");
    }
}
