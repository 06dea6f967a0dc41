package io.fairlead.raft.runtime;

import static java.util.Objects.requireNonNull;

import io.fairlead.raft.Membership;
import io.fairlead.raft.RaftConfig;
import io.fairlead.raft.RaftException;
import io.fairlead.raft.RaftStatus;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.message.RepairState;
import io.fairlead.raft.spi.Transport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;

/**
 * Real nodes on one thread in virtual time. A test can hold back messages and workers, and crash a node at any durable
 * write. Every run is the same.
 */
final class SteppedCluster {
    static final Duration ELECTION_TIMEOUT = Duration.ofMillis(400);
    static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);

    final VirtualWorker time = new VirtualWorker();
    final RaftConfig config;
    final Membership initial;

    /** All messages that were sent, in order, whether or not they arrived. */
    final List<RaftMessage> sent = new ArrayList<>();

    /** The messages that {@link #holdMessages} has kept back. */
    final List<RaftMessage> held = new ArrayList<>();

    /** The requests of all calls, in order. */
    final List<byte[]> calls = new ArrayList<>();

    final MemoryNetwork network = new MemoryNetwork();
    private final Transport wire = network.newTransport(0);
    private final Map<Long, SteppedNode> nodes = new TreeMap<>();
    private Predicate<RaftMessage> holds = message -> false;
    private Predicate<RaftMessage> drops = message -> false;

    /** Creates the members 1 to {@code voters}, which are not started yet. */
    SteppedCluster(int voters, UnaryOperator<RaftConfig.Builder> settings) {
        config = settings.apply(RaftConfig.builder()
                        .electionTimeout(ELECTION_TIMEOUT)
                        .heartbeatInterval(Duration.ofMillis(100))
                        .requestTimeout(REQUEST_TIMEOUT)
                        .quiesceIdleGroups(false))
                .build();
        initial = Membership.at(
                LongStream.rangeClosed(1, voters).mapToObj(id -> "member-" + id).toArray(String[]::new));
        for (long id = 1; id <= voters; id++) {
            nodes.put(id, new SteppedNode(this, id));
        }
    }

    /** Starts a cluster of three members, with member 1 as the leader. */
    static SteppedCluster startThreeMembers() {
        return startThreeMembers(settings -> settings);
    }

    static SteppedCluster startThreeMembers(UnaryOperator<RaftConfig.Builder> settings) {
        return new SteppedCluster(3, settings).start();
    }

    /** Starts all members and makes member 1 the leader. */
    SteppedCluster start() {
        nodes.values().forEach(SteppedNode::start);
        advanceTimeUntil("a leader", () -> findLeaderId() != 0);
        advanceTime(ELECTION_TIMEOUT);
        if (findLeaderId() != 1) {
            awaitResult(node(findLeaderId()).group().transferLeadership(1));
            advanceTime(ELECTION_TIMEOUT);
        }
        return this;
    }

    SteppedNode node(long id) {
        return requireNonNull(nodes.get(id));
    }

    /** Starts a process with an empty disk and no membership. */
    SteppedNode startNewNode(long id) {
        SteppedNode node = new SteppedNode(this, id);
        nodes.put(id, node);
        node.start(Membership.of());
        return node;
    }

    /** Delivers a call. The address "old" runs an earlier release, and one without a running node never replies. */
    CompletableFuture<byte[]> call(long caller, String address, byte[] request) {
        calls.add(request);
        if (address.equals("old")) {
            return CompletableFuture.failedFuture(new UnsupportedOperationException("it runs an earlier release"));
        }
        return nodes.values().stream()
                .filter(node -> node.isUp() && node.address.equals(address))
                .findFirst()
                .map(node -> requireNonNull(node.receiver).onCall(TestCluster.GROUP, caller, request))
                .orElseGet(CompletableFuture::new);
    }

    List<SteppedNode> nodes() {
        return List.copyOf(nodes.values());
    }

    /** Returns the ID of the running leader with the highest term, or 0 if there is none. */
    long findLeaderId() {
        long leader = 0;
        long term = 0;
        for (SteppedNode node : nodes.values()) {
            if (node.isUp()
                    && node.status().role() == RaftStatus.Role.LEADER
                    && node.status().term() > term) {
                leader = node.id;
                term = node.status().term();
            }
        }
        return leader;
    }

    /** Isolates the leader, and returns the next one after it has committed an entry. */
    SteppedNode isolateLeaderAndAwaitNext() {
        long old = findLeaderId();
        isolate(old);
        advanceTimeUntil("another leader", () -> findLeaderId() != 0 && findLeaderId() != old);
        advanceTime(ELECTION_TIMEOUT);
        return node(findLeaderId());
    }

    /** Writes the values {@code from} to {@code to} through a member, and waits for the results. */
    void writeValues(long member, long from, long to) {
        LongStream.rangeClosed(from, to)
                .mapToObj(node(member)::propose)
                .toList()
                .forEach(this::awaitResult);
        runDueTasks();
    }

    /** Waits until all members are running, intact, and have applied the leader's whole log. */
    void awaitConvergence() {
        advanceTimeUntil(
                "equal members",
                () -> findLeaderId() != 0
                        && nodes.values().stream()
                                .allMatch(node -> node.isUp()
                                        && node.status().repairState() == RepairState.INTACT
                                        && node.status().term()
                                                == node(findLeaderId()).status().term()
                                        && node.status().appliedIndex()
                                                == node(findLeaderId()).status().lastIndex()));
        advanceTime(config.heartbeatInterval()); // An idle loop reads the applier's report with the next heartbeat.
    }

    Transport newTransport(long member) {
        return network.newTransport(member);
    }

    void deliverHoldOrDrop(RaftMessage message) {
        sent.add(message);
        if (drops.test(message)) {
            return;
        }
        if (holds.test(message)) {
            held.add(message);
        } else {
            deliver(message);
        }
    }

    /** Delivers a message, even if it would be held or dropped. */
    void deliver(RaftMessage message) {
        wire.send(TestCluster.GROUP, message);
    }

    void holdMessages(Predicate<RaftMessage> rule) {
        holds = holds.or(rule);
    }

    void dropMessages(Predicate<RaftMessage> rule) {
        drops = drops.or(rule);
    }

    void isolate(long member) {
        dropMessages(message -> message.from() == member || message.to() == member);
    }

    /** Stops dropping and holding messages, and delivers the held ones. */
    void heal() {
        holds = message -> false;
        drops = message -> false;
        held.forEach(this::deliver);
        held.clear();
    }

    <M extends RaftMessage> List<M> messagesSent(Class<M> type, long from) {
        return sent.stream()
                .filter(message -> type.isInstance(message) && message.from() == from)
                .map(type::cast)
                .toList();
    }

    /** Runs all tasks that are due, without advancing virtual time. */
    void runDueTasks() {
        time.advanceTime(0);
    }

    void advanceTime(Duration duration) {
        time.advanceTime(duration.toNanos());
    }

    void advanceTimeUntil(String description, BooleanSupplier condition) {
        runDueTasks();
        for (int steps = 0; !condition.getAsBoolean(); steps++) {
            if (steps == 3_000) {
                throw new AssertionError("timed out after 30 s of virtual time waiting for " + description);
            }
            advanceTime(Duration.ofMillis(10));
        }
    }

    <T> T awaitResult(CompletionStage<T> stage) {
        CompletableFuture<T> future = stage.toCompletableFuture();
        advanceTimeUntil("a result", future::isDone);
        return future.join();
    }

    /** Waits for the exception that the stage must end with. */
    RaftException awaitFailure(CompletionStage<?> stage) {
        return awaitResult(stage.handle((result, failure) -> {
            Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
            if (cause instanceof RaftException known) {
                return known;
            }
            throw new AssertionError("expected a RaftException, but the result is " + result, cause);
        }));
    }
}
