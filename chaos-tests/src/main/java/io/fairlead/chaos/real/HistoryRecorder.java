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
import java.util.Map;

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
    private final Timeline timeline;
    private long processes;
    private long successes;
    private long failures;
    private String lastFailure = "";

    HistoryRecorder(Path file, Timeline timeline) throws IOException {
        this.file = file;
        this.lines = Files.newBufferedWriter(file);
        this.timeline = timeline;
    }

    /** A call that has been invoked and has not completed yet. */
    record PendingCall(long process, long startedAt) {}

    /** Allocates a new logical process ID for the history. */
    synchronized long nextProcessId() {
        return ++processes;
    }

    synchronized PendingCall recordInvocation(long process, Map<String, ?> requestFields) throws IOException {
        long now = timeline.elapsedNanos();
        writeLine("invoke", process, now, requestFields);
        return new PendingCall(process, now);
    }

    synchronized void recordCompletion(PendingCall call, Outcome outcome, Map<String, ?> responseFields)
            throws IOException {
        long now = timeline.elapsedNanos();
        String type = switch (outcome) {
            case OK -> "ok";
            case FAILED -> "fail";
            case UNKNOWN -> "info";
        };
        writeLine(type, call.process(), now, responseFields);
        timeline.recordCall(call.startedAt(), now, outcome);
        successes += outcome == Outcome.OK ? 1 : 0;
    }

    synchronized void recordFailure(Throwable cause) {
        failures++;
        lastFailure = cause.toString();
    }

    /** The number of calls that succeeded. */
    synchronized long successCount() {
        return successes;
    }

    /** The number of calls that failed or timed out. */
    public synchronized long failureCount() {
        return failures;
    }

    /** The cause of the last failed call; empty if there was none. */
    public synchronized String lastFailure() {
        return lastFailure;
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
