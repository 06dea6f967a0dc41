package io.fairlead.server.adapter.etcd;

import static io.fairlead.server.ProcessCluster.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.etcd.jetcd.Client;
import io.etcd.jetcd.options.DeleteOption;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import io.fairlead.server.ClientProgram;
import io.fairlead.server.ProcessCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests service registrations, locks and elections of non-Java etcd clients while the Raft leader and the client
 * processes are killed.
 */
@Tag("exhaustive")
class ClientProgramsTest {
    private static final int TTL_SECONDS = 6;
    private static final Path NODE_CLIENTS = Path.of("target/clients").toAbsolutePath();
    private static final Path NODE_ROLES =
            Path.of("src/test/resources/clients/etcd3.js").toAbsolutePath();

    @TempDir
    private static Path directory;

    private static @Nullable ProcessCluster started;
    private final List<ClientProgram> programs = new ArrayList<>();

    @AfterEach
    void stopPrograms() {
        programs.forEach(ClientProgram::close);
    }

    @AfterAll
    static void stop() {
        if (started != null) {
            started.close();
        }
    }

    /**
     * Returns a running three-member cluster. It is started lazily, because the tests are skipped if no client is
     * installed.
     */
    private static ProcessCluster ensureClusterRunning() throws IOException {
        if (started == null) {
            started = new ProcessCluster(directory, 3);
            started.startAll();
        }
        started.restartKilled();
        return started;
    }

    @Test
    void etcdctl_keeps_services_locks_and_elections_when_the_leader_dies() throws Exception {
        assumeTrue(
                ClientProgram.runsSuccessfully(Map.of("ETCDCTL_API", "3"), List.of("etcdctl", "version")),
                "etcdctl is not installed: apt-get install etcd-client");
        assertClientsSurviveFailover(ensureClusterRunning(), role -> switch (role.get(0)) {
            // The script restarts the watch, because etcdctl exits with code 5 if its member has no leader, also
            // against etcd.
            case "watch" -> List.of("sh", "-c", """
                        start=$(etcdctl get "$0" -w fields | sed -n 's/^"Revision" : //p')
                        while etcdctl watch --prefix --rev=$((start + 1)) "$0"; [ $? = 5 ]; do :; done
                        """, role.get(1));
            case "serve" -> List.of("sh", "-c", """
                        lease=$(etcdctl lease grant %d | cut -d ' ' -f 2)
                        etcdctl put --lease="$lease" "$0" "$1"
                        exec etcdctl lease keep-alive "$lease"
                        """.formatted(TTL_SECONDS), role.get(1), role.get(2));
            case "lock" -> List.of("etcdctl", "lock", "--ttl", "" + TTL_SECONDS, role.get(1));
            default -> List.of("etcdctl", "elect", role.get(1), role.get(2));
        });
    }

    @Test
    void npm_etcd3_keeps_services_locks_and_elections_when_the_leader_dies() throws Exception {
        assumeTrue(
                ClientProgram.runsSuccessfully(nodeJsEnvironment(), List.of("node", "-e", "require('etcd3')")),
                "npm's etcd3 is not installed: see .ci/run, which puts it into " + NODE_CLIENTS);
        assertClientsSurviveFailover(ensureClusterRunning(), role -> {
            List<String> command = new ArrayList<>(List.of("node", NODE_ROLES.toString()));
            command.addAll(role);
            return command;
        });
    }

    private void assertClientsSurviveFailover(ProcessCluster cluster, CommandFactory commands) throws Exception {
        try (Client client = cluster.newClient()) {
            client.getKVClient()
                    .delete(
                            bytes("\0"),
                            DeleteOption.builder().withRange(bytes("\0")).build())
                    .get(60, TimeUnit.SECONDS);
        }
        ClientProgram watcher = startClientProgram(cluster, commands, "watch", "t/");
        awaitWatchStarted(cluster, watcher);
        ClientProgram service = startClientProgram(cluster, commands, "serve", "t/service", "10.0.0.7:80");
        watcher.awaitLines("PUT", "t/service", "10.0.0.7:80");
        ClientProgram holder = startClientProgram(cluster, commands, "lock", "t/lock");
        awaitFirstLine(holder);
        ClientProgram next = startClientProgram(cluster, commands, "lock", "t/lock");
        ClientProgram elected = startClientProgram(cluster, commands, "elect", "t/boss", "one");
        elected.awaitLines("one");
        ClientProgram candidate = startClientProgram(cluster, commands, "elect", "t/boss", "two");

        // Wait until the clients are queued, because etcdctl exits if its member dies while it requests a lease or
        // joins the queue.
        awaitSecondContender(cluster, "t/boss/");
        if (commands.commandForRole(List.of("lock", "")).get(0).equals("etcdctl")) {
            awaitSecondContender(cluster, "t/lock/");
        }
        cluster.kill(cluster.findLeader());
        awaitUnrenewedLeaseExpiry(cluster, watcher);

        assertThat(watcher.outputLines()).as("the service stays").doesNotContainSequence("DELETE", "t/service");
        assertThat(next.outputLines()).as("the lock is held").isEmpty();
        assertThat(candidate.outputLines())
                .as("the first candidate is still the leader")
                .isEmpty();
        service.kill();
        holder.kill();
        elected.stop();
        watcher.awaitLines("DELETE", "t/service");
        awaitFirstLine(next);
        candidate.awaitLines("two");
    }

    private ClientProgram startClientProgram(ProcessCluster cluster, CommandFactory commands, String... role)
            throws IOException {
        Map<String, String> environment = new HashMap<>(nodeJsEnvironment());
        List<String> endpoints = new ArrayList<>();
        for (int member = 0; member < cluster.size(); member++) {
            endpoints.add(cluster.clientUrl(member));
        }
        environment.put("ETCDCTL_API", "3");
        environment.put("ETCDCTL_ENDPOINTS", String.join(",", endpoints));
        environment.put("TTL", "" + TTL_SECONDS);
        ClientProgram program = new ClientProgram(environment, commands.commandForRole(List.of(role)));
        programs.add(program);
        return program;
    }

    /** Writes a key until the watcher prints it, because etcdctl does not report when its watch has started. */
    private static void awaitWatchStarted(ProcessCluster cluster, ClientProgram watcher) {
        Awaitility.await("a watch begins")
                .atMost(Duration.ofSeconds(60))
                .pollInterval(Duration.ofMillis(100))
                .until(() -> {
                    try (Client client = cluster.newClient()) {
                        client.getKVClient().put(bytes("t/begin"), bytes("")).get(10, TimeUnit.SECONDS);
                    }
                    return watcher.outputLines().contains("t/begin");
                });
    }

    private static void awaitSecondContender(ProcessCluster cluster, String prefix) {
        try (Client client = cluster.newClient()) {
            Awaitility.await("a second contender is queued under " + prefix)
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> client
                                    .getKVClient()
                                    .get(
                                            bytes("\0"),
                                            GetOption.builder()
                                                    .withRange(bytes("\0"))
                                                    .build())
                                    .get(10, TimeUnit.SECONDS)
                                    .getKvs()
                                    .stream()
                                    .filter(found -> found.getKey().toString().contains(prefix))
                                    .count()
                            == 2);
        }
    }

    private static void awaitFirstLine(ClientProgram program) {
        Awaitility.await("the lock is taken")
                .atMost(Duration.ofSeconds(60))
                .pollInterval(Duration.ofMillis(20))
                .until(() -> !program.outputLines().isEmpty());
    }

    /**
     * Waits for a full TTL under the new leader, which proves that all remaining leases were renewed after the
     * failover.
     */
    private void awaitUnrenewedLeaseExpiry(ProcessCluster cluster, ClientProgram watcher) {
        Awaitility.await("a new leader grants a lease")
                .atMost(Duration.ofSeconds(60))
                .until(() -> {
                    try (Client client = cluster.newClient()) {
                        long lease = client.getLeaseClient()
                                .grant(TTL_SECONDS)
                                .get(10, TimeUnit.SECONDS)
                                .getID();
                        client.getKVClient()
                                .put(
                                        bytes("t/idle"),
                                        bytes("x"),
                                        PutOption.builder().withLeaseId(lease).build())
                                .get(10, TimeUnit.SECONDS);
                        return true;
                    } catch (ExecutionException | TimeoutException e) {
                        return false;
                    }
                });
        watcher.awaitLines("DELETE", "t/idle");
    }

    private static Map<String, String> nodeJsEnvironment() {
        return Map.of("NODE_PATH", NODE_CLIENTS.resolve("node_modules").toString());
    }

    /** Builds the command line that runs a client in a given role: watch, serve, lock or elect. */
    private interface CommandFactory {
        List<String> commandForRole(List<String> role);
    }
}
