package io.fairlead.server.members;

import io.fairlead.kv.KvResult;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.RaftListener;
import io.fairlead.raft.RaftStatus;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.FollowerStatus;
import io.fairlead.raft.message.Member;
import io.fairlead.raft.spi.Worker;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Promotes newly added members to voters once they have caught up. An operator starts a member after adding it,
 * possibly much later, and a voter that is not running brings the cluster closer to quorum loss. A new member therefore
 * joins as a learner. A positive priority marks it for promotion; permanent learners have priority 0.
 *
 * <p><b>Threads:</b> a dedicated worker.
 */
public final class LearnerPromoter implements RaftListener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LearnerPromoter.class);
    private static final long CHECK_INTERVAL_NANOS = 100_000_000;
    /** The remaining entries are replicated during the membership change. */
    private static final long MAX_LAG_ENTRIES = 10_000;

    private final RaftGroup<KvResult> group;
    private final Worker worker;
    private final long contactTimeoutNanos;
    private boolean isLeader;
    private boolean isChecking;

    /**
     * Starts monitoring the learners of {@code group}.
     *
     * @param worker closed with this object
     * @param contactTimeout a learner that has not responded for this long is considered unreachable
     */
    public LearnerPromoter(RaftGroup<KvResult> group, Worker worker, Duration contactTimeout) {
        this.group = group;
        this.worker = worker;
        this.contactTimeoutNanos = contactTimeout.toNanos();
        group.addListener(this);
    }

    static Member autoPromotedLearner(long id, String address) {
        return new Member(id, address, 0, Member.DEFAULT_PRIORITY);
    }

    /** Returns whether a learner is to be promoted automatically. */
    static boolean isAutoPromoted(Member learner) {
        return learner.priority() > 0;
    }

    /** Completes when this member no longer waits for its automatic promotion. */
    public static CompletableFuture<Void> whenPromoted(RaftGroup<?> group) {
        CompletableFuture<Void> promoted = new CompletableFuture<>();
        Consumer<Configuration> check = configuration -> {
            if (!configuration.learners().contains(group.memberId())
                    || configuration
                            .member(group.memberId())
                            .filter(LearnerPromoter::isAutoPromoted)
                            .isEmpty()) {
                promoted.complete(null);
            }
        };
        group.addListener(new RaftListener() {
            @Override
            public void onConfigurationChanged(Configuration configuration, long index, boolean committed) {
                if (committed) {
                    check.accept(configuration);
                }
            }
        });
        check.accept(group.configuration());
        return promoted;
    }

    @Override
    public void onRoleChanged(RaftStatus.Role role, long term, long leader, String why) {
        worker.execute(() -> isLeader = role == RaftStatus.Role.LEADER);
    }

    @Override
    public void onLeaderReady(long term) {
        worker.execute(this::checkLearners);
    }

    @Override
    public void onConfigurationChanged(Configuration configuration, long index, boolean committed) {
        if (committed) {
            worker.execute(this::checkLearners);
        }
    }

    private void checkLearners() {
        long version = group.status().configurationIndex(); // First, so that a change in between fails the promotion.
        Configuration current = group.configuration();
        List<Long> candidates = current.members().stream()
                .filter(member -> current.learners().contains(member.id()) && isAutoPromoted(member))
                .map(Member::id)
                .toList();
        if (!isLeader || isChecking || candidates.isEmpty()) {
            return;
        }
        isChecking = true;
        var unused = group.followers().handle((followers, failure) -> {
            worker.execute(() -> {
                List<Long> ready = failure != null
                        ? List.of()
                        : followers.stream()
                                .filter(follower -> candidates.contains(follower.member()) && isReady(follower))
                                .map(FollowerStatus::member)
                                .toList();
                if (ready.isEmpty()) {
                    scheduleCheck();
                } else {
                    promote(current, ready, version);
                }
            });
            return true;
        });
    }

    private boolean isReady(FollowerStatus candidate) {
        return candidate.isIntact()
                && candidate.sinceContactNanos() < contactTimeoutNanos
                && candidate.matchIndex() + MAX_LAG_ENTRIES > group.status().lastIndex();
    }

    private void promote(Configuration current, List<Long> ready, long version) {
        var unused = group.changeMembershipIfLeader(MembershipCoordinator.withPromoted(current, ready), version)
                .handle((changed, failure) -> {
                    if (failure == null) {
                        LOG.info(
                                "learners have caught up and were promoted to voters: members={}",
                                ready.stream().map(Long::toHexString).toList());
                    } else {
                        LOG.debug("learner promotion postponed: {}", failure.toString());
                    }
                    worker.execute(this::scheduleCheck);
                    return true;
                });
    }

    private void scheduleCheck() {
        worker.schedule(CHECK_INTERVAL_NANOS, () -> {
            isChecking = false;
            checkLearners();
        });
    }

    @Override
    public void close() {
        worker.close();
    }
}
