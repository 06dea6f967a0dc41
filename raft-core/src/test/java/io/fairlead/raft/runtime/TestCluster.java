package io.fairlead.raft.runtime;

import static java.util.Objects.requireNonNull;

import io.fairlead.raft.Membership;
import io.fairlead.raft.NotAcceptedException;
import io.fairlead.raft.RaftConfig;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.RaftNode;
import io.fairlead.raft.RaftStatus;
import io.fairlead.raft.RaftStatus.Role;
import io.fairlead.raft.message.FollowerStatus;
import io.fairlead.raft.message.Member;
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.spi.Metrics;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A test cluster whose members each run a counter, on real threads with an in-memory network and storage. */
final class TestCluster implements AutoCloseable {
    static final long GROUP = 1;

    final MemoryNetwork network = new MemoryNetwork();
    final RaftConfig config;
    final Map<Long, RunningMember> running = new TreeMap<>();
    Metrics metrics = Metrics.NONE;
    private final Map<Long, MemoryDisk> disks = new TreeMap<>();
    private final Map<Long, MemoryStores> stores = new TreeMap<>();
    final Membership initialMembers;
    private final @Nullable Path directory;
    private final PacedClock clock = new PacedClock();

    record RunningMember(RaftNode node, RaftGroup<Long> group, Counter counter) {}

    TestCluster(int members, RaftConfig config) {
        this(members, config, null);
    }

    /** Creates a cluster that stores its data in files below {@code directory}, or in memory if that is null. */
    TestCluster(int members, RaftConfig config, @Nullable Path directory) {
        this.config = config;
        this.directory = directory;
        List<Member> voters = new ArrayList<>();
        for (long id = 1; id <= members; id++) {
            voters.add(Member.of(id, "member-" + id));
        }
        initialMembers = new Membership(voters, List.of());
    }

    static RaftConfig.Builder testConfigBuilder() {
        return RaftConfig.builder()
                .electionTimeout(Duration.ofMillis(400))
                .heartbeatInterval(Duration.ofMillis(50))
                .requestTimeout(Duration.ofSeconds(60))
                .shutdownTransferTimeout(Duration.ofSeconds(5));
    }

    static TestCluster startCluster(int members, RaftConfig config) {
        return startCluster(members, config, null);
    }

    static TestCluster startCluster(int members, RaftConfig config, @Nullable Path directory) {
        TestCluster cluster = new TestCluster(members, config, directory);
        for (long id = 1; id <= members; id++) {
            cluster.startMember(id);
        }
        return cluster;
    }

    RunningMember startMember(long id) {
        return startMember(id, initialMembers, 0);
    }

    RunningMember startMember(long id, Membership initial, int paddingBytes) {
        RaftNode.Builder builder = RaftNode.builder()
                .clusterId(7)
                .memberId(id)
                .transport(network.newTransport(id))
                .config(config)
                .metrics(metrics)
                .clock(clock)
                .workers(clock)
                .loops(1);
        if (directory == null) {
            builder.disk(disks.computeIfAbsent(id, any -> new MemoryDisk())).stores(stores(id));
        } else {
            builder.dataDirectory(directory.resolve("member-" + id));
        }
        RaftNode node = builder.build();
        Counter counter = new Counter();
        counter.paddingBytes = paddingBytes;
        RaftGroup<Long> group = openGroupOrCloseNode(node, initial, counter);
        node.start();
        RunningMember started = new RunningMember(node, group, counter);
        running.put(id, started);
        return started;
    }

    /** Opens the group, and closes the node if that fails, so that its threads do not leak. */
    private static RaftGroup<Long> openGroupOrCloseNode(RaftNode node, Membership initial, Counter counter) {
        try {
            return node.openGroup(GROUP, initial, counter);
        } catch (RuntimeException e) {
            node.close();
            throw e;
        }
    }

    MemoryStores stores(long id) {
        return stores.computeIfAbsent(id, any -> new MemoryStores());
    }

    /** Deletes all stored data of a stopped member. */
    void wipeStorage(long id) {
        disks.remove(id);
        stores.remove(id);
    }

    /** Waits for a leader and returns its ID. If several members claim to lead, the highest term wins. */
    long awaitLeader() {
        return awaitLeaderAfterTerm(0);
    }

    /** Waits for a leader in a term later than {@code term}, and returns its ID. */
    long awaitLeaderAfterTerm(long term) {
        AtomicLong leader = new AtomicLong();
        await(() -> {
            leader.set(findLeaderAfterTerm(term));
            return leader.get() != 0;
        });
        return leader.get();
    }

    private long findLeaderAfterTerm(long afterTerm) {
        long leader = 0;
        long newest = afterTerm;
        for (Map.Entry<Long, RunningMember> each : running.entrySet()) {
            RaftStatus status = each.getValue().group().status();
            if (status.role() == Role.LEADER && status.term() > newest) {
                newest = status.term();
                leader = each.getKey();
            }
        }
        return leader;
    }

    /** Runs a request on the current leader, and retries it if the leader has changed. */
    <T> T callLeader(Function<RaftGroup<Long>, CompletionStage<T>> request) {
        while (true) {
            try {
                return awaitResult(request.apply(group(awaitLeader())));
            } catch (NotAcceptedException e) {
                if (e.reason() != Refusal.NOT_LEADER) {
                    throw e;
                }
            }
        }
    }

    /**
     * Waits until all followers have responded to the leader. An election needs only a majority, but the leader refuses
     * to remove a member while another one has not responded.
     */
    void awaitAllFollowers() {
        await(() -> {
            List<FollowerStatus> followers = callLeader(RaftGroup::followers);
            return followers.size() == running.size() - 1
                    && followers.stream().allMatch(follower -> follower.isIntact() && follower.matchIndex() > 0);
        });
    }

    RaftGroup<Long> group(long id) {
        return requireNonNull(running.get(id)).group();
    }

    Counter counter(long id) {
        return requireNonNull(running.get(id)).counter();
    }

    /** Stops a member gracefully. */
    void stopMember(long id) {
        requireNonNull(running.remove(id)).node().close();
    }

    /** Returns the ID of a running follower, after it has received its leader's first message. */
    long anyFollowerId() {
        long follower = running.keySet().stream()
                .filter(id -> group(id).status().role() != Role.LEADER)
                .filter(id -> !group(id).isStopped())
                .findFirst()
                .orElseThrow();
        await(() -> group(follower).status().leader() != 0);
        return follower;
    }

    /** Polls until the condition is true. Fails after 60 s, or when the thread is interrupted. */
    void await(BooleanSupplier condition) {
        pollUntil(condition);
    }

    /** Polls until the condition is true, for tests that build their own nodes. Fails after 60 s. */
    static void pollUntil(BooleanSupplier condition) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() > deadline) {
                throw new AssertionError("the condition was not met within 60 s");
            }
            failIfInterrupted();
            LockSupport.parkNanos(1_000_000);
        }
    }

    /** Ends a polling or retry loop when the test's timeout has interrupted the thread. */
    static void failIfInterrupted() {
        if (Thread.currentThread().isInterrupted()) {
            throw new AssertionError("interrupted while waiting");
        }
    }

    static ByteBuffer incrementCommand(long amount) {
        return ByteBuffer.allocate(8).putLong(0, amount);
    }

    static <T> T awaitResult(CompletionStage<T> stage) {
        failIfInterrupted();
        try {
            return stage.toCompletableFuture().get(60, TimeUnit.SECONDS);
        } catch (java.util.concurrent.ExecutionException e) {
            if (e.getCause() instanceof RuntimeException cause) {
                throw cause;
            }
            throw new IllegalStateException(e.getCause());
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        List<CompletableFuture<Void>> closing = new ArrayList<>();
        for (RunningMember each : running.values()) {
            closing.add(each.node().beginClose(Duration.ZERO));
        }
        closing.forEach(TestCluster::awaitResult);
        running.values().forEach(each -> each.node().close());
    }
}
