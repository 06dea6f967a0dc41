package io.fairlead.cli.kvctl.command;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.google.protobuf.ByteString;
import io.fairlead.cli.kvctl.client.ClusterClient;
import io.fairlead.cli.kvctl.client.HttpApiClient;
import io.fairlead.cli.kvctl.client.RequestRange;
import io.fairlead.cli.kvctl.client.StatusQueries;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.cli.kvctl.output.ProgressBar;
import io.fairlead.cli.kvctl.output.Terminal;
import io.fairlead.kv.proto.DeleteRangeRequest;
import io.fairlead.kv.proto.DeleteRangeResponse;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.PutResponse;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RangeResponse;
import io.fairlead.server.observability.diagnostics.MemberStatus;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.StreamSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements the {@code kvctl bench} command. */
@Command(
        name = "bench",
        description = "Measures the throughput and latency of the cluster. Also prints the network round-trip time"
                + " and the disk sync time for comparison. Clients run concurrently, and each waits for"
                + " a response before it sends its next request. Keys are written under kvctl-bench/"
                + " and deleted afterward.",
        footer = {"  kvctl bench", "  kvctl bench get --clients 100 --total 50000", "  kvctl bench mixed --size 1024"})
public final class BenchCommand implements Runnable {
    private static final double NANOS_PER_MILLI = 1e6;
    private static final int KEYS = 10_000;
    private static final int WARM_UP_REQUESTS = 200;

    private final CommandContext session;

    /** The request mixes that the benchmark can run. */
    enum Load {
        /** Only writes. */
        put,
        /** Only linearizable reads. */
        get,
        /** One write for every nine reads. */
        mixed
    }

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "LOAD",
            defaultValue = "put",
            description = "The workload: put (writes), get (linearizable reads) or mixed (1 write per 9 reads)."
                    + " Default: put.")
    Load load = Load.put;

    @Option(
            names = "--clients",
            paramLabel = "N",
            defaultValue = "32",
            description = "Number of concurrent clients. Default: 32.")
    int clients = 32;

    @Option(
            names = "--total",
            paramLabel = "N",
            defaultValue = "10000",
            description = "Total number of requests. Default: 10000.")
    int total = 10_000;

    @Option(
            names = "--size",
            paramLabel = "BYTES",
            defaultValue = "256",
            description = "Size of each value in bytes. Default: 256.")
    int size = 256;

    public BenchCommand(CommandContext session) {
        this.session = session;
    }

    @Override
    public void run() {
        if (clients < 1 || total < 1 || size < 0) {
            throw CommandException.badArguments(
                    "--clients and --total must be at least 1, and --size must not be negative");
        }
        ClusterClient client = session.client();
        Random random = new Random();
        ByteString prefix = ByteString.copyFromUtf8("kvctl-bench/" + Long.toHexString(random.nextLong()) + "/");
        byte[] bytes = new byte[size];
        random.nextBytes(bytes);
        Workload calls = new Workload(client, prefix, ByteString.copyFrom(bytes));
        Thread cleanupHook = new Thread(() -> deletePrefix(client, prefix), "bench-cleanup");
        Runtime.getRuntime().addShutdownHook(cleanupHook);
        long[] nanos;
        double seconds;
        double roundTrip = StatusQueries.queryAll(client).stream()
                .filter(MemberStatus::isReachable)
                .mapToDouble(MemberStatus::millis)
                .min()
                .orElse(0);
        try {
            sendRequests(calls, new long[Math.min(total, WARM_UP_REQUESTS)], false);
            nanos = new long[total];
            long startedAt = System.nanoTime();
            sendRequests(calls, nanos, true);
            seconds = (System.nanoTime() - startedAt) / 1e9;
        } finally {
            deletePrefix(client, prefix);
            boolean unused = Runtime.getRuntime().removeShutdownHook(cleanupHook);
        }
        printResults(nanos, seconds, roundTrip);
    }

    /** Sends the benchmark's requests, cycling through a fixed set of keys under a prefix. */
    private record Workload(ClusterClient client, ByteString prefix, ByteString value) {
        void put(int number) {
            PutRequest request = PutRequest.newBuilder()
                    .setKey(keyForRequest(number))
                    .setValue(value)
                    .build();
            PutResponse unused = client.callAtMostOnce("etcdserverpb.KV/Put", request, PutResponse.parser());
        }

        void get(int number) {
            RangeRequest request =
                    RangeRequest.newBuilder().setKey(keyForRequest(number)).build();
            RangeResponse unused = client.callIdempotent("etcdserverpb.KV/Range", request, RangeResponse.parser());
        }

        private ByteString keyForRequest(int number) {
            return prefix.concat(ByteString.copyFromUtf8(String.valueOf(number % KEYS)));
        }
    }

    /** Sends one request per element of {@code nanos}, and stores its latency there. */
    private void sendRequests(Workload calls, long[] nanos, boolean showsProgress) {
        AtomicInteger next = new AtomicInteger();
        ExecutorService threads = Executors.newFixedThreadPool(clients);
        try (ProgressBar progress = new ProgressBar(session.terminal(), "bench " + load, showsProgress ? total : 0)) {
            List<CompletableFuture<Void>> all = new ArrayList<>();
            for (int i = 0; i < clients; i++) {
                boolean isFirst = i == 0;
                all.add(CompletableFuture.runAsync(
                        () -> {
                            for (int call = next.getAndIncrement();
                                    call < nanos.length;
                                    call = next.getAndIncrement()) {
                                long startedAt = System.nanoTime();
                                boolean writes = load == Load.put || (load == Load.mixed && call % 10 == 0);
                                if (writes) {
                                    calls.put(call);
                                } else {
                                    calls.get(call);
                                }
                                nanos[call] = System.nanoTime() - startedAt;
                                if (isFirst && showsProgress) {
                                    progress.update(call);
                                }
                            }
                        },
                        threads));
            }
            all.forEach(CompletableFuture::join);
        } catch (CompletionException e) {
            throw e.getCause() instanceof CommandException known ? known : e;
        } finally {
            threads.shutdownNow();
        }
    }

    private static void deletePrefix(ClusterClient client, ByteString prefix) {
        DeleteRangeResponse unused = client.callAtMostOnce(
                "etcdserverpb.KV/DeleteRange",
                DeleteRangeRequest.newBuilder()
                        .setKey(prefix)
                        .setRangeEnd(RequestRange.ofPrefix(prefix).end())
                        .build(),
                DeleteRangeResponse.parser());
    }

    private void printResults(long[] nanos, double seconds, double roundTrip) {
        Arrays.sort(nanos);
        Terminal terminal = session.terminal();
        terminal.println(String.format(
                Locale.ROOT,
                "%d requests (%s, %d bytes) from %d clients in %.1f s",
                total,
                load,
                size,
                clients,
                seconds));
        terminal.println(String.format(Locale.ROOT, "  %-22s %,.0f", "requests per second", total / seconds));
        terminal.println(String.format(
                Locale.ROOT,
                "  %-22s %.2f ms; p90: %.2f, p99: %.2f, p99.9: %.2f, max: %.2f",
                "median latency",
                percentileMillis(nanos, 0.5),
                percentileMillis(nanos, 0.9),
                percentileMillis(nanos, 0.99),
                percentileMillis(nanos, 0.999),
                percentileMillis(nanos, 1)));
        terminal.println("Lower bounds for latency:");
        terminal.println(String.format(Locale.ROOT, "  %-22s %.2f ms", "network round trip", roundTrip));
        double sync = medianSyncMillis();
        if (sync > 0) {
            terminal.println(String.format(
                    Locale.ROOT,
                    "  %-22s %.2f ms (median of the members); each write waits for one sync",
                    "log sync to disk",
                    sync));
        }
    }

    private static double percentileMillis(long[] sorted, double part) {
        return sorted[(int) Math.min(sorted.length - 1, Math.floor(sorted.length * part))] / NANOS_PER_MILLI;
    }

    /** Returns the median of the members' most recent disk sync times, or 0 if they report none. */
    private double medianSyncMillis() {
        JsonNode members = new HttpApiClient(session.client().config())
                .getJsonIfSupported("/cluster/v1/hour")
                .map(hour -> hour.path("members"))
                .orElse(MissingNode.getInstance());
        double[] syncs = StreamSupport.stream(members.spliterator(), false)
                .map(member -> member.path("syncMillis"))
                .filter(column -> !column.isEmpty())
                .mapToDouble(column -> column.get(column.size() - 1).asDouble())
                .filter(millis -> millis > 0)
                .sorted()
                .toArray();
        return syncs.length == 0 ? 0 : syncs[syncs.length / 2];
    }
}
