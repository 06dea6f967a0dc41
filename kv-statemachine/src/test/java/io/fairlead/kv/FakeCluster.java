package io.fairlead.kv;

import io.fairlead.kv.lease.LeaseKeeper;
import io.fairlead.kv.proto.RaiseFeatureLevelRequest;
import io.fairlead.raft.Consistency;
import io.fairlead.raft.Membership;
import io.fairlead.raft.NotAcceptedException;
import io.fairlead.raft.OutcomeUnknownException;
import io.fairlead.raft.RaftConfig;
import io.fairlead.raft.RaftException;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.RaftListener;
import io.fairlead.raft.RaftStatus;
import io.fairlead.raft.RaftStatus.Role;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.message.RepairState;
import io.fairlead.raft.spi.Command;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A cluster of three members with real stores and lease keepers, connected by a fake Raft group in virtual time. The
 * members share one log, and the test triggers elections. A partitioned member may still consider itself the leader.
 */
final class FakeCluster implements AutoCloseable {
    static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);
    static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);

    private static final long HOP_NANOS = 1_000_000;

    final VirtualTime time = new VirtualTime();
    final List<Member> members = new ArrayList<>();
    final List<Command> log = new ArrayList<>();
    private long term;
    private @Nullable Member leader;
    /** Called when a member restarts, before it applies any entry. */
    Consumer<Member> onRestart = member -> {};

    FakeCluster(Path directory) {
        for (int id = 1; id <= 3; id++) {
            members.add(new Member(id, directory.resolve("member-" + id)));
        }
    }

    Member member(int id) {
        return members.get(id - 1);
    }

    /** Makes a member the leader of the next term. Partitioned members do not learn of the election. */
    void elect(int id) {
        term++;
        leader = member(id);
        log.add(new Command(log.size() + 1, term, ByteBuffer.allocate(0), false));
        members.forEach(Member::catchUp);
    }

    /** Raises the feature level on all members. Until then, leases have checkpoints instead of the lease clock. */
    void enableLeaseClock() {
        RaiseFeatureLevelRequest request = RaiseFeatureLevelRequest.newBuilder()
                .setLevel(Feature.LEASE_CLOCK.level())
                .build();
        log.add(new Command(
                log.size() + 1,
                Math.max(1, term),
                KvCommand.encode(KvCommand.Kind.RAISE_FEATURE_LEVEL, KvCommand.Origin.NONE, request),
                false));
        members.forEach(Member::catchUp);
    }

    void advanceTime(Duration duration) {
        time.advance(duration);
    }

    void advanceTimeUntil(String description, BooleanSupplier condition) {
        for (int i = 0; i < 60_000; i++) {
            if (condition.getAsBoolean()) {
                return;
            }
            time.advance(Duration.ofMillis(10));
        }
        throw new AssertionError("timed out waiting for: " + description);
    }

    <T> T awaitResult(CompletionStage<T> stage) {
        CompletableFuture<T> future = stage.toCompletableFuture();
        advanceTimeUntil("a result", future::isDone);
        return future.join();
    }

    @Override
    public void close() {
        members.forEach(Member::stop);
    }

    /** The IDs of the leases whose expiry is suspended. */
    final Set<Long> suspendedLeases = new HashSet<>();

    /** A cluster member with its store, its lease keeper and its view of the Raft group. */
    final class Member implements RaftGroup<KvResult> {
        final long id;
        final Path directory;
        VirtualTime.Machine process = time.new Machine();
        KvStateMachine machine;
        LeaseKeeper keeper;
        int leaderRequests;
        int barriers;
        int proposals;
        int uncommitted;
        long barrierNanos = HOP_NANOS;
        /** If true, this member applies no entries until a read barrier is requested. */
        boolean appliesLate;

        private final List<RaftListener> listeners = new ArrayList<>();
        private final List<CompletableFuture<ByteBuffer>> pendingRequests = new ArrayList<>();
        private @Nullable Function<ByteBuffer, CompletionStage<ByteBuffer>> requestHandler;
        private Role role = Role.FOLLOWER;
        private long knownTerm;
        private @Nullable Member knownLeader;
        private boolean isolated;
        private boolean stopped;

        Member(long id, Path directory) {
            this.id = id;
            this.directory = directory;
            machine = KvStateMachine.open(directory, KvOptions.defaults());
            keeper = newLeaseKeeper();
        }

        private LeaseKeeper newLeaseKeeper() {
            RaftConfig config = RaftConfig.builder()
                    .electionTimeout(ELECTION_TIMEOUT)
                    .requestTimeout(REQUEST_TIMEOUT)
                    .build();
            return new LeaseKeeper(this, machine.store(), process, time, config, suspendedLeases::contains);
        }

        void isolate() {
            isolated = true;
        }

        void healPartition() {
            isolated = false;
            catchUp();
        }

        void stop() {
            if (!stopped) {
                stopped = true;
                isolated = true;
                keeper.close();
                machine.close();
            }
        }

        void restart() {
            stop();
            machine = KvStateMachine.open(directory, KvOptions.defaults());
            process = time.new Machine();
            listeners.clear();
            role = Role.FOLLOWER;
            knownLeader = null;
            stopped = false;
            keeper = newLeaseKeeper();
            onRestart.accept(this);
            healPartition();
        }

        private boolean isReachable() {
            return !isolated && !process.isPaused();
        }

        private void catchUp() {
            if (!isReachable()) {
                return;
            }
            if (knownTerm < term) {
                knownTerm = term;
                knownLeader = leader;
                role = leader == this ? Role.LEADER : Role.FOLLOWER;
                listeners.forEach(listener -> listener.onRoleChanged(role, term, leaderId(), "elected"));
                List<CompletableFuture<ByteBuffer>> lost = List.copyOf(pendingRequests);
                pendingRequests.clear();
                lost.forEach(request ->
                        request.completeExceptionally(new OutcomeUnknownException("the leader has changed")));
            }
            long applied = appliesLate ? log.size() : machine.store().appliedIndex();
            for (Command command : log.subList((int) applied, log.size())) {
                machine.apply(command);
            }
            if (role == Role.LEADER && readyTerm < term) {
                readyTerm = term;
                listeners.forEach(listener -> listener.onLeaderReady(term));
            }
        }

        private long readyTerm;

        private long leaderId() {
            return knownLeader == null ? 0 : knownLeader.id;
        }

        private boolean canReachLeader() {
            return isReachable() && leader != null && leader.isReachable();
        }

        @Override
        public CompletionStage<KvResult> propose(ByteBuffer command) {
            proposals++;
            CompletableFuture<KvResult> result = new CompletableFuture<>();
            time.scheduleAfter(HOP_NANOS, process, () -> {
                if (!canReachLeader() || uncommitted > 0) {
                    failAfterTimeout(result, new OutcomeUnknownException("the entry is not committed"));
                    return;
                }
                Command entry = new Command(log.size() + 1, term, command, true);
                log.add(entry);
                KvResult response = machine.apply(entry);
                members.forEach(Member::catchUp);
                result.complete(response);
            });
            return result;
        }

        @Override
        public CompletionStage<Long> readBarrier(Consistency consistency) {
            barriers++;
            CompletableFuture<Long> result = new CompletableFuture<>();
            time.scheduleAfter(barrierNanos, process, () -> {
                appliesLate = false;
                catchUp(); // Contacting the other members reveals their current term.
                if (canReachLeader()) {
                    result.complete((long) log.size());
                } else {
                    failAfterTimeout(result, new NotAcceptedException(Refusal.NO_QUORUM, 0, "no quorum"));
                }
            });
            return result;
        }

        @Override
        public CompletionStage<ByteBuffer> queryLeader(ByteBuffer request) {
            leaderRequests++;
            CompletableFuture<ByteBuffer> result = new CompletableFuture<>();
            Member target = knownLeader;
            if (target == null) {
                return CompletableFuture.failedFuture(new NotAcceptedException(Refusal.NOT_LEADER, 0, "no leader"));
            }
            pendingRequests.add(result);
            failAfterTimeout(result, new OutcomeUnknownException("no response"));
            time.scheduleAfter(HOP_NANOS, target.process, () -> {
                if (target != this && !(isReachable() && target.isReachable())) {
                    return;
                }
                if (target.role != Role.LEADER || target.requestHandler == null) {
                    result.completeExceptionally(new NotAcceptedException(Refusal.NOT_LEADER, 0, "not the leader"));
                    return;
                }
                var unused = target.requestHandler.apply(request).handle((response, failure) -> {
                    time.scheduleAfter(HOP_NANOS, process, () -> {
                        if (target != this && !(isReachable() && target.isReachable())) {
                            return;
                        }
                        if (failure == null) {
                            result.complete(response);
                        } else {
                            result.completeExceptionally(failure);
                        }
                    });
                    return true;
                });
            });
            return result;
        }

        /** Fails the future if it is still incomplete after the request timeout. */
        private void failAfterTimeout(CompletableFuture<?> result, RaftException failure) {
            time.scheduleAfter(REQUEST_TIMEOUT.toNanos(), process, () -> result.completeExceptionally(failure));
        }

        @Override
        public void setLeaderQueryHandler(Function<ByteBuffer, CompletionStage<ByteBuffer>> handler) {
            requestHandler = handler;
        }

        @Override
        public void addListener(RaftListener listener) {
            listeners.add(listener);
        }

        @Override
        public RaftStatus status() {
            long end = log.size();
            long applied = appliesLate ? machine.store().appliedIndex() : end;
            return new RaftStatus(
                    role,
                    knownTerm,
                    leaderId(),
                    1,
                    end + uncommitted,
                    end,
                    end,
                    applied,
                    0,
                    RepairState.INTACT.toWire());
        }

        @Override
        public long groupId() {
            return 1;
        }

        @Override
        public long memberId() {
            return id;
        }

        @Override
        public void propose(Entry proposal, ProposalCallback<? super KvResult> callback) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Entry newProposal(ByteBuffer command) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<List<String>> explain() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Configuration configuration() {
            return Configuration.ofVoters(members.stream()
                    .map(member -> io.fairlead.raft.message.Member.of(member.id, "member-" + member.id))
                    .toList());
        }

        @Override
        public CompletionStage<Void> transferLeadership(long target) {
            elect((int) (target != 0 ? target : 1 + id % members.size()));
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public CompletionStage<Configuration> changeMembership(Membership target, long expectedVersion) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<Long> takeSnapshot() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void close(Duration timeout) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void close() {
            stop();
        }

        @Override
        public CompletableFuture<Void> stopped() {
            return new CompletableFuture<>();
        }
    }
}
