package io.fairlead.server.adapter.etcd.gateway;

import io.fairlead.server.limits.MemoryLimits;
import io.fairlead.server.transport.TransportLimits;
import io.vertx.core.buffer.Buffer;
import java.io.ByteArrayOutputStream;
import java.util.function.Consumer;

/**
 * Splits a client's input into JSON objects, regardless of packet boundaries. Tracks only brackets and strings; the
 * parser validates the rest.
 *
 * <p><b>Threads:</b> one at a time.
 */
final class JsonObjectSplitter {
    /** Thrown if the input is not a JSON object, or is too large or too deeply nested. */
    static final class InvalidInputException extends Exception {
        private static final long serialVersionUID = 1L;

        private final boolean isTooLarge;

        private InvalidInputException(String message, boolean isTooLarge) {
            super(message, null, false, false);
            this.isTooLarge = isTooLarge;
        }

        boolean isTooLarge() {
            return isTooLarge;
        }
    }

    private final int maxBytes;
    private ByteArrayOutputStream object = new ByteArrayOutputStream(128);
    private int depth;
    private int tokens;
    private boolean inString;
    private boolean escaped;

    /** Creates a splitter for objects of at most {@code maxBytes}. */
    JsonObjectSplitter(int maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** Consumes a chunk and emits each object that ends in it, including those that precede invalid input. */
    void add(Buffer received, Consumer<byte[]> onObject) throws InvalidInputException {
        byte[] bytes = received.getBytes();
        int start = 0;
        for (int i = 0; i < bytes.length; i++) {
            if (depth == 0 && isWhitespace(bytes[i])) {
                start = i + 1;
            } else if (endsObject(bytes[i])) {
                append(bytes, start, i + 1);
                onObject.accept(object.toByteArray());
                clear();
                start = i + 1;
            }
        }
        append(bytes, start, bytes.length);
    }

    /** Drops the current object, and the buffer that has grown for it. */
    void clear() {
        object = new ByteArrayOutputStream(128);
        tokens = 0;
    }

    /** Returns how much of the current object has arrived. */
    int partialBytes() {
        return object.size();
    }

    /** Returns whether an object has started but not ended. */
    boolean hasPartialObject() {
        return depth > 0;
    }

    private void append(byte[] bytes, int start, int end) throws InvalidInputException {
        if (object.size() + end - start > maxBytes) {
            throw new InvalidInputException(tooLarge((long) object.size() + end - start, maxBytes), true);
        }
        object.write(bytes, start, end - start);
    }

    /** Counts an object that is too large, and returns etcd's message for it. */
    static String tooLarge(long bytes, int maxBytes) {
        TransportLimits.REQUEST.count();
        return "grpc: received message larger than max (" + bytes + " vs. " + maxBytes + ")";
    }

    private static boolean isWhitespace(byte character) {
        return character == ' ' || character == '\n' || character == '\r' || character == '\t';
    }

    /** Consumes a character and returns whether it ends the outermost object. */
    private boolean endsObject(byte character) throws InvalidInputException {
        // Also in strings, because the lenient parser may see a string end elsewhere. Base64 has none of these.
        if (character == ',' || character == ';' || character == '{' || character == '[') {
            MemoryLimits.JSON_TOKENS.check(++tokens);
        }
        if (inString) {
            if (escaped) {
                escaped = false;
            } else if (character == '\\') {
                escaped = true;
            } else if (character == '"') {
                inString = false;
            }
            return false;
        }
        switch (character) {
            case '{', '[' -> depth++;
            case '}', ']' -> depth--;
            case '"' -> inString = true;
            default -> {}
        }
        if (MemoryLimits.JSON_DEPTH.isExceededBy(depth)) {
            throw new InvalidInputException(
                    "the request is nested too deeply: the limit is " + MemoryLimits.JSON_DEPTH.max() + " levels",
                    false);
        }
        if (depth < 0 || (depth == 0 && character != '}' && character != ']')) {
            throw new InvalidInputException("the request is not a JSON object", false);
        }
        return depth == 0;
    }
}
