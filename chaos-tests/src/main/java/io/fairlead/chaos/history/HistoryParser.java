package io.fairlead.chaos.history;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fairlead.chaos.check.History;
import io.fairlead.chaos.check.Operation;
import java.io.BufferedReader;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Parses a history file, which has one JSON object per line in chronological order. A line of type {@code invoke}
 * begins a call. A line of type {@code ok}, {@code fail} or {@code info} completes the pending call of its process. See
 * docs/testing/histories.md.
 */
final class HistoryParser<I, O> {
    private static final ObjectMapper JSON = new ObjectMapper()
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .enable(DeserializationFeature.FAIL_ON_READING_DUP_TREE_KEY);

    private enum Type {
        INVOKE,
        OK,
        FAIL,
        INFO
    }

    private record PendingCall<I, O>(I input, History.Call<I, O> call) {}

    private final HistoryFormat<I, O> format;
    private final History<I, O> history = new History<>();
    private final Map<Long, PendingCall<I, O>> pending = new HashMap<>();
    private long now;

    private HistoryParser(HistoryFormat<I, O> format) {
        this.format = format;
    }

    /**
     * Parses all lines of a history file.
     *
     * @throws IllegalArgumentException with the line number and the reason if a line is invalid
     */
    static <I, O> List<Operation<I, O>> read(BufferedReader lines, HistoryFormat<I, O> format) throws IOException {
        HistoryParser<I, O> file = new HistoryParser<>(format);
        int number = 0;
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            number++;
            if (line.isBlank()) {
                continue;
            }
            try {
                file.parseLine(JSON.readTree(line));
            } catch (JsonProcessingException e) {
                throw new IllegalArgumentException("line " + number + " is not JSON: " + e.getOriginalMessage(), e);
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException("line " + number + ": " + e.getMessage(), e);
            }
        }
        return file.history.operations();
    }

    private void parseLine(JsonNode line) {
        if (!line.isObject()) {
            throw new IllegalArgumentException("not a JSON object");
        }
        Type type = HistoryFormat.requireEnum(Type.class, line, "type");
        long process = HistoryFormat.requireLong(line, "process");
        advanceClock(line);
        if (type == Type.INVOKE) {
            if (pending.containsKey(process)) {
                throw new IllegalArgumentException("process " + process + " already has a pending call");
            }
            I input = format.parseRequest(line);
            pending.put(process, new PendingCall<>(input, history.invoke(process, input, now)));
            return;
        }
        PendingCall<I, O> ended = pending.get(process);
        if (ended == null) {
            throw new IllegalArgumentException("process " + process + " has no pending call");
        }
        switch (type) {
            case OK -> ended.call().ok(format.parseResponse(ended.input(), line), now);
            case FAIL -> ended.call().failed(now);
            default -> ended.call().unknown();
        }
        pending.remove(process);
    }

    /** Advances the clock to the line's timestamp, or by one unit if the line has none. */
    private void advanceClock(JsonNode line) {
        long time = line.has("time") ? HistoryFormat.requireLong(line, "time") : now + 1;
        if (time < now) {
            throw new IllegalArgumentException("time " + time + " is earlier than the previous line's time " + now);
        }
        now = time;
    }
}
