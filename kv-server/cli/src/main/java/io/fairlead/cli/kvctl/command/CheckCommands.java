package io.fairlead.cli.kvctl.command;

import io.fairlead.cli.kvctl.client.Endpoint;
import io.fairlead.cli.kvctl.client.RequestRange;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.cli.kvctl.common.LosslessUtf8;
import io.fairlead.cli.kvctl.output.ProgressBar;
import io.fairlead.kv.proto.CompactionRequest;
import io.fairlead.kv.proto.CompactionResponse;
import io.fairlead.kv.proto.DeleteRangeRequest;
import io.fairlead.kv.proto.DeleteRangeResponse;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RangeResponse;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Implements the {@code kvctl check} command. */
@Command(name = "check", description = "Checks the performance and memory usage of the cluster under load.")
public final class CheckCommands {
    /** The extra timeout for the final compaction, because a check may have written millions of versions. */
    private static final Duration LONGEST_COMPACTION = Duration.ofMinutes(10);

    private static final double MIN_THROUGHPUT_RATIO = 0.9;
    private static final double MAX_LATENCY_SECONDS = 0.5;
    private static final double MAX_STDDEV_SECONDS = 0.1;
    private static final String MEMORY = "process_resident_memory_bytes ";

    private final CommandContext session;

    /** The client count, write rate and key count of a {@code --load} size. */
    private record Load(int clients, int perSecond, int keys) {
        static Load parse(String name) {
            return switch (name) {
                case "s", "small" -> new Load(50, 150, 10_000);
                case "m", "medium" -> new Load(200, 1_000, 100_000);
                case "l", "large" -> new Load(500, 8_000, 1_000_000);
                case "xl", "xLarge" -> new Load(1_000, 15_000, 3_000_000);
                default ->
                    throw new CommandException(
                            CommandException.BAD_OPTION, "unknown load option " + name + "\n  use s, m, l or xl");
            };
        }
    }

    public CheckCommands(CommandContext session) {
        this.session = session;
    }

    @Command(
            description = "Checks that the cluster sustains a given write rate, and prints PASS or FAIL.",
            footer = {"  kvctl check perf", "  kvctl check perf --load l --auto-compact"})
    int perf(
            @Option(
                            names = "--load",
                            paramLabel = "s|m|l|xl",
                            defaultValue = "s",
                            description = "Writes per second: 150 (s), 1000 (m), 8000 (l) or 15000 (xl). Default: s.")
                    String load,
            @Option(
                            names = "--prefix",
                            paramLabel = "PREFIX",
                            defaultValue = "/etcdctl-check-perf/",
                            description = "Prefix of the test keys. No key with this prefix may exist yet.")
                    String prefix,
            @Option(
                            names = "--duration",
                            paramLabel = "TIME",
                            defaultValue = "60s",
                            converter = GoDurationConverter.class,
                            description = "Duration of the test. Default: 60s.")
                    Duration duration,
            @Option(
                            names = "--auto-compact",
                            description = "After the test, compact the history of all keys up to the current revision.")
                    boolean compact,
            @Option(names = "--auto-defrag", description = "After the test, defragment the members in --endpoints.")
                    boolean defrag) {
        Load preset = Load.parse(load);
        requireNoKeysWithPrefix(prefix);
        PutLoadGenerator puts = new PutLoadGenerator(session.client(), prefix, 1024);
        long total = Math.max(1, preset.perSecond * duration.toMillis() / 1000);
        long start = System.nanoTime();
        try (ProgressBar progress = new ProgressBar(session.terminal(), "check", total)) {
            puts.run(preset.clients, total, preset.perSecond, progress::update);
        } finally {
            cleanUpTestKeys(prefix, compact, defrag);
        }
        double seconds = Math.max((System.nanoTime() - start) / 1e9, duration.toMillis() / 1e3);
        double rate = puts.successfulWriteCount() / seconds;
        boolean passed = reportErrors(puts);
        passed &= printPassOrFail(
                rate > preset.perSecond * MIN_THROUGHPUT_RATIO,
                "Throughput is " + Math.round(rate) + " writes/s",
                "Throughput too low: " + Math.round(rate) + " writes/s");
        passed &= printPassOrFail(
                puts.maxLatencySeconds() <= MAX_LATENCY_SECONDS,
                "Slowest request took " + formatSeconds(puts.maxLatencySeconds()),
                "Slowest request took too long: " + formatSeconds(puts.maxLatencySeconds()));
        passed &= printPassOrFail(
                puts.latencyStddevSeconds() <= MAX_STDDEV_SECONDS,
                "Stddev is " + formatSeconds(puts.latencyStddevSeconds()),
                "Stddev too high: " + formatSeconds(puts.latencyStddevSeconds()));
        session.terminal().println(passed ? "PASS" : "FAIL");
        return passed ? 0 : CommandException.FAILED;
    }

    private static String formatSeconds(double seconds) {
        return String.format(Locale.ROOT, "%fs", seconds);
    }

    private boolean printPassOrFail(boolean passed, String good, String bad) {
        session.terminal().println(passed ? "PASS: " + good : "FAIL: " + bad);
        return passed;
    }

    private boolean reportErrors(PutLoadGenerator puts) {
        if (puts.errorCounts().isEmpty()) {
            return true;
        }
        session.terminal().println("FAIL: too many errors");
        puts.errorCounts()
                .forEach((error, times) -> session.terminal().println("FAIL: ERROR(" + error + ") -> " + times));
        return false;
    }

    private void requireNoKeysWithPrefix(String prefix) {
        RequestRange range = RequestRange.ofPrefix(LosslessUtf8.encode(prefix));
        RangeResponse found = session.client()
                .callIdempotent(
                        "etcdserverpb.KV/Range",
                        RangeRequest.newBuilder()
                                .setKey(range.key())
                                .setRangeEnd(range.end())
                                .setLimit(1)
                                .build(),
                        RangeResponse.parser());
        if (found.getKvsCount() > 0) {
            throw new CommandException(
                    CommandException.BAD_INPUT,
                    "prefix \"" + prefix + "\" has keys\n  delete them first: kvctl del --prefix " + prefix);
        }
    }

    private void cleanUpTestKeys(String prefix, boolean compact, boolean defrag) {
        RequestRange range = RequestRange.ofPrefix(LosslessUtf8.encode(prefix));
        DeleteRangeResponse deleted = session.client()
                .callAtMostOnce(
                        "etcdserverpb.KV/DeleteRange",
                        DeleteRangeRequest.newBuilder()
                                .setKey(range.key())
                                .setRangeEnd(range.end())
                                .build(),
                        DeleteRangeResponse.parser());
        if (compact) {
            long revision = deleted.getHeader().getRevision();
            session.terminal().println("Compacting with revision " + revision);
            CompactionResponse unused = session.client()
                    .callAtMostOnce(
                            "etcdserverpb.KV/Compact",
                            CompactionRequest.newBuilder()
                                    .setRevision(revision)
                                    .setPhysical(true)
                                    .build(),
                            CompactionResponse.parser(),
                            LONGEST_COMPACTION);
            session.terminal().println("Compacted with revision " + revision);
        }
        if (defrag) {
            new DefragCommand(session).run();
        }
    }

    @Command(
            description = "Writes many keys and prints how much the memory usage of the first endpoint grew.",
            footer = "  kvctl check datascale --load m")
    int datascale(
            @Option(
                            names = "--load",
                            paramLabel = "s|m|l|xl",
                            defaultValue = "s",
                            description = "Number of 1 KiB keys: 10,000 (s), 100,000 (m), 1 million (l) or 3 million"
                                    + " (xl). Default: s.")
                    String load,
            @Option(
                            names = "--prefix",
                            paramLabel = "PREFIX",
                            defaultValue = "/etcdctl-check-datascale/",
                            description = "Prefix of the test keys. No key with this prefix may exist yet.")
                    String prefix,
            @Option(
                            names = "--auto-compact",
                            description = "After the test, compact the history of all keys up to the current revision.")
                    boolean compact,
            @Option(names = "--auto-defrag", description = "After the test, defragment the members in --endpoints.")
                    boolean defrag) {
        Load preset = Load.parse(load);
        requireNoKeysWithPrefix(prefix);
        double before = fetchResidentMemoryBytes();
        session.terminal()
                .println("Start data scale check for work load [" + preset.keys
                        + " key-value pairs, 1024 bytes per key-value, " + preset.clients + " concurrent clients].");
        session.terminal().flush();
        PutLoadGenerator puts = new PutLoadGenerator(session.client(), prefix, 1024);
        double after;
        try (ProgressBar progress = new ProgressBar(session.terminal(), "check", preset.keys)) {
            puts.run(preset.clients, preset.keys, Double.POSITIVE_INFINITY, progress::update);
            after = fetchResidentMemoryBytes();
        } finally {
            cleanUpTestKeys(prefix, compact, defrag);
        }
        if (!reportErrors(puts)) {
            return CommandException.FAILED;
        }
        session.terminal()
                .println(String.format(
                        Locale.ROOT,
                        "PASS: Approximate system memory used : %.2f MB.",
                        (after - before) / (1024 * 1024)));
        return 0;
    }

    private double fetchResidentMemoryBytes() {
        Endpoint endpoint = session.client().endpoints().get(0);
        String scheme = endpoint.scheme().isEmpty() ? "http" : endpoint.scheme();
        URI page = URI.create(scheme + "://" + endpoint.host() + ":" + endpoint.port() + "/metrics");
        try (InputStream in = page.toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith(MEMORY))
                    .mapToDouble(line -> Double.parseDouble(line.substring(MEMORY.length())))
                    .findFirst()
                    .orElseThrow(() -> new CommandException(
                            CommandException.FAILED, page + " does not report process_resident_memory_bytes"));
        } catch (IOException e) {
            throw new CommandException(CommandException.FAILED, page + " cannot be read: " + e.getMessage());
        }
    }
}
