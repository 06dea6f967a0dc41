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
final class HistoryFile<I, O> {
    private static final ObjectMapper JSON = new ObjectMapper()
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .enable(DeserializationFeature.FAIL_ON_READING_DUP_TREE_KEY);

    private enum Type {
        INVOKE,
        OK,
        FAIL,
        INFO
    }

    private record Open<I, O>(I input, History.Call<I, O> call) {}

    private final Notation<I, O> notation;
    private final History<I, O> history = new History<>();
    private final Map<Long, Open<I, O>> open = new HashMap<>();
    private long now;

    private HistoryFile(Notation<I, O> notation) {
        this.notation = notation;
    }

    /**
     * Parses all lines of a history file.
     *
     * @throws IllegalArgumentException with the line number and the reason if a line is invalid
     */
    static <I, O> List<Operation<I, O>> read(BufferedReader lines, Notation<I, O> notation) throws IOException {
        HistoryFile<I, O> file = new HistoryFile<>(notation);
        int number = 0;
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            number++;
            if (line.isBlank()) {
                continue;
            }
            try {
                file.add(JSON.readTree(line));
            } catch (JsonProcessingException e) {
                throw new IllegalArgumentException("line " + number + " is not JSON: " + e.getOriginalMessage(), e);
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException("line " + number + ": " + e.getMessage(), e);
            }
        }
        return file.history.operations();
    }

    private void add(JsonNode line) {
        if (!line.isObject()) {
            throw new IllegalArgumentException("not a JSON object");
        }
        Type type = Notation.oneOf(Type.class, line, "type");
        long process = Notation.number(line, "process");
        tick(line);
        if (type == Type.INVOKE) {
            if (open.containsKey(process)) {
                throw new IllegalArgumentException("process " + process + " already has a pending call");
            }
            I input = notation.input(line);
            open.put(process, new Open<>(input, history.invoke(process, input, now)));
            return;
        }
        Open<I, O> ended = open.get(process);
        if (ended == null) {
            throw new IllegalArgumentException("process " + process + " has no pending call");
        }
        switch (type) {
            case OK -> ended.call().ok(notation.output(ended.input(), line), now);
            case FAIL -> ended.call().failed(now);
            default -> ended.call().unknown();
        }
        open.remove(process);
    }

    /** Advances the clock to the line's timestamp, or by one unit if the line has none. */
    private void tick(JsonNode line) {
        long time = line.has("time") ? Notation.number(line, "time") : now + 1;
        if (time < now) {
            throw new IllegalArgumentException("time " + time + " is earlier than the previous line's time " + now);
        }
        now = time;
    }
}
