package io.fairlead.server.bootstrap;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.fairlead.kv.proto.Member;
import io.fairlead.raft.RaftStatus;
import io.fairlead.raft.message.FollowerStatus;
import io.fairlead.raft.spi.Worker;
import io.fairlead.server.ClusterMember;
import io.fairlead.server.ServerConfig;
import io.fairlead.server.members.CommittedMembers;
import io.fairlead.server.members.MemberChange;
import io.fairlead.server.members.MemberException;
import io.fairlead.server.settings.ClusterSize;
import io.fairlead.server.settings.ServerConfigParser;
import io.fairlead.server.settings.Setting;
import io.fairlead.server.tls.TlsPort;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the membership follow {@code --cluster-size-file}, one change at a time. The leader removes a member only if it
 * is beyond the size and has stopped. So an outdated file cannot remove a running member, and no removal weakens the
 * quorum.
 *
 * <p><b>Threads:</b> one check at a time, started on a dedicated worker.
 */
final class ClusterScaler {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterScaler.class);
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final String NO_PROBLEM = "";

    private final ConsensusLayer consensus;
    private final ScaledStart start;
    private final Path file;
    private final List<ClusterMember> listed;
    private final Worker worker;
    private long previousLeader = -1;
    private String loggedProblem = NO_PROBLEM;

    private ClusterScaler(ConsensusLayer consensus, Optional<TlsPort> tls, Path file) {
        this.consensus = consensus;
        this.file = file;
        start = new ScaledStart(consensus.config(), tls);
        listed = ServerConfigParser.possibleMembers(consensus.config());
        worker = consensus.workers().start("cluster-size");
    }

    static Optional<Path> sizeFile(ServerConfig config) {
        return InitialStore.fileOf(config, Setting.CLUSTER_SIZE_FILE);
    }

    static void start(ConsensusLayer consensus, Optional<TlsPort> tls, StartupResources startup) {
        sizeFile(consensus.config()).ifPresent(file -> {
            CommittedMembers.serve(consensus.peerHandler(), consensus.group());
            ClusterScaler scaler = new ClusterScaler(consensus, tls, file);
            startup.addBackgroundTask(scaler.worker::close);
            scaler.scheduleCheck(NO_PROBLEM);
        });
    }

    private void scheduleCheck(String problem) {
        if (!problem.isEmpty() && !problem.equals(loggedProblem)) {
            LOG.warn("cannot change the cluster size yet: {}", problem);
        }
        loggedProblem = problem;
        worker.schedule(INTERVAL_NANOS, () -> {
            var unused = completedFuture(NO_PROBLEM)
                    .thenCompose(none -> check())
                    .exceptionally(ClusterScaler::describe)
                    .thenAccept(found -> worker.execute(() -> scheduleCheck(found)));
        });
    }

    private static String describe(Throwable failure) {
        return failure.getCause() instanceof MemberException refused
                ? "the change is refused until more of the current members are running: reason=" + refused.reason()
                : String.valueOf(failure.getMessage());
    }

    /** Completes with what prevents the next change. */
    private CompletionStage<String> check() {
        int size;
        try {
            size = ClusterSize.read(file, listed.size());
        } catch (IOException e) {
            return completedFuture(String.valueOf(e.getMessage()));
        }
        RaftStatus status = consensus.group().status();
        if (status.leader() != previousLeader) {
            previousLeader = status.leader(); // A new leader does not know yet which members are running.
            return completedFuture(NO_PROBLEM);
        }
        if (status.role() == RaftStatus.Role.LEADER) {
            return consensus.group().followers().thenCompose(followers -> change(size, followers));
        }
        return status.leader() == 0 ? checkWithoutLeader(size) : completedFuture(NO_PROBLEM);
    }

    private CompletionStage<String> checkWithoutLeader(int size) {
        int voters = consensus.group().configuration().voters().size();
        return start.isReplaced().thenApply(isReplaced -> {
            if (isReplaced) {
                consensus.needsRestart().complete(true);
            }
            if (consensus.group().status().lastIndex() == 0) {
                return size == consensus.config().members().size()
                        ? NO_PROBLEM
                        : "it has changed before this member has joined or created a cluster; restart this member";
            }
            return size >= voters
                    ? NO_PROBLEM
                    : "there is no quorum: " + (voters / 2 + 1) + " of the " + voters
                            + " voters must run to reduce the size to " + size + "; set it back to " + voters
                            + ", and start these members";
        });
    }

    private CompletionStage<String> change(int size, List<FollowerStatus> followers) {
        List<Member> members = consensus.members().list();
        long timeoutNanos = consensus.raft().leaderWaitTimeout().toNanos();
        for (Member member : members) {
            boolean isSurplus = listed.stream().skip(size).anyMatch(entry -> isSame(entry, member));
            if (isSurplus
                    && followers.stream()
                            .anyMatch(follower -> follower.member() == member.getID()
                                    && follower.sinceContactNanos() > timeoutNanos)) {
                return apply(new MemberChange(MemberChange.Kind.REMOVE, member.getID(), List.of()));
            }
        }
        for (ClusterMember entry : listed.subList(0, size)) {
            if (members.stream()
                    .noneMatch(
                            member -> isSame(entry, member) || member.getName().equals(entry.name()))) {
                return apply(new MemberChange(MemberChange.Kind.ADD, 0, entry.peerUrls()));
            }
        }
        return completedFuture(NO_PROBLEM);
    }

    private static boolean isSame(ClusterMember entry, Member member) {
        return !Collections.disjoint(entry.peerUrls(), member.getPeerURLsList());
    }

    private CompletionStage<String> apply(MemberChange change) {
        return consensus.members().change(change).thenApply(changed -> NO_PROBLEM);
    }
}
