package io.fairlead.bench.compare;

import io.fairlead.bench.measure.ProcessUsage;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/** Sends a number of HTTP requests from clients that each wait for their response. */
final class RequestBurst {
    private final IntFunction<BlockingHttp.Request> requests;
    private final int end;
    private final AtomicInteger next;
    private final AtomicInteger failures = new AtomicInteger();
    private final Histogram micros = new ConcurrentHistogram(2);

    private RequestBurst(int from, int to, IntFunction<BlockingHttp.Request> requests) {
        this.requests = requests;
        next = new AtomicInteger(from);
        end = to;
    }

    /**
     * Sends the requests numbered {@code from} (inclusive) to {@code to} (exclusive), and returns the metrics.
     *
     * @param targets the members over which the clients are evenly distributed
     * @param measured the members whose CPU time is counted
     */
    static Map<String, Object> sendAndMeasure(
            List<Member> targets,
            List<Member> measured,
            int clients,
            int from,
            int to,
            IntFunction<BlockingHttp.Request> requests)
            throws IOException, InterruptedException {
        RequestBurst burst = new RequestBurst(from, to, requests);
        long cpuBefore = readTotalCpuMicros(measured);
        long startNanos = System.nanoTime();
        List<Thread> threads = IntStream.range(0, clients)
                .mapToObj(client -> new Thread(() -> burst.sendRemainingRequests(
                        targets.get(client % targets.size()).clientAddress())))
                .toList();
        threads.forEach(Thread::start);
        for (Thread thread : threads) {
            thread.join();
        }
        long nanos = System.nanoTime() - startNanos;
        Map<String, Object> figures = new LinkedHashMap<>();
        figures.put("requests", to - from);
        figures.put("seconds", roundToOneDecimal(nanos / 1e9));
        figures.put("per_second", (to - from) * 1_000_000_000L / nanos);
        figures.put("cpu_us_each", (readTotalCpuMicros(measured) - cpuBefore) / (to - from));
        putPercentiles(burst.micros, figures);
        figures.put("failed", burst.failures.get());
        return figures;
    }

    static void putPercentiles(Histogram micros, Map<String, Object> figures) {
        figures.put("p50_ms", roundToOneDecimal(micros.getValueAtPercentile(50) / 1e3));
        figures.put("p99_ms", roundToOneDecimal(micros.getValueAtPercentile(99) / 1e3));
        figures.put("max_ms", roundToOneDecimal(micros.getMaxValue() / 1e3));
    }

    static double roundToOneDecimal(double value) {
        return Math.round(value * 10) / 10.0;
    }

    static long readTotalCpuMicros(List<Member> members) throws IOException {
        long total = 0;
        for (Member member : members) {
            total += ProcessUsage.readForPid(member.pid()).cpuMicros();
        }
        return total;
    }

    private void sendRemainingRequests(InetSocketAddress server) {
        while (next.get() < end) {
            try (BlockingHttp http = new BlockingHttp(server)) {
                for (int number = next.getAndIncrement(); number < end; number = next.getAndIncrement()) {
                    BlockingHttp.Request request = requests.apply(number);
                    long startNanos = System.nanoTime();
                    int status = http.send(request, part -> {});
                    micros.recordValue((System.nanoTime() - startNanos) / 1000);
                    failures.addAndGet(status < 300 ? 0 : 1);
                }
            } catch (IOException e) {
                failures.incrementAndGet();
                next.incrementAndGet(); // Skip a request, so that the run ends even if the member is down.
            }
        }
    }
}
