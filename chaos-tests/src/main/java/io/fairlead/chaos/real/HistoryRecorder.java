package io.fairlead.chaos.real;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.fairlead.chaos.check.Operation.Outcome;
import io.fairlead.chaos.check.Verdict;
import io.fairlead.chaos.history.HistoryModel;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Records the requests and responses of a workload's clients in a history file for {@code chaos check}. See
 * docs/testing/histories.md for the format.
 *
 * <p>Thread-safe. All timestamps come from one clock, and lines are written in timestamp order.
 */
public final class HistoryRecorder implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Path file;
    private final BufferedWriter lines;
    private final String workload;
    private final Timeline timeline;
    private final CallStatistics statistics;
    private long processes;

    HistoryRecorder(String workload, Path file, Load load) throws IOException {
        this.workload = workload;
        this.file = file;
        this.lines = Files.newBufferedWriter(file);
        this.timeline = load.timeline();
        this.statistics = load.statistics();
    }

    /** A call that has been invoked and has not completed yet. */
    record PendingCall(long process, long startedAt, CallStatistics.Call counted) {}

    /** Allocates a new logical process ID for the history. */
    synchronized long nextProcessId() {
        return ++processes;
    }

    synchronized PendingCall recordInvocation(long process, Map<String, ?> requestFields, boolean isPaced)
            throws IOException {
        long now = timeline.elapsedNanos();
        writeLine("invoke", process, now, requestFields);
        Object operation = requestFields.get(requestFields.containsKey("op") ? "op" : "f");
        return new PendingCall(process, now, statistics.start(workload, String.valueOf(operation), isPaced, now));
    }

    void recordSuccess(PendingCall call, Map<String, ?> responseFields) throws IOException {
        recordCompletion(call, Outcome.OK, responseFields, null);
    }

    void recordFailure(PendingCall call, Outcome outcome, String cause) throws IOException {
        recordCompletion(call, outcome, Map.of("error", cause), cause);
    }

    private synchronized void recordCompletion(
            PendingCall call, Outcome outcome, Map<String, ?> fields, @Nullable String cause) throws IOException {
        long now = timeline.elapsedNanos();
        String type = switch (outcome) {
            case OK -> "ok";
            case FAILED -> "fail";
            case UNKNOWN -> "info";
        };
        writeLine(type, call.process(), now, fields);
        timeline.recordCall(call.startedAt(), now, outcome);
        statistics.end(call.counted(), cause, now);
    }

    List<OperationCounts> operations() {
        return statistics.operationsOf(workload);
    }

    /** Returns the number of calls that succeeded. */
    long successCount() {
        return operations().stream().mapToLong(OperationCounts::successes).sum();
    }

    /** Returns the number of calls of one operation that succeeded. */
    long successCount(String operation) {
        return operations().stream()
                .filter(counts -> counts.operation().equals(operation))
                .mapToLong(OperationCounts::successes)
                .sum();
    }

    /** Returns the number of calls that failed or timed out. */
    public long failureCount() {
        return operations().stream().mapToLong(OperationCounts::failures).sum();
    }

    private void writeLine(String type, long process, long now, Map<String, ?> fields) throws IOException {
        Map<String, Object> line = new LinkedHashMap<>();
        line.put("type", type);
        line.put("process", process);
        line.put("time", now);
        line.putAll(fields);
        lines.write(JSON.writeValueAsString(line));
        lines.newLine();
    }

    /** Checks the recorded history against a model. */
    public synchronized Verdict checkHistory(HistoryModel model) throws IOException {
        lines.flush();
        try (BufferedReader reader = Files.newBufferedReader(file)) {
            return model.check(reader).verdict();
        }
    }

    @Override
    public synchronized void close() throws IOException {
        lines.close();
    }
}
