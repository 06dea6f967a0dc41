package io.fairlead.chaos.real;

import static io.fairlead.chaos.real.Requests.ANONYMOUS;
import static io.fairlead.chaos.real.Requests.await;
import static io.fairlead.chaos.real.Requests.readGauge;
import static io.fairlead.chaos.real.Requests.sendAndParseJson;
import static io.fairlead.chaos.real.Requests.sendUntilSuccess;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.embedded.process.FreePort;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;

/** The processes of a cluster with TLS. Unlike in {@link Cluster}, the list of members changes. */
final class Installation {
    final Path directory;
    final Tls tls;
    final List<Member> members = new CopyOnWriteArrayList<>();

    /** The build that members run from their next start. */
    BuildLauncher build;

    String clusterToken = "etcd-cluster";

    private final String[] options;
    // Also contains the ports of members that have been removed.
    private final Map<Member, Integer> dnsPorts = new HashMap<>();

    Installation(Path directory, BuildLauncher build, List<String> options) throws IOException, InterruptedException {
        this.directory = directory;
        this.tls = Tls.create(directory);
        this.build = build;
        this.options = options.toArray(String[]::new);
    }

    /** Adds a member to the list, without telling the cluster. */
    Member newMember() {
        Member member = new Member(
                "n" + (dnsPorts.size() + 1),
                directory,
                build.commandForMainClass(BuildLauncher.KV_SERVER),
                Optional.of(tls));
        var unused = member.enableZooKeeperPort();
        dnsPorts.put(member, FreePort.next());
        members.add(member);
        return member;
    }

    int dnsPort(Member member) {
        return Objects.requireNonNull(dnsPorts.get(member));
    }

    String initialCluster() {
        return members.stream().map(member -> member + "=" + member.peerUrl()).collect(Collectors.joining(","));
    }

    List<Member> runningMembers() {
        return members.stream().filter(Member::isRunning).toList();
    }

    List<Member> membersExcept(Member member) {
        return members.stream().filter(other -> other != member).toList();
    }

    /**
     * Starts a member without waiting for it. The command line is the same for a first start, a lost disk and an added
     * member.
     */
    void startWithoutWaiting(Member member, String mainClass, String... flags) throws IOException {
        member.setProgram(build.commandForMainClass(mainClass)
                .withOptions("--enable-v2", "--dns-port=" + dnsPort(member), "--dns-user=root", "--bcrypt-cost=4")
                .withOptions("--initial-cluster-token=" + clusterToken)
                .withOptions(options)
                .withOptions(flags));
        member.setInitialCluster(initialCluster());
        member.start();
    }

    /** Starts those of the given members that are down, and waits until all are ready. */
    void startAndAwaitReady(List<Member> toStart) throws IOException, InterruptedException {
        for (Member member : toStart) {
            startWithoutWaiting(member, BuildLauncher.KV_SERVER);
        }
        for (Member member : toStart) {
            sendUntilSuccess(member, ANONYMOUS, "GET /readyz");
            await("the repair of " + member).until(() -> readGauge(member, "fairlead_raft_in_repair") == 0);
        }
    }

    void killAll() throws InterruptedException {
        for (Member member : dnsPorts.keySet()) {
            member.kill();
        }
    }

    /** Asserts that the running members have equal stores, the expected member list and no alarm. */
    void assertMembersHaveSameState() {
        // The store hash cannot be requested for a fixed revision, so members may differ briefly while they apply
        // entries.
        await("agreement").untilAsserted(() -> {
            Set<String> states = new HashSet<>();
            for (Member member : runningMembers()) {
                var store = sendAndParseJson(member, "POST /v3/maintenance/hash {}");
                var keys = sendAndParseJson(member, "POST /v3/maintenance/hashkv {}");
                states.add("cluster %s, store hash %s, key hash %s"
                        .formatted(
                                store.requiredAt("/header/cluster_id"), store.required("hash"), keys.required("hash")));
                assertThat(fetchAlarms(member)).as("alarms at %s", member).isEmpty();
                assertThat(reportsExpectedMemberList(member))
                        .as("%s lists %s", member, members)
                        .isTrue();
            }
            assertThat(states).hasSize(1);
        });
    }

    /** Returns whether the given member lists exactly the members of this installation. */
    boolean reportsExpectedMemberList(Member member) throws IOException, InterruptedException {
        return sendAndParseJson(member, "POST /v3/cluster/member/list {'linearizable':true}")
                .findValues("peerURLs")
                .stream()
                .map(urls -> urls.path(0).asText())
                .collect(Collectors.toSet())
                .equals(members.stream().map(Member::peerUrl).collect(Collectors.toSet()));
    }

    static List<String> fetchAlarms(Member member) throws IOException, InterruptedException {
        return sendAndParseJson(member, "POST /v3/maintenance/alarm {}").findValuesAsText("alarm");
    }
}
