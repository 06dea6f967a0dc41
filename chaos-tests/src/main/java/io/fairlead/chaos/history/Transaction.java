package io.fairlead.chaos.history;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A transaction that appends values to lists and reads lists.
 *
 * @param steps the operations, in execution order
 */
record Transaction(List<Step> steps) {
    /** The kinds of operation in a transaction. */
    enum Kind {
        /** Puts a value at the end of a list; no value is appended to a list twice. */
        APPEND,
        /** Reads a whole list. */
        READ
    }

    /**
     * One operation of a transaction.
     *
     * @param values the single value of an {@link Kind#APPEND}, or the result of a {@link Kind#READ}, which is empty
     *     while unknown
     */
    record Step(Kind kind, JsonNode key, List<JsonNode> values) {
        @Override
        public String toString() {
            return kind == Kind.READ ? "read(" + key + ")=" + values : "append(" + key + ", " + values.get(0) + ")";
        }
    }

    @Override
    public String toString() {
        return steps.stream().map(Step::toString).collect(Collectors.joining(" "));
    }

    /** Parses transactions in Elle's list-append format, such as {@code [["append","x",1],["r","x",[1]]]}. */
    static final class ListAppendFormat implements HistoryFormat<Transaction, Transaction> {
        @Override
        public Transaction parseRequest(JsonNode line) {
            return parse(HistoryFormat.requireField(line, "value"), false);
        }

        @Override
        public Transaction parseResponse(Transaction input, JsonNode line) {
            Transaction output = parse(HistoryFormat.requireField(line, "value"), true);
            boolean same = output.steps().size() == input.steps().size();
            for (int i = 0; same && i < output.steps().size(); i++) {
                Step requested = input.steps().get(i);
                Step done = output.steps().get(i);
                same = requested.kind() == done.kind()
                        && requested.key().equals(done.key())
                        && (requested.kind() == Kind.READ || requested.values().equals(done.values()));
            }
            if (!same) {
                throw new IllegalArgumentException("the response does not match the request: " + input);
            }
            return output;
        }

        private static Transaction parse(JsonNode steps, boolean isResponse) {
            List<Step> parsed = new ArrayList<>();
            for (JsonNode step : steps) {
                if (!step.isArray() || step.size() != 3) {
                    throw new IllegalArgumentException("a step must be [function, key, value], not " + step);
                }
                parsed.add(parseStep(step, isResponse));
            }
            if (parsed.isEmpty()) {
                throw new IllegalArgumentException("\"value\" is not a list of steps: " + steps);
            }
            return new Transaction(parsed);
        }

        private static Step parseStep(JsonNode step, boolean isResponse) {
            JsonNode value = step.get(2);
            String function = step.get(0).asText();
            if (function.equals("append")) {
                return new Step(Kind.APPEND, step.get(1), List.of(value));
            }
            if (!function.equals("r")) {
                throw new IllegalArgumentException("a step must be \"append\" or \"r\", not " + step.get(0));
            }
            if (isResponse && !value.isArray() && !value.isNull()) {
                throw new IllegalArgumentException("the result of a read is not a list: " + step);
            }
            List<JsonNode> read = new ArrayList<>();
            if (isResponse) {
                value.forEach(read::add);
            }
            return new Step(Kind.READ, step.get(1), read);
        }
    }
}
