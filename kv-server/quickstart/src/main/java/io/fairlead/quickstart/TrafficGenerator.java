package io.fairlead.quickstart;

import io.fairlead.cli.kvctl.client.CallException;
import io.fairlead.cli.kvctl.client.HttpApiClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Makes one service call another continuously, and counts the responses per instance. Calls are never retried.
 *
 * <p><b>Threads:</b> any.
 */
final class TrafficGenerator {
    private static final long PAUSE_NANOS = 10_000_000;

    private final HttpApiClient members;
    private final String caller;
    private final String callee;
    private final ServiceCaller calls = new ServiceCaller();
    private final Map<String, Integer> responses = new TreeMap<>();
    private final List<String> failures = new ArrayList<>();
    private final Thread thread;
    private long slowestNanos;
    private volatile boolean isStopped;

    TrafficGenerator(HttpApiClient members, String caller, String callee) {
        this.members = members;
        this.caller = caller;
        this.callee = callee;
        this.thread = new Thread(this::run, caller + "-calls-" + callee);
        thread.setDaemon(true);
    }

    /** Starts making calls on a background thread. */
    void start() {
        thread.start();
    }

    /** Makes one call without recording it, and returns the ID of the instance that responded. */
    String callServiceOnce() throws IOException {
        return calls.get(RestRegistryClient.resolve(members, caller).resolve("/" + callee));
    }

    private void run() {
        while (!isStopped) {
            long begin = System.nanoTime();
            try {
                recordSuccess(callServiceOnce(), System.nanoTime() - begin);
            } catch (IOException | CallException e) {
                recordFailure(e.toString());
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    private synchronized void recordSuccess(String instance, long nanos) {
        responses.merge(instance, 1, Integer::sum);
        slowestNanos = Math.max(slowestNanos, nanos);
    }

    private synchronized void recordFailure(String reason) {
        failures.add(reason);
    }

    /** Returns the number of calls that an instance has served. */
    synchronized int responseCount(String instance) {
        return responses.getOrDefault(instance, 0);
    }

    /** Returns the error messages of the failed calls. */
    synchronized List<String> failures() {
        return List.copyOf(failures);
    }

    /** Summarizes the calls, the failures and the responses per instance. */
    @Override
    public synchronized String toString() {
        return "%s called %s %d times, %d failed, the slowest took %d ms; responses: %s"
                .formatted(
                        caller,
                        callee,
                        responses.values().stream().mapToInt(Integer::intValue).sum() + failures.size(),
                        failures.size(),
                        TimeUnit.NANOSECONDS.toMillis(slowestNanos),
                        responses);
    }

    /** Stops making calls, and waits for the in-flight call. */
    void stop() {
        isStopped = true;
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
