package io.fairlead.cli.kvctl.file;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.fairlead.server.common.Json;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * JSON Lines, with one object per line: {@code {"key":"a","value":"b"}}. Data that is not valid UTF-8 is written in
 * Base64 as {@code key64} or {@code value64}.
 */
final class JsonLinesFormat implements KeyFileFormat {
    private static final ObjectReader LINE = Json.MAPPER.reader().with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

    @Override
    public Sink openForWriting(Path target) throws IOException {
        BufferedWriter out = Files.newBufferedWriter(target);
        return new Sink() {
            @Override
            public void put(ByteString key, ByteString value) throws IOException {
                ObjectNode line = Json.MAPPER.createObjectNode();
                putField(line, "key", key);
                putField(line, "value", value);
                out.write(Json.MAPPER.writeValueAsString(line));
                out.write('\n');
            }

            @Override
            public void close() throws IOException {
                out.close();
            }
        };
    }

    private static void putField(ObjectNode line, String name, ByteString bytes) {
        if (bytes.isValidUtf8()) {
            line.put(name, bytes.toStringUtf8());
        } else {
            line.put(name + "64", bytes.toByteArray());
        }
    }

    @Override
    public void read(SourceFile source, Sink records) throws IOException {
        try (BufferedReader in = source.open()) {
            int number = 0;
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                number++;
                if (line.isBlank()) {
                    continue;
                }
                try {
                    JsonNode record = LINE.readTree(line);
                    records.put(readField(record, "key"), readField(record, "value"));
                } catch (JsonProcessingException | IllegalArgumentException e) {
                    throw new IOException(
                            source.path() + ", line " + number
                                    + ": expected {\"key\":\"...\",\"value\":\"...\"}, one object per line, with strings in quotes",
                            e);
                }
            }
        }
    }

    private static ByteString readField(JsonNode record, String name) throws IOException {
        if (record.path(name).isTextual()) {
            return ByteString.copyFromUtf8(record.path(name).asText());
        }
        if (record.path(name + "64").isTextual()) {
            return ByteString.copyFrom(record.path(name + "64").binaryValue());
        }
        throw new IllegalArgumentException(name);
    }
}
