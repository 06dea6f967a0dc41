package io.fairlead.bench.compare;

import io.fairlead.bench.measure.JvmMemory;
import io.fairlead.bench.measure.MetricsScraper;
import io.fairlead.bench.measure.ProcessUsage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

/**
 * Runs a large fleet's registration, outage, deployment and restart on one cluster, and reports a row for each step.
 */
final class FleetRun {
    private static final int CLIENTS = 100;
    private static final int OUTAGE_CLIENTS = 1_000;
    private static final int OUTAGE_INSTANCES = 100_000;
    private static final int HEARTBEAT_INSTANCES = 10_000;
    private static final int SECTIONS = 10;

    private final Fleet fleet;
    private final int instances;
    private final Cluster cluster;
    private final List<Member> voters;
    private final BiConsumer<String, Map<String, Object>> rows;

    FleetRun(Fleet fleet, int instances, Cluster cluster, BiConsumer<String, Map<String, Object>> rows) {
        this.fleet = fleet;
        this.instances = instances;
        this.cluster = cluster;
        this.rows = rows;
        voters = cluster.members();
    }

    private void measureBurst(
            String name,
            List<Member> targets,
            int clients,
            int from,
            int to,
            IntFunction<BlockingHttp.Request> requests)
            throws IOException, InterruptedException {
        long changes = MetricsScraper.fetchLeaderChangeCount(voters.get(0).clientAddress());
        Map<String, Object> figures = RequestBurst.sendAndMeasure(targets, voters, clients, from, to, requests);
        figures.put(
                "leader_changes",
                MetricsScraper.fetchLeaderChangeCount(voters.get(0).clientAddress()) - changes);
        rows.accept(name, figures);
    }

    private Member findFollower() throws IOException, InterruptedException {
        return voters.get((voters.indexOf(cluster.awaitLeader()) + 1) % voters.size());
    }

    void measureRegistration() throws IOException, InterruptedException {
        for (Member voter : voters) {
            voter.retryRequestUntilSuccess(fleet.buildServiceLookupRequest(0));
        }
        for (long section = 0; section < SECTIONS; section++) {
            int to = (int) (instances * (section + 1) / SECTIONS);
            measureBurst(
                    "register up to " + to,
                    voters,
                    CLIENTS,
                    (int) (instances * section / SECTIONS),
                    to,
                    number -> fleet.buildRegisterRequest(number, 0));
        }
        Histogram pauses = new Histogram(2);
        for (Member voter : voters) {
            Arrays.stream(JvmMemory.parseGcPauseMicros(Files.readString(voter.gcLogFile())))
                    .forEach(pauses::recordValue);
        }
        Map<String, Object> figures = new LinkedHashMap<>(Map.of("count", pauses.getTotalCount()));
        RequestBurst.putPercentiles(pauses, figures);
        rows.accept("garbage collection pauses", figures);
    }

    void measureHeartbeats() throws IOException, InterruptedException {
        int count = Math.min(instances, HEARTBEAT_INSTANCES);
        measureBurst(
                "heartbeat, warm-up",
                voters,
                CLIENTS,
                0,
                10 * count,
                number -> fleet.buildHeartbeatRequest(number % count));
        measureBurst(
                "heartbeat", voters, CLIENTS, 0, 10 * count, number -> fleet.buildHeartbeatRequest(number % count));
    }

    void measureDeregisterAndReregister() throws IOException, InterruptedException {
        int count = Math.min(instances, OUTAGE_INSTANCES);
        measureBurst("deregister", voters, CLIENTS, 0, count, fleet::buildDeregisterRequest);
        measureBurst(
                "register again, " + OUTAGE_CLIENTS + " clients",
                voters,
                OUTAGE_CLIENTS,
                0,
                count,
                number -> fleet.buildRegisterRequest(number, 0));
    }

    void measureRollingDeployment() throws IOException, InterruptedException {
        rows.accept("rolling deployment", new RollingDeployment(voters).run());
    }

    void measureFullEurekaFetch() throws IOException, InterruptedException {
        String headers = "Accept: application/json\r\nAccept-Encoding: gzip\r\n";
        measureBurst(
                "full Eureka fetch",
                List.of(findFollower()),
                1,
                0,
                1,
                any -> new BlockingHttp.Request("GET", "/eureka/apps", "", headers));
    }

    /** Measures a follower's live heap, which requires a GC pause, then kills and restarts the follower. */
    void measureFollowerSizeAndRestart() throws IOException, InterruptedException {
        Member follower = findFollower();
        long heapBytes = JvmMemory.measureLiveHeapBytes(follower.pid());
        Map<String, Object> size = new LinkedHashMap<>();
        size.put("live_heap_mib", heapBytes >> 20);
        size.put("heap_bytes_each", heapBytes / instances);
        size.put("peak_resident_mib", ProcessUsage.readForPid(follower.pid()).peakResidentBytes() >> 20);
        try (Stream<Path> files = Files.walk(follower.logFile().resolveSibling("data"))) {
            size.put("disk_mib", files.mapToLong(file -> file.toFile().length()).sum() >> 20);
        }
        rows.accept("size of a member", size);
        follower.kill();
        follower.restart();
        measureRegistryStartup("restart after SIGKILL", follower);
    }

    /**
     * Reports two startup times: until the member serves a single instance, and until it has loaded the registry and
     * serves lists.
     */
    private void measureRegistryStartup(String name, Member started) throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        started.retryRequestUntilSuccess(fleet.buildGetInstanceRequest(instances - 1));
        reportStartupCost(name + ", first lookup", started, startNanos);
        started.retryRequestUntilSuccess(new BlockingHttp.Request("GET", "/registry/v1/services?q=none", ""));
        reportStartupCost(name + ", registry loaded", started, startNanos);
    }

    private void reportStartupCost(String name, Member started, long startNanos) throws IOException {
        ProcessUsage usage = ProcessUsage.readForPid(started.pid());
        Map<String, Object> figures = new LinkedHashMap<>();
        figures.put("seconds", RequestBurst.roundToOneDecimal((System.nanoTime() - startNanos) / 1e9));
        figures.put("cpu_seconds", RequestBurst.roundToOneDecimal(usage.cpuMicros() / 1e6));
        figures.put("resident_mib", usage.residentBytes() >> 20);
        rows.accept(name, figures);
    }

    /** Adds learners and measures requests to them. The reported CPU time covers only the voters. */
    void addLearnersAndMeasure(EtcdCompatibleProduct product, Path directory, int count)
            throws IOException, InterruptedException {
        int requests = Math.min(instances, 20_000);
        IntFunction<BlockingHttp.Request> lookups =
                number -> fleet.buildServiceLookupRequest(number % 100 * (instances / 100));
        measureBurst("lookup at voters", voters, CLIENTS, 0, requests, lookups);
        measureBurst(
                "register, no readers", voters, CLIENTS, 0, requests, number -> fleet.buildRegisterRequest(number, 1));
        List<Member> readers = new ArrayList<>();
        try {
            for (int number = voters.size(); readers.size() < count; number++) {
                Member reader = product.addLearner(cluster.awaitLeader(), directory.resolve("m" + number), number);
                readers.add(reader);
                measureRegistryStartup("new member", reader);
            }
            measureBurst("lookup at readers", readers, CLIENTS, 0, requests, lookups);
            measureBurst("heartbeat at readers", readers, CLIENTS, 0, requests, fleet::buildHeartbeatRequest);
            measureBurst(
                    "register, with readers",
                    voters,
                    CLIENTS,
                    0,
                    requests,
                    number -> fleet.buildRegisterRequest(number, 2));
        } finally {
            readers.forEach(Member::kill);
        }
    }
}
