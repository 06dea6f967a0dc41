package io.fairlead.server.limits;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.server.common.Json;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/** Parses JSON that a client has sent. A tree can be 50 times as large as its text, so its size is limited first. */
public final class RequestJson {
    private RequestJson() {}

    /** Returns the tree, which is a missing node for empty input. Throws {@link LimitExceededException} past a limit. */
    public static JsonNode parse(byte[] json) throws IOException {
        check(json);
        // For bytes, Jackson detects the encoding and allocates a decoder with 8 KiB of buffers.
        boolean isShortUtf8Object = json.length > 1 && json.length < 8192 && json[0] == '{' && json[1] != 0;
        return isShortUtf8Object
                ? Json.TREES.readTree(new String(json, StandardCharsets.UTF_8))
                : Json.TREES.readTree(json);
    }

    /** Checks only the limits, for a caller that binds the text to a class. Its parser reports syntax errors. */
    public static void check(byte[] json) {
        if (json.length <= MemoryLimits.JSON_TOKENS.max()
                && countOpeningBrackets(json) <= MemoryLimits.JSON_DEPTH.max()) {
            return;
        }
        try (JsonParser parser = Json.MAPPER.createParser(json)) {
            long tokens = 0;
            for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
                MemoryLimits.JSON_TOKENS.check(++tokens);
                if (token.isStructStart()) {
                    MemoryLimits.JSON_DEPTH.check(parser.getParsingContext().getNestingDepth());
                }
            }
        } catch (JsonProcessingException | CharConversionException e) {
            // The caller's parser fails at the same place.
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static int countOpeningBrackets(byte[] json) {
        int count = 0;
        for (byte character : json) {
            count += character == '{' || character == '[' ? 1 : 0;
        }
        return count;
    }
}
