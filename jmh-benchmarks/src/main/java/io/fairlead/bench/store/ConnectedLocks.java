package io.fairlead.bench.store;

import java.util.ArrayList;
import java.util.List;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.infra.ThreadParams;

/** Acquires and releases locks on the servers that {@code bench locks} starts. The threads are spread over the clients. */
@State(Scope.Benchmark)
@SuppressWarnings("NullAway.Init") // JMH calls the setup methods.
public class ConnectedLocks {
    @Param("")
    public String product;

    @Param("")
    public String endpoints;

    @Param("1")
    public int clients;

    private final List<LockClient> connections = new ArrayList<>();

    /** A thread of an application. */
    @State(Scope.Thread)
    public static class Caller {
        private LockClient.Cycle own;
        private LockClient.Cycle shared;

        @Setup
        public void chooseClient(ConnectedLocks locks, ThreadParams thread) {
            LockClient client = locks.connections.get(thread.getThreadIndex() % locks.clients);
            own = client.cycleOf("lock-" + thread.getThreadIndex());
            shared = client.cycleOf("shared");
        }
    }

    @Setup
    public void connect() throws InterruptedException {
        for (int i = 0; i < clients; i++) {
            connections.add(LockClient.connect(product, endpoints));
        }
    }

    @TearDown
    public void close() {
        connections.forEach(LockClient::close);
    }

    @Benchmark
    public void uncontended(Caller caller) throws Exception {
        caller.own.run();
    }

    @Benchmark
    public void contended(Caller caller) throws Exception {
        caller.shared.run();
    }
}
