package io.fairlead.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Simulates clusters of real members under faults, and runs each seed twice to check determinism. A failure report
 * includes the replay command. The first seed is random and is printed. {@code -Dstart=S} sets the first seed,
 * {@code -Dseeds=N} the number of seeds, and {@code -Dseconds=T} the time limit.
 */
@Tag("extended")
class SimulationTest {
    private static final int SEEDS = Integer.getInteger("seeds", 100);
    private static final long START = Long.getLong("start", FreshSeeds.start());
    private static final long MAX_NANOS = TimeUnit.SECONDS.toNanos(Long.getLong("seconds", 600));
    private static final Path REPORTS = Path.of("target", "chaos-reports");

    private final AtomicLong next = new AtomicLong(START);
    private final AtomicLong virtualNanos = new AtomicLong();

    @Test
    void random_seeds_satisfy_all_invariants_and_are_deterministic() throws Exception {
        System.out.printf("simulating %d seeds from %d on (-Dstart=%d)%n", SEEDS, START, START);
        long startedAt = System.nanoTime();
        int threads = Runtime.getRuntime().availableProcessors();
        ExecutorService executor = Executors.newFixedThreadPool(threads);
        List<Future<Integer>> workers = new ArrayList<>();
        for (int i = 0; i < threads; i++) {
            Callable<Integer> work = () -> runSeedsUntilDeadline(startedAt + MAX_NANOS);
            workers.add(executor.submit(work));
        }
        executor.shutdown();
        int runs = 0;
        for (Future<Integer> worker : workers) {
            runs += worker.get();
        }
        System.out.printf(
                "simulated %d seeds twice: %.1f cluster-hours in %.0f s%s%n",
                runs,
                2 * virtualNanos.get() / 3.6e12,
                (System.nanoTime() - startedAt) / 1e9,
                runs < SEEDS ? "; WARNING: the time limit expired before all seeds had run" : "");
        assertThat(runs).isPositive();
    }

    private int runSeedsUntilDeadline(long deadline) throws IOException {
        int runs = 0;
        while (System.nanoTime() - deadline < 0) {
            long seed = next.getAndIncrement();
            if (seed >= START + SEEDS) {
                break;
            }
            SimulationResult result = runTwiceAndCompare(seed);
            virtualNanos.addAndGet(result.virtualNanos());
            runs++;
        }
        return runs;
    }

    static LongStream seedsThatFailed() throws IOException {
        return Files.readAllLines(Path.of("src/test/resources/seeds-that-failed.txt")).stream()
                .filter(line -> !line.startsWith("#"))
                .mapToLong(line -> Long.parseLong(line.substring(0, line.indexOf(' '))));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seedsThatFailed")
    void previously_failing_seeds_pass(long seed) throws IOException {
        runTwiceAndCompare(seed);
    }

    private static SimulationResult runTwiceAndCompare(long seed) throws IOException {
        SimulationResult first = runSeed(seed);
        if (first.failure().isPresent()) {
            Files.createDirectories(REPORTS);
            Files.writeString(
                    REPORTS.resolve("seed-" + seed + ".html"),
                    first.failure().get().page());
        }
        assertThat(first.failure().map(FailureReport::text).orElse(""))
                .as("seed %d", seed)
                .isEmpty();
        assertThat(runSeed(seed).hash())
                .as("events of seed %d, run twice; replay: %s", seed, replayCommand(seed))
                .isEqualTo(first.hash());
        return first;
    }

    /** Runs a seed, and adds the replay command to any exception that escapes the simulation. */
    private static SimulationResult runSeed(long seed) {
        try {
            return Simulation.run(seed);
        } catch (RuntimeException | Error e) {
            throw new AssertionError("seed " + seed + " ends with " + e + "; replay: " + replayCommand(seed), e);
        }
    }

    private static String replayCommand(long seed) {
        return "chaos-tests/bin/chaos simulate --seeds 1 --start " + seed + " --twice";
    }
}
