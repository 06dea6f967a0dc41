package io.fairlead.server.members;

import io.fairlead.kv.FeatureLevel;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.proto.Member;
import io.fairlead.kv.proto.MemberListResponse;
import io.fairlead.raft.NotAcceptedException;
import io.fairlead.raft.OutcomeUnknownException;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.RaftStatus;
import io.fairlead.raft.message.Configuration;
import io.fairlead.server.HostPort;
import io.fairlead.server.common.Failures;
import io.fairlead.server.members.MemberException.Reason;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Lists the cluster members as this member knows them, and forwards membership changes to the leader.
 *
 * <p><b>Failure:</b> a rejected change fails its stage with a {@link MemberException}. A change that no leader could
 * decide fails with the Raft group's exception.
 *
 * <p><b>Threads:</b> any; nothing blocks.
 */
public final class Members {
    /** The first byte of membership requests to the leader. */
    public static final byte FORMAT = 2;

    private static final byte DONE = 0;
    private static final byte REFUSED = 1;
    private static final Executor RETRY_EXECUTOR =
            CompletableFuture.delayedExecutor(50, TimeUnit.MILLISECONDS, Runnable::run);

    private final RaftGroup<KvResult> group;
    private final KvStore store;
    private final long timeoutNanos;
    private final String scheme;
    private final Member self;
    private final boolean isUpgradedFromPreview;

    /** The last result of {@link #list()}, which every Consul lookup needs. */
    private volatile @Nullable Listing listing;

    private record Listing(Configuration configuration, List<Member> named, List<Member> members) {}

    /**
     * Creates the view of the members of {@code group}. Their published attributes are read from {@code store}.
     *
     * @param scheme the scheme of all peer URLs: {@code http://} or {@code https://}
     */
    public Members(RaftGroup<KvResult> group, KvStore store, Duration timeout, String scheme) {
        this(group, store, timeout, scheme, Member.getDefaultInstance(), false);
    }

    /**
     * As above, with what this member knows about itself.
     *
     * @param self this member's id, name and client URLs
     * @param isUpgradedFromPreview whether this member's data directory was written by the preview release
     */
    public Members(
            RaftGroup<KvResult> group,
            KvStore store,
            Duration timeout,
            String scheme,
            Member self,
            boolean isUpgradedFromPreview) {
        this.self = self;
        this.isUpgradedFromPreview = isUpgradedFromPreview;
        this.group = group;
        this.store = store;
        this.timeoutNanos = timeout.toNanos();
        this.scheme = scheme;
    }

    /**
     * The cluster's {@link FeatureLevel}. Neither earlier release publishes a level. Members of the preview do not publish their names
     * through the store either, which tells them apart in a cluster that is known to have had such members.
     */
    public int featureLevel() {
        int recorded = store.featureLevel();
        boolean hasPreviewMembers = recorded == FeatureLevel.INITIAL
                && isUpgradedFromPreview
                && list().stream().anyMatch(member -> member.getName().isEmpty());
        return hasPreviewMembers ? FeatureLevel.PREVIEW : recorded;
    }

    /** Returns the members, ordered by id. A member that has never started has no name. */
    public List<Member> list() {
        return list(group.configuration());
    }

    List<Member> list(Configuration configuration) {
        List<Member> named = store.publishedMembers();
        Listing known = listing;
        if (known == null || !known.configuration.equals(configuration) || !known.named.equals(named)) {
            known = new Listing(configuration, named, merge(configuration, named));
            listing = known;
        }
        return known.members;
    }

    private List<Member> merge(Configuration configuration, List<Member> named) {
        Map<Long, Member> published = new HashMap<>();
        named.forEach(member -> published.put(member.getID(), member));
        // A member serves clients before its own publication is committed.
        published.put(self.getID(), self);
        return configuration.members().stream()
                .map(member -> {
                    Member own = published.getOrDefault(member.id(), Member.getDefaultInstance());
                    return Member.newBuilder()
                            .setID(member.id())
                            .setName(own.getName())
                            .addAllPeerURLs(HostPort.urlsOf(member.address(), scheme.equals("https://")))
                            .addAllClientURLs(own.getClientURLsList())
                            .setIsLearner(configuration.learners().contains(member.id())
                                    && !LearnerPromoter.isAutoPromoted(member))
                            .build();
                })
                .sorted(Comparator.comparing(Member::getID, Long::compareUnsigned))
                .toList();
    }

    /**
     * The result of a membership change.
     *
     * @param member the id of the affected member
     * @param members all members after the change, ordered by id
     */
    public record Changed(long member, List<Member> members) {}

    /** Sends a membership change to the leader. */
    public CompletionStage<Changed> change(MemberChange change) {
        CompletableFuture<Changed> done = new CompletableFuture<>();
        sendToLeader(change, false, System.nanoTime() + timeoutNanos, done);
        return done;
    }

    /**
     * Retries until a leader returns a result or the deadline passes.
     *
     * @param maybeApplied whether an earlier leader may have applied the change without responding
     */
    private void sendToLeader(
            MemberChange change, boolean maybeApplied, long deadlineNanos, CompletableFuture<Changed> done) {
        var unused = group.queryLeader(change.encode(FORMAT)).handle((response, failure) -> {
            if (failure == null) {
                return complete(change, maybeApplied, response, done);
            }
            if (change.kind() == MemberChange.Kind.REMOVE && change.member() == group.memberId() && group.isStopped()) {
                // The leader cannot respond to a member that it has removed.
                return done.complete(new Changed(change.member(), List.of()));
            }
            boolean lost = Failures.unwrap(failure) instanceof OutcomeUnknownException;
            if ((lost || Failures.unwrap(failure) instanceof NotAcceptedException)
                    && System.nanoTime() - deadlineNanos < 0) {
                RETRY_EXECUTOR.execute(() -> sendToLeader(change, maybeApplied || lost, deadlineNanos, done));
                return false;
            }
            return done.completeExceptionally(failure);
        });
    }

    private boolean complete(
            MemberChange change, boolean maybeApplied, ByteBuffer response, CompletableFuture<Changed> done) {
        try {
            return done.complete(decode(response));
        } catch (MemberException e) {
            Optional<Long> member = maybeApplied ? alreadyApplied(change, e.reason()) : Optional.empty();
            return member.isPresent()
                    ? done.complete(new Changed(member.get(), list()))
                    : done.completeExceptionally(e);
        } catch (RuntimeException e) {
            return done.completeExceptionally(e);
        }
    }

    /** Returns the affected member if the rejection shows that the change has already been applied. */
    private Optional<Long> alreadyApplied(MemberChange change, Reason refusal) {
        return switch (change.kind()) {
            case ADD, ADD_LEARNER ->
                refusal == Reason.KNOWN_URLS
                        ? list().stream()
                                .filter(member -> !Collections.disjoint(member.getPeerURLsList(), change.peerUrls()))
                                .map(Member::getID)
                                .findFirst()
                        : Optional.empty();
            case REMOVE -> refusal == Reason.NOT_FOUND ? Optional.of(change.member()) : Optional.empty();
            case PROMOTE -> refusal == Reason.NOT_A_LEARNER ? Optional.of(change.member()) : Optional.empty();
            case UPDATE -> Optional.empty();
        };
    }

    /** Transfers leadership from this member to another one. */
    public CompletionStage<Void> moveLeader(long target) {
        Configuration configuration = group.configuration();
        Reason rejection = null;
        if (group.status().role() != RaftStatus.Role.LEADER) {
            rejection = Reason.NOT_LEADER;
        } else if (!configuration.isVoter(target)) {
            rejection = Reason.BAD_SUCCESSOR;
        }
        if (rejection != null) {
            return CompletableFuture.failedFuture(new MemberException(rejection));
        }
        if (target == group.memberId()) {
            return CompletableFuture.completedFuture(null);
        }
        return group.transferLeadershipIfLeader(target).exceptionally(failure -> {
            if (Failures.unwrap(failure) instanceof NotAcceptedException) {
                throw new MemberException(Reason.NOT_HANDED_OVER);
            }
            throw new CompletionException(failure);
        });
    }

    // ---------------------------------------------------------------------------------- leader responses

    static ByteBuffer encode(Changed changed) {
        byte[] members = MemberListResponse.newBuilder()
                .addAllMembers(changed.members())
                .build()
                .toByteArray();
        return ByteBuffer.allocate(1 + Long.BYTES + members.length)
                .put(DONE)
                .putLong(changed.member())
                .put(members)
                .flip();
    }

    static ByteBuffer encode(Reason refusal) {
        byte[] name = refusal.name().getBytes(StandardCharsets.US_ASCII);
        return ByteBuffer.allocate(1 + name.length).put(REFUSED).put(name).flip();
    }

    private static Changed decode(ByteBuffer response) {
        ByteBuffer in = response.slice();
        if (in.get() == REFUSED) {
            throw new MemberException(
                    Reason.valueOf(StandardCharsets.US_ASCII.decode(in).toString()));
        }
        long member = in.getLong();
        try {
            return new Changed(member, MemberListResponse.parseFrom(in).getMembersList());
        } catch (com.google.protobuf.InvalidProtocolBufferException e) {
            throw new IllegalStateException("cannot parse the leader's response", e);
        }
    }
}
