package io.fairlead.server.members;

import io.fairlead.kv.Feature;
import io.fairlead.kv.KvCommand;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.proto.PublishMemberRequest;
import io.fairlead.raft.Membership;
import io.fairlead.raft.NotAcceptedException;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.FollowerStatus;
import io.fairlead.raft.message.Member;
import io.fairlead.raft.message.Refusal;
import io.fairlead.server.HostPort;
import io.fairlead.server.common.Failures;
import io.fairlead.server.members.MemberException.Reason;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Validates and applies membership changes on the leader. A change is validated against the configuration that it
 * replaces; if another change intervenes, it is validated again.
 *
 * <p><b>Threads:</b> any; nothing blocks.
 */
public final class MembershipCoordinator {
    private static final Logger LOG = LoggerFactory.getLogger(MembershipCoordinator.class);
    private static final Executor RETRY_EXECUTOR =
            CompletableFuture.delayedExecutor(50, TimeUnit.MILLISECONDS, Runnable::run);
    /** A learner must have replicated this fraction of the log before it can be promoted on request. */
    private static final double MIN_CATCH_UP_RATIO = 0.9;
    /** A running learner always lacks the newest entries, which can be most of a short log. It gets this time for them. */
    private static final long CATCH_UP_NANOS = 1_000_000_000;

    private final RaftGroup<KvResult> group;
    private final Members members;
    private final MembershipPolicy rules;
    private final LongSupplier ids;
    private final long timeoutNanos;
    private final VoterHealth health;
    private final Supplier<CompletableFuture<Void>> refreshAddresses;

    /**
     * Creates the coordinator for {@code group}.
     *
     * @param ids supplies random member ids, so that an id is never reused
     * @param timeout how long a change may wait for a concurrent one
     * @param refreshAddresses corrects the addresses of members that have taken each other's
     */
    public MembershipCoordinator(
            RaftGroup<KvResult> group,
            Members members,
            MembershipPolicy rules,
            LongSupplier ids,
            Duration timeout,
            VoterHealth health,
            Supplier<CompletableFuture<Void>> refreshAddresses) {
        this.group = group;
        this.members = members;
        this.rules = rules;
        this.ids = ids;
        this.timeoutNanos = timeout.toNanos();
        this.health = health;
        this.refreshAddresses = refreshAddresses;
    }

    /** Handles a request sent by {@link Members#change}, and returns the encoded result. */
    public CompletionStage<ByteBuffer> handle(ByteBuffer request) {
        CompletableFuture<ByteBuffer> response = new CompletableFuture<>();
        MemberChange change = MemberChange.decode(request);
        long deadlineNanos = System.nanoTime() + timeoutNanos;
        if (change.kind() == MemberChange.Kind.UPDATE && isTaken(change)) {
            // The member that is recorded there may have just moved away.
            var unused = refreshAddresses
                    .get()
                    .completeOnTimeout(null, timeoutNanos / 4, TimeUnit.NANOSECONDS)
                    .thenRun(() -> attempt(change, deadlineNanos, response));
        } else {
            attempt(change, deadlineNanos, response);
        }
        return response;
    }

    private boolean isTaken(MemberChange change) {
        List<String> addresses = change.peerUrls().stream()
                .flatMap(url -> HostPort.addressIn(url).stream())
                .toList();
        return isTaken(addresses, change.member(), group.configuration());
    }

    private static boolean isTaken(List<String> addresses, long member, Configuration current) {
        return current.members().stream()
                .filter(other -> other.id() != member)
                .flatMap(other -> Stream.of(other.address().split(",", -1)))
                .anyMatch(addresses::contains);
    }

    private void attempt(MemberChange change, long deadlineNanos, CompletableFuture<ByteBuffer> response) {
        CompletionStage<ByteBuffer> attempt;
        try {
            attempt = validateAndApply(change);
        } catch (RuntimeException e) {
            attempt = CompletableFuture.failedFuture(e);
        }
        var unused = attempt.handle((done, failure) -> {
            if (failure == null) {
                return response.complete(done);
            }
            Throwable cause = Failures.unwrap(failure);
            long elapsedNanos = System.nanoTime() - (deadlineNanos - timeoutNanos);
            if (elapsedNanos < CATCH_UP_NANOS && isLearnerCatchingUp(change, cause)) {
                RETRY_EXECUTOR.execute(() -> attempt(change, deadlineNanos, response));
                return false;
            }
            if (cause instanceof MemberException refused) {
                return response.complete(Members.encode(refused.reason()));
            }
            if (cause instanceof NotAcceptedException busy
                    && isTransient(busy.reason())
                    && System.nanoTime() - deadlineNanos < 0) {
                RETRY_EXECUTOR.execute(() -> attempt(change, deadlineNanos, response));
                return false;
            }
            if (cause instanceof NotAcceptedException refused && refused.reason() == Refusal.NO_QUORUM) {
                LOG.warn("membership change rejected: {}", refused.getMessage());
                return response.complete(Members.encode(
                        change.kind() == MemberChange.Kind.PROMOTE ? Reason.LEARNER_BEHIND : Reason.UNHEALTHY));
            }
            return response.completeExceptionally(cause);
        });
    }

    private boolean isLearnerCatchingUp(MemberChange change, Throwable cause) {
        boolean isBehind = (cause instanceof MemberException rejected && rejected.reason() == Reason.LEARNER_BEHIND)
                || (cause instanceof NotAcceptedException refused && refused.reason() == Refusal.NO_QUORUM);
        return isBehind
                && change.kind() == MemberChange.Kind.PROMOTE
                && members.list().stream()
                        .anyMatch(member -> member.getID() == change.member()
                                && !member.getName().isEmpty());
    }

    private static boolean isTransient(Refusal reason) {
        return reason == Refusal.SUPERSEDED || reason == Refusal.TRANSFER_IN_PROGRESS;
    }

    private CompletionStage<ByteBuffer> validateAndApply(MemberChange change) {
        long version = group.status().configurationIndex();
        Configuration current = group.configuration();
        List<io.fairlead.kv.proto.Member> known = members.list(current);
        return switch (change.kind()) {
            case ADD, ADD_LEARNER -> add(change, current, known, version);
            case REMOVE -> remove(find(change.member(), known), current, known, version);
            case UPDATE -> {
                long id = find(change.member(), known).getID();
                String address = newAddress(change.peerUrls(), id, current);
                yield change(id, withAddresses(current, Map.of(id, address)), version);
            }
            case PROMOTE -> promote(find(change.member(), known), current, known, version);
        };
    }

    private static io.fairlead.kv.proto.Member find(long id, List<io.fairlead.kv.proto.Member> known) {
        return known.stream()
                .filter(member -> member.getID() == id)
                .findFirst()
                .orElseThrow(() -> new MemberException(Reason.NOT_FOUND));
    }

    /** Validates the URLs, and returns them as an address for the Raft configuration. */
    private String newAddress(List<String> urls, long member, Configuration current) {
        List<String> addresses = urls.stream()
                .map(url -> HostPort.addressIn(url).orElseThrow(() -> new MemberException(Reason.BAD_URLS)))
                .distinct()
                .sorted()
                .toList();
        if (addresses.isEmpty()) {
            throw new MemberException(Reason.BAD_URLS);
        }
        if (isTaken(addresses, member, current)) {
            throw new MemberException(Reason.KNOWN_URLS);
        }
        String address = String.join(",", addresses);
        if (!canRecord(address, members.featureLevel())) {
            LOG.warn(
                    "membership change rejected: several peer URLs and Unix sockets require that all members are upgraded");
            throw new MemberException(Reason.BAD_URLS);
        }
        return address;
    }

    /** Whether all members can parse an address. Earlier releases know only a single {@code host:port}. */
    public static boolean canRecord(String address, int featureLevel) {
        return Feature.MULTIPLE_PEER_URLS.isAvailableAt(featureLevel)
                || !(address.contains(",") || address.contains("/"));
    }

    private CompletionStage<ByteBuffer> add(
            MemberChange change, Configuration current, List<io.fairlead.kv.proto.Member> known, long version) {
        String address = newAddress(change.peerUrls(), 0, current);
        boolean isLearner = change.kind() == MemberChange.Kind.ADD_LEARNER;
        long id = ids.getAsLong();
        while (id == 0 || current.contains(id)) {
            id = ids.getAsLong();
        }
        List<Member> learners = members(current, current.learners());
        learners.add(isLearner ? new Member(id, address, 0, 0) : LearnerPromoter.autoPromotedLearner(id, address));
        long added = id;
        return health.of(current).thenCompose(voters -> {
            rules.checkCanAdd(isLearner, known, voters);
            rules.checkQuorumAfterAdding(voters, health.minConnected());
            return change(added, new Membership(members(current, current.voters()), learners), version);
        });
    }

    private CompletionStage<ByteBuffer> remove(
            io.fairlead.kv.proto.Member leaving,
            Configuration current,
            List<io.fairlead.kv.proto.Member> known,
            long version) {
        return health.of(current).thenCompose(voters -> {
            rules.checkCanRemove(leaving, known, voters);
            rules.checkQuorumAfterRemoving(leaving.getID(), voters);
            return remove(leaving.getID(), current, version);
        });
    }

    private CompletionStage<ByteBuffer> remove(long id, Configuration current, long version) {
        if (id == group.memberId() && current.voters().size() > 1) {
            // The next leader removes this member, because it stays in the cluster and can respond.
            return group.transferLeadershipIfLeader(0).thenApply(none -> {
                throw new CompletionException(new NotAcceptedException(
                        Refusal.NOT_LEADER, 0, "leadership was transferred; retry the request"));
            });
        }
        Membership without = new Membership(
                members(current, current.voters()).stream()
                        .filter(member -> member.id() != id)
                        .toList(),
                members(current, current.learners()).stream()
                        .filter(member -> member.id() != id)
                        .toList());
        return change(id, without, version).thenApply(done -> {
            clearPublishedAttributes(id);
            return done;
        });
    }

    /**
     * Deletes the attributes that a removed member published. If this proposal is lost, only a few bytes are wasted.
     */
    private void clearPublishedAttributes(long id) {
        io.fairlead.kv.proto.Member nameless =
                io.fairlead.kv.proto.Member.newBuilder().setID(id).build();
        var unused = group.propose(KvCommand.encode(
                KvCommand.Kind.MEMBER_PUBLISH,
                KvCommand.Origin.NONE,
                PublishMemberRequest.newBuilder().setMember(nameless).build()));
    }

    private CompletionStage<ByteBuffer> promote(
            io.fairlead.kv.proto.Member learner,
            Configuration current,
            List<io.fairlead.kv.proto.Member> known,
            long version) {
        if (!learner.getIsLearner()) {
            throw new MemberException(Reason.NOT_A_LEARNER);
        }
        long id = learner.getID();
        CompletionStage<Void> allowed = health.of(current).thenAccept(voters -> rules.checkCanAddVoter(known, voters));
        return allowed.thenCompose(any -> group.followers()).thenCompose(followers -> {
            long last = group.status().lastIndex();
            boolean isCaughtUp =
                    followers.stream().anyMatch(follower -> follower.member() == id && isCaughtUp(follower, last));
            if (!isCaughtUp) {
                throw new MemberException(Reason.LEARNER_BEHIND);
            }
            return change(id, withPromoted(current, List.of(id)), version);
        });
    }

    private static boolean isCaughtUp(FollowerStatus follower, long last) {
        return follower.matchIndex() >= last * MIN_CATCH_UP_RATIO;
    }

    private CompletionStage<ByteBuffer> change(long id, Membership target, long version) {
        boolean leases = group.configuration().leaderLease();
        return group.changeMembershipIfLeader(target.withLeaderLease(leases), version)
                .thenApply(changed -> {
                    List<io.fairlead.kv.proto.Member> now = members.list(changed);
                    LOG.info("cluster membership changed: member={} members={}", Long.toHexString(id), describe(now));
                    return Members.encode(new Members.Changed(id, now));
                });
    }

    private static List<String> describe(List<io.fairlead.kv.proto.Member> members) {
        return members.stream()
                .map(member -> (member.getName().isEmpty() ? Long.toHexString(member.getID()) : member.getName()) + "="
                        + member.getPeerURLs(0))
                .toList();
    }

    private static List<Member> members(Configuration current, Collection<Long> ids) {
        return new ArrayList<>(current.members().stream()
                .filter(member -> ids.contains(member.id()))
                .toList());
    }

    /** Returns the membership in which the given members have new addresses. */
    public static Membership withAddresses(Configuration current, Map<Long, String> addresses) {
        UnaryOperator<Member> move = member -> new Member(
                member.id(),
                addresses.getOrDefault(member.id(), member.address()),
                member.incarnation(),
                member.priority());
        return new Membership(
                        members(current, current.voters()).stream().map(move).toList(),
                        members(current, current.learners()).stream().map(move).toList())
                .withLeaderLease(current.leaderLease());
    }

    /** Returns the membership with the given learners promoted to voters. */
    static Membership withPromoted(Configuration current, Collection<Long> ids) {
        List<Member> voters = members(current, current.voters());
        List<Member> learners = members(current, current.learners());
        for (Member member : List.copyOf(learners)) {
            if (ids.contains(member.id())) {
                learners.remove(member);
                voters.add(new Member(member.id(), member.address(), member.incarnation(), Member.DEFAULT_PRIORITY));
            }
        }
        return new Membership(voters, learners).withLeaderLease(current.leaderLease());
    }
}
