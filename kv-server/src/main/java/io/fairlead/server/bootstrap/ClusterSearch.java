package io.fairlead.server.bootstrap;

import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.message.Standing;
import io.fairlead.raft.spi.Worker;
import io.fairlead.server.ServerConfig;
import io.fairlead.server.StartException;
import io.fairlead.server.members.RunningCluster;
import io.fairlead.server.tls.TlsPort;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the peers in {@code --initial-cluster} whether a member without data belongs to a running cluster, and under
 * which IDs. After a restore or a membership change, these are not the IDs that follow from the options.
 *
 * <p>The member need not wait for a result before it starts. Raft bootstraps a cluster only when all listed members
 * report an empty log, so an unreachable peer cannot lead to a second cluster.
 *
 * <p><b>Threads:</b> one query at a time.
 */
final class ClusterSearch {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterSearch.class);
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final String DEFAULT_TOKEN = "etcd-cluster";

    private final ServerConfig options;
    private final Optional<TlsPort> tls;
    private volatile String loggedProblem = "";

    ClusterSearch(ServerConfig options, Optional<TlsPort> tls) {
        this.options = options;
        this.tls = tls;
    }

    /** Whether a running member accepts the token of one that searches. Added members are often given no token. */
    static boolean acceptsToken(ServerConfig running, ClusterFile stored, String token) {
        return token.equals(DEFAULT_TOKEN)
                || token.equals(running.clusterToken())
                || stored.hasToken(token).orElse(false)
                || (running.joining() && running.clusterToken().equals(DEFAULT_TOKEN));
    }

    /** The peer URLs of the other listed members. */
    List<String> peerUrls() {
        return options.members().stream()
                .filter(member -> !member.name().equals(options.name()))
                .flatMap(member -> member.peerUrls().stream())
                .toList();
    }

    /** Queries the peers once. If there is a cluster that this member cannot join, logs why. */
    CompletableFuture<Optional<MemberIdentity>> find() {
        return RunningCluster.find(peerUrls(), options.clusterToken(), tls).thenApply(found -> {
            try {
                return found.isEmpty() ? Optional.empty() : Optional.of(identityIn(found));
            } catch (StartException e) {
                String problem = String.valueOf(e.getMessage());
                if (!problem.equals(loggedProblem)) {
                    loggedProblem = problem;
                    LOG.error("cannot join the running cluster: {}", problem);
                }
                return Optional.empty();
            }
        });
    }

    private MemberIdentity identityIn(List<RunningCluster> found) {
        RunningCluster newest = found.get(0);
        long clusterId = newest.members().clusterId();
        if (found.stream().anyMatch(other -> other.members().clusterId() != clusterId)) {
            throw new StartException("the members in --initial-cluster belong to different clusters: stop those of the"
                    + " old cluster, or remove them from the list");
        }
        if (!options.joining()
                && clusterId != options.clusterId()
                && found.stream().noneMatch(RunningCluster::hasToken)) {
            throw new StartException("its members have another --initial-cluster-token: to join them, use their token"
                    + " or --initial-cluster-state existing");
        }
        return MemberIdentity.of(options, newest.members());
    }

    /**
     * Repeats the query until the member has received data.
     *
     * @param running the configuration with the IDs that the member has started with
     * @param onOtherIds called once if the cluster knows the member under other IDs
     */
    void repeat(ServerConfig running, RaftGroup<?> group, Worker worker, Runnable onOtherIds) {
        worker.schedule(INTERVAL_NANOS, () -> {
            if (group.isStopped()
                    || group.status().lastIndex() > 0
                    || group.status().standing() != Standing.UNPROVEN) {
                return;
            }
            var unused = find().thenAccept(found -> worker.execute(() -> {
                if (found.isPresent()
                        && !found.get()
                                .hasIds(running.clusterId(), running.self().id())) {
                    onOtherIds.run();
                } else {
                    repeat(running, group, worker, onOtherIds);
                }
            }));
        });
    }
}
