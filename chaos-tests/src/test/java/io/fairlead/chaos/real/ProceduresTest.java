package io.fairlead.chaos.real;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fairlead.kv.rocks.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests sequences of operational procedures, such as backup, restore and upgrade, on real processes, while
 * clients write.
 *
 * <p>The {@code procedures.*} system properties are {@code seeds} (such as {@code 1-15}, for random steps), {@code steps} (such as
 * {@code START,RESTORE,LOSE_DISK}), {@code length} (the number of steps), {@code build} (a directory with other jars),
 * {@code timeout} (seconds per wait) and {@code host} (a local address for the health-checked service).
 */
@Tag("exhaustive")
class ProceduresTest {
    private static final long DEFAULT_SEED = 9;
    private static final String LOOPBACK = "127.0.0.1";
    private static final String HOST = System.getProperty("procedures.host", LOOPBACK);

    private final Map<Optional<Path>, BuildLauncher> builds = new HashMap<>();

    @Test
    void fixed_sequences_include_every_step() {
        assertThat(Step.FIXED_SEQUENCES.stream().flatMap(List::stream)).contains(Step.values());
    }

    @TestFactory
    Stream<DynamicTest> members_agree_and_keep_data_and_credentials_after_each_step(@TempDir Path scratch) {
        String seeds = System.getProperty("procedures.seeds");
        String names = System.getProperty("procedures.steps");
        if (seeds == null && names == null) {
            return Step.FIXED_SEQUENCES.stream().map(steps -> test(steps, DEFAULT_SEED, scratch));
        }
        return Stream.of((seeds == null ? String.valueOf(DEFAULT_SEED) : seeds).split(",", -1))
                .map(range -> range.split("-", -1))
                .flatMapToLong(
                        ends -> LongStream.rangeClosed(Long.parseLong(ends[0]), Long.parseLong(ends[ends.length - 1])))
                .mapToObj(seed -> test(names == null ? Step.sequenceForSeed(seed) : parseSteps(names), seed, scratch));
    }

    private static List<Step> parseSteps(String names) {
        return Stream.of(names.split(",", -1)).map(Step::valueOf).toList();
    }

    private DynamicTest test(List<Step> steps, long seed, Path scratch) {
        return DynamicTest.dynamicTest("seed " + seed + ": " + steps, () -> runSteps(steps, seed, scratch));
    }

    private BuildLauncher launcherOf(Release release, Path scratch) throws Exception {
        return getOrCreateLauncher(Optional.of(release.jarDirectoryOrSkipTest()), scratch);
    }

    private void runSteps(List<Step> steps, long seed, Path scratch) throws Exception {
        assumeTrue(Shell.findMissingProgram("openssl", "etcdctl").isEmpty(), "openssl or etcdctl is not installed");
        BuildLauncher tested = getOrCreateLauncher(
                Optional.ofNullable(System.getProperty("procedures.build")).map(Path::of), scratch);
        BuildLauncher first = switch (steps.get(0)) {
            case START_LEVEL_1 -> launcherOf(Release.ofLevel(1), scratch);
            case START_LEVEL_2 -> launcherOf(Release.ofLevel(2), scratch);
            case START_LEVEL_3 -> launcherOf(Release.ofLevel(3), scratch);
            case START_LAST_RELEASE -> launcherOf(Release.last(), scratch);
            default -> tested;
        };
        Path directory = Files.createTempDirectory("procedures-" + seed + "-");
        Installation cluster = new Installation(directory, first, serverOptionsFor(steps));
        int done = 0;
        try (ApiDataVerifier verifier = new ApiDataVerifier(cluster, HOST);
                ConcurrentWriters writers = new ConcurrentWriters(cluster)) {
            Operator operator = new Operator(cluster, verifier, writers, tested, seed);
            for (Step step : steps) {
                long start = System.nanoTime();
                operator.performStepAndVerify(step);
                done++;
                long seconds = Duration.ofNanos(System.nanoTime() - start).toSeconds();
                System.out.printf(
                        "seed %d, step %d of %d: %s passed in %d s, %d concurrent writes so far%n",
                        seed, done, steps.size(), step, seconds, writers.acknowledgedWrites());
            }
        } catch (Exception | AssertionError e) {
            String message = "seed %d failed in step %d of %s, with logs in %s: %s"
                    .formatted(seed, done + 1, steps, directory, e);
            System.out.println(message); // Print the failure now, because the remaining seeds may take long.
            throw new AssertionError(message, e);
        } finally {
            cluster.killAll();
        }
        Directories.delete(directory);
    }

    private static List<String> serverOptionsFor(List<Step> steps) {
        List<String> options = new ArrayList<>();
        boolean startsWithRelease = steps.get(0) == Step.START_LEVEL_1 || steps.get(0) == Step.START_LEVEL_2;
        // These two releases block probes of loopback addresses by default.
        if (HOST.equals(LOOPBACK) && startsWithRelease) {
            options.add("--registry-check-allow=" + LOOPBACK);
        }
        if (steps.contains(Step.STALLED_BACKUP)) {
            options.add("--quota-backend-bytes=" + StalledDownload.QUOTA_BYTES);
        }
        return options;
    }

    private BuildLauncher getOrCreateLauncher(Optional<Path> jars, Path scratch)
            throws IOException, InterruptedException {
        BuildLauncher build = builds.get(jars);
        if (build == null) {
            build = new BuildLauncher(jars, scratch.resolve("build" + builds.size()));
            builds.put(jars, build);
        }
        build.createCdsArchive();
        return build;
    }
}
