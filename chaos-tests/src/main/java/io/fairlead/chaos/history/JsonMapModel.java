package io.fairlead.chaos.history;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.fairlead.chaos.check.Access;
import io.fairlead.chaos.check.Model;
import org.jspecify.annotations.Nullable;

/** A map whose values are JSON; a key that was never written, or was deleted, holds null. */
final class JsonMapModel
        implements Model<JsonNode, JsonMapModel.Input, JsonNode>, HistoryFormat<JsonMapModel.Input, JsonNode> {
    /** The operations of the map model. */
    enum Function {
        /** Returns the key's value. */
        READ,
        /** Sets the key's value. */
        WRITE,
        /** Sets the value if it equals {@code expected}, and returns whether it did. */
        CAS,
        /** Appends a string to the current value. */
        APPEND,
        /** Deletes the key, so that its value is null. */
        DELETE
    }

    /** A request to the map. Arguments that the operation does not use are JSON null. */
    record Input(Function function, JsonNode key, JsonNode value, JsonNode expected) {
        @Override
        public String toString() {
            String keyArgument =
                    key.isNull() ? "" : key + (function == Function.READ || function == Function.DELETE ? "" : ", ");
            return switch (function) {
                case READ -> "read(" + keyArgument + ")";
                case DELETE -> "delete(" + keyArgument + ")";
                case WRITE -> "write(" + keyArgument + value + ")";
                case APPEND -> "append(" + keyArgument + value + ")";
                case CAS -> "cas(" + keyArgument + expected + " => " + value + ")";
            };
        }
    }

    private final boolean appendable;

    /**
     * Creates the model.
     *
     * @param appendable whether append and delete are allowed in addition to the register operations
     */
    JsonMapModel(boolean appendable) {
        this.appendable = appendable;
    }

    @Override
    public Input parseRequest(JsonNode line) {
        Function function = HistoryFormat.requireEnum(Function.class, line, "f");
        if (!appendable && (function == Function.APPEND || function == Function.DELETE)) {
            throw new IllegalArgumentException(
                    "the model \"register\" does not support " + line.get("f") + "; the model \"map\" does");
        }
        JsonNode none = NullNode.getInstance();
        JsonNode key = line.has("key") ? line.get("key") : none;
        return switch (function) {
            case READ, DELETE -> new Input(function, key, none, none);
            case WRITE -> new Input(function, key, HistoryFormat.requireField(line, "value"), none);
            case CAS ->
                new Input(
                        function,
                        key,
                        HistoryFormat.requireField(line, "value"),
                        HistoryFormat.requireField(line, "expected"));
            case APPEND -> new Input(function, key, requireText(HistoryFormat.requireField(line, "value")), none);
        };
    }

    private static JsonNode requireText(JsonNode value) {
        if (!value.isTextual()) {
            throw new IllegalArgumentException("only text can be appended, not " + value);
        }
        return value;
    }

    @Override
    public JsonNode parseResponse(Input input, JsonNode line) {
        return switch (input.function()) {
            case READ -> HistoryFormat.requireField(line, "value");
            case CAS -> BooleanNode.valueOf(HistoryFormat.requireBoolean(line, "done"));
            default -> BooleanNode.TRUE;
        };
    }

    @Override
    public JsonNode initial() {
        return NullNode.getInstance();
    }

    @Override
    public @Nullable JsonNode step(JsonNode state, Input input, @Nullable JsonNode output) {
        return switch (input.function()) {
            case READ -> output == null || output.equals(state) ? state : null;
            case WRITE -> input.value();
            case DELETE -> NullNode.getInstance();
            case APPEND ->
                state.isNull()
                        ? input.value()
                        : TextNode.valueOf(state.asText() + input.value().asText());
            case CAS -> {
                boolean matches = state.equals(input.expected());
                if (output != null && output.booleanValue() != matches) {
                    yield null;
                }
                yield matches ? input.value() : state;
            }
        };
    }

    @Override
    public Object partition(Input input) {
        return input.key();
    }

    @Override
    public boolean isReadOnly(Input input, JsonNode output) {
        return isRead(input) || (input.function() == Function.CAS && !output.booleanValue());
    }

    @Override
    public boolean isRead(Input input) {
        return input.function() == Function.READ;
    }

    @Override
    public @Nullable Access<JsonNode> access(Input input, @Nullable JsonNode output) {
        return switch (input.function()) {
            case READ -> output == null ? null : Access.read(output);
            case WRITE -> Access.write(input.value());
            case DELETE -> Access.write(NullNode.getInstance());
            case CAS ->
                output != null && !output.booleanValue()
                        ? Access.miss(input.expected())
                        : Access.swap(input.expected(), input.value());
            case APPEND -> null;
        };
    }
}
