package io.fairlead.bench.store;

import io.fairlead.bench.net.Ports;
import io.fairlead.bench.report.ResultFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.infra.ThreadParams;

/** Measures the blocking operations of an embedded store. The threads are spread over its three members. */
@State(Scope.Benchmark)
@SuppressWarnings("NullAway.Init") // JMH calls the setup methods.
public class StoreOperations {
    private static final int MEMBERS = 3;
    private static final int VALUE_BYTES = 128;
    private static final List<String> KEYS =
            IntStream.range(0, 1_000).mapToObj(i -> "key-" + i).toList();

    @Param("FAIRLEAD")
    public StoreProduct product;

    private StoreMembers members;
    private Path directory;

    /** A thread of the application. */
    @State(Scope.Thread)
    public static class Caller {
        private final SplittableRandom random = new SplittableRandom();
        private final byte[] value = new byte[VALUE_BYTES];
        private int member;
        private String lock = "";

        @Setup
        public void chooseMember(ThreadParams thread) {
            member = thread.getThreadIndex() % MEMBERS;
            lock = "lock-" + thread.getThreadIndex();
            random.nextBytes(value);
        }

        String nextKey() {
            return KEYS.get(random.nextInt(KEYS.size()));
        }
    }

    @Setup
    public void start() throws Exception {
        directory = Files.createTempDirectory("bench-stores");
        members = product.newMembers();
        members.start(
                Arrays.stream(Ports.findFreePorts(MEMBERS))
                        .mapToObj(port -> "127.0.0.1:" + port)
                        .toList(),
                directory);
        KEYS.forEach(key -> members.put(0, key, new byte[VALUE_BYTES]));
    }

    @TearDown
    public void stop() throws IOException {
        members.stop();
        ResultFiles.deleteRecursively(directory);
    }

    @Benchmark
    public void put(Caller caller) {
        members.put(caller.member, caller.nextKey(), caller.value);
    }

    @Benchmark
    public byte[] get(Caller caller) {
        return members.get(caller.member, caller.nextKey());
    }

    @Benchmark
    public long lock(Caller caller) {
        return members.lockAndUnlock(caller.member, caller.lock);
    }
}
