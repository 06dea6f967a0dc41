package io.fairlead.kv.maintenance;

import com.google.protobuf.MessageLite;
import io.fairlead.kv.FeatureLevel;
import io.fairlead.kv.KvCommand;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.proto.Member;
import io.fairlead.kv.proto.PublishMemberRequest;
import io.fairlead.kv.proto.RaiseFeatureLevelRequest;
import io.fairlead.raft.Consistency;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.RaftStatus;
import io.fairlead.raft.spi.Worker;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes this member's name, client URLs and supported {@link FeatureLevel} through the log, and raises the cluster's level when
 * all members support a higher one. A member that lacks a name, or could use a higher level, asks all members to publish again.
 *
 * <p><b>Threads:</b> its worker.
 */
final class MemberPublisher {
    private static final Logger LOG = LoggerFactory.getLogger(MemberPublisher.class);
    private static final long RETRY_NANOS = 200_000_000;
    private static final long TICK_NANOS = 1_000_000_000;

    /** A member that catches up from a snapshot misses requests, so the leader repeats them while the level is low. */
    private static final int TICKS_BETWEEN_POLLS = 60;

    private final RaftGroup<KvResult> group;
    private final KvStore store;
    private final Worker worker;
    private final Member self;
    private final long runId;
    private final BiConsumer<Long, String> nameListener;
    private final FeatureLevelPoll poll;
    private final CompletableFuture<Void> published = new CompletableFuture<>();
    private List<Long> polledMembers = List.of();
    private int ticksSincePoll;
    private boolean isRaising;

    /**
     * Starts publishing immediately.
     *
     * @param self this member's id, name and client URLs
     * @param runId a random number that identifies this process run
     * @param nameListener receives the ids and names of members
     */
    MemberPublisher(
            RaftGroup<KvResult> group,
            KvStore store,
            Worker worker,
            Member self,
            long runId,
            BiConsumer<Long, String> nameListener) {
        this.group = group;
        this.store = store;
        this.worker = worker;
        this.self = self;
        this.runId = runId;
        this.nameListener = nameListener;
        poll = new FeatureLevelPoll(runId);
        store.onMemberPublished(request -> worker.execute(() -> onPublished(request)));
        worker.execute(() -> {
            store.publishedMembers().forEach(member -> nameListener.accept(member.getID(), member.getName()));
            publishIfNeeded();
        });
    }

    /** Completes when this member has applied all that was committed before it started, and its own name and URLs. */
    CompletableFuture<Void> published() {
        return published;
    }

    private void onPublished(PublishMemberRequest publication) {
        Member member = publication.getMember();
        if (!member.getName().isEmpty()) {
            nameListener.accept(member.getID(), member.getName());
        }
        if (publication.getAsks() && member.getID() != self.getID()) {
            publish(false);
        }
        poll.add(publication);
        int level = Math.min(FeatureLevel.SUPPORTED, poll.lowest(memberIds()));
        if (level > store.featureLevel() && !isRaising) {
            isRaising = true;
            RaiseFeatureLevelRequest request =
                    RaiseFeatureLevelRequest.newBuilder().setLevel(level).build();
            then(propose(KvCommand.Kind.RAISE_FEATURE_LEVEL, request), () -> isRaising = false, () -> {
                isRaising = false;
                publishIfNeeded();
            });
        }
    }

    private void publishIfNeeded() {
        then(
                group.readBarrier(Consistency.LINEARIZABLE),
                () -> {
                    boolean requestsRepublish = store.featureLevel() < FeatureLevel.SUPPORTED
                            || memberIds().stream().anyMatch(id -> id != self.getID() && !isNamed(id));
                    if (requestsRepublish || !store.publishedMembers().contains(self)) {
                        publish(requestsRepublish);
                    } else {
                        LOG.info("member name and client URLs are already published: name={}", self.getName());
                        published.complete(null);
                    }
                },
                this::publishIfNeeded);
    }

    /** The level can also rise without a restart: when the last member of an earlier release is removed. */
    private void tick() {
        if (store.featureLevel() >= FeatureLevel.SUPPORTED || group.isStopped()) {
            return;
        }
        boolean isDue =
                ++ticksSincePoll >= TICKS_BETWEEN_POLLS && group.status().role() == RaftStatus.Role.LEADER;
        if (isDue || !memberIds().equals(polledMembers)) {
            publish(true);
        }
        worker.schedule(TICK_NANOS, this::tick);
    }

    private List<Long> memberIds() {
        return group.configuration().members().stream()
                .map(io.fairlead.raft.message.Member::id)
                .toList();
    }

    private boolean isNamed(long id) {
        return store.publishedMembers().stream().anyMatch(member -> member.getID() == id);
    }

    private void publish(boolean requestsRepublish) {
        if (requestsRepublish) {
            if (polledMembers.isEmpty()) {
                worker.schedule(TICK_NANOS, this::tick);
            }
            polledMembers = memberIds();
            ticksSincePoll = 0;
        }
        PublishMemberRequest request = PublishMemberRequest.newBuilder()
                .setMember(self)
                .setAsks(requestsRepublish)
                .setFeatureLevel(FeatureLevel.SUPPORTED)
                .setRun(runId)
                .build();
        then(
                propose(KvCommand.Kind.MEMBER_PUBLISH, request),
                () -> {
                    LOG.info(
                            "member name and client URLs published: name={} clients={} supported-feature-level={}",
                            self.getName(),
                            self.getClientURLsList(),
                            FeatureLevel.SUPPORTED);
                    published.complete(null);
                },
                () -> publish(requestsRepublish));
    }

    private CompletionStage<KvResult> propose(KvCommand.Kind kind, MessageLite request) {
        // A restored store takes its revision from the first command that has a time.
        KvCommand.Origin origin = store.awaitsRevisionSkip()
                ? new KvCommand.Origin(0, System.currentTimeMillis(), "", 0)
                : KvCommand.Origin.NONE;
        return group.propose(KvCommand.encode(kind, origin, request));
    }

    private void then(CompletionStage<?> stage, Runnable onSuccess, Runnable retry) {
        var unused = stage.whenComplete((result, failure) -> {
            if (failure == null) {
                worker.execute(onSuccess);
            } else if (!group.isStopped()) {
                worker.schedule(RETRY_NANOS, retry);
            }
        });
    }
}
