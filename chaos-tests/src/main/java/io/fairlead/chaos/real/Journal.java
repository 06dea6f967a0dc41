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
public final class Journal implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Path file;
    private final BufferedWriter lines;
    private final Timeline timeline;
    private long processes;
    private long successes;
    private long failures;
    private String lastFailure = "";

    Journal(Path file, Timeline timeline) throws IOException {
        this.file = file;
        this.lines = Files.newBufferedWriter(file);
        this.timeline = timeline;
    }

    /** A call that has been invoked and has not completed yet. */
    record Open(long process, long began) {}

    /** Allocates a new logical process ID for the history. */
    synchronized long newProcess() {
        return ++processes;
    }

    synchronized Open invoke(long process, Map<String, ?> asked) throws IOException {
        long now = timeline.now();
        write("invoke", process, now, asked);
        return new Open(process, now);
    }

    synchronized void end(Open call, Outcome outcome, Map<String, ?> seen) throws IOException {
        long now = timeline.now();
        String type = switch (outcome) {
            case OK -> "ok";
            case FAILED -> "fail";
            case UNKNOWN -> "info";
        };
        write(type, call.process(), now, seen);
        timeline.add(call.began(), now, outcome);
        successes += outcome == Outcome.OK ? 1 : 0;
    }

    synchronized void noteFailure(Throwable cause) {
        failures++;
        lastFailure = cause.toString();
    }

    /** The number of calls that succeeded. */
    synchronized long successes() {
        return successes;
    }

    /** The number of calls that failed or timed out. */
    public synchronized long failures() {
        return failures;
    }

    /** The cause of the last failed call; empty if there was none. */
    public synchronized String lastFailure() {
        return lastFailure;
    }

    private void write(String type, long process, long now, Map<String, ?> further) throws IOException {
        Map<String, Object> line = new LinkedHashMap<>();
        line.put("type", type);
        line.put("process", process);
        line.put("time", now);
        line.putAll(further);
        lines.write(JSON.writeValueAsString(line));
        lines.newLine();
    }

    /** Checks the recorded history against a model. */
    public synchronized Verdict judge(HistoryModel model) throws IOException {
        lines.flush();
        try (BufferedReader reader = Files.newBufferedReader(file)) {
            return model.judge(reader).verdict();
        }
    }

    @Override
    public synchronized void close() throws IOException {
        lines.close();
    }
}
