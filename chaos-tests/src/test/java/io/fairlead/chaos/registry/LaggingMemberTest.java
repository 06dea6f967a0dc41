package io.fairlead.chaos.registry;

import static io.fairlead.chaos.registry.RunContext.MILLIS;
import static io.fairlead.chaos.registry.RunContext.SECONDS;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.chaos.cluster.SimCluster;
import io.fairlead.kv.FeatureLevel;
import io.fairlead.kv.KvCommand;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.proto.RaiseFeatureLevelRequest;
import io.fairlead.raft.RaftConfig;
import io.fairlead.server.replica.Caller;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests a member that handles a request before it has applied the entry that raises the feature level. */
class LaggingMemberTest {
    @Test
    void weight_that_is_set_after_the_upgrade_survives_a_re_registration() throws IOException {
        try (Servers servers = new Servers(1, Duration.ofMinutes(10))) {
            RaftConfig config =
                    RaftConfig.builder().electionTimeout(Duration.ofSeconds(1)).build();
            SimCluster<KvResult> cluster = new SimCluster<>(1, config, 3, 0, 0, servers::openStoreAndScheduleServer);
            RunContext run = new RunContext(cluster, 0);
            StabilityTracker stability = new StabilityTracker(run, List.of());
            ClientContext clients = new ClientContext(
                    run, new HttpCalls(run, servers, ""), new InstanceTracker(run, stability), stability);
            Api.Identity identity = Api.NATIVE.createInstanceIdentity("orders", 1, "10.0.0.1", 80);
            OperatorSettings unchecked = new OperatorSettings(clients, identity);
            unchecked.onDeregistrationSent(false);
            clients.instanceTracker()
                    .addChecker(identity.id(), new HeartbeatChecker(clients, identity, 0, 0, identity::id, unchecked));
            servers.attachToRun(run, clients.instanceTracker());
            List<Response> responses = new ArrayList<>();
            cluster.startAll();
            run.schedule(
                    5 * SECONDS,
                    () -> clients.calls().send(Api.NATIVE.registrationRequest(identity, 0), responses::add));
            cluster.runUntil(6 * SECONDS);
            int leader = (int) cluster.leader().orElseThrow().id() - 1;
            SimulatedServer follower = servers.runningServers().get((leader + 1) % 3);

            requireNonNull(cluster.member(follower.id()).workers()).pauseUntil(run.now() + 300 * MILLIS);
            RaiseFeatureLevelRequest raise = RaiseFeatureLevelRequest.newBuilder()
                    .setLevel(FeatureLevel.ATOMIC_WRITES)
                    .build();
            var unused = servers.runningServers()
                    .get(leader)
                    .replica()
                    .write(Caller.SERVER, KvCommand.Kind.RAISE_FEATURE_LEVEL, raise);
            cluster.runUntil(run.now() + 100 * MILLIS);
            assertThat(run.hasAtomicWrites()).isTrue();
            clients.calls().send(follower, new Request("PATCH", identity.nativePath(), "{'weight':7}"), responses::add);
            run.schedule(
                    SECONDS, () -> clients.calls().send(Api.NATIVE.registrationRequest(identity, 0), responses::add));
            cluster.runUntil(8 * SECONDS);

            assertThat(cluster.failure()).isEmpty();
            assertThat(responses).hasSize(3).allMatch(Response::isOk);
            assertThat(requireNonNull(clients.instanceTracker().committedRecord(identity.id()))
                            .weight())
                    .isEqualTo(7);
        }
    }
}
