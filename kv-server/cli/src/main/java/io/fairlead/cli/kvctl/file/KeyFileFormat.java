package io.fairlead.cli.kvctl.file;

import com.google.protobuf.ByteString;
import io.fairlead.cli.kvctl.output.Escapes;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;

/** A format that stores keys and values in a file or directory. Reading returns exactly the bytes that were written. */
public interface KeyFileFormat {
    /** Creates the target, and returns a sink that writes keys to it. */
    Sink openForWriting(Path target) throws IOException;

    /** Reads all keys and values from the source, and passes them to the sink. */
    void read(SourceFile source, Sink records) throws IOException;

    /** Receives keys and values one at a time. */
    interface Sink extends Closeable {
        void put(ByteString key, ByteString value) throws IOException;

        @Override
        default void close() throws IOException {}
    }

    /**
     * Returns the format for a path's extension, ignoring case. A path without a known extension is treated as a
     * directory.
     */
    static KeyFileFormat forPath(Path path) {
        String name = Files.isDirectory(path)
                ? ""
                : String.valueOf(path.getFileName()).toLowerCase(Locale.ROOT);
        if (name.endsWith(".properties")) {
            return new PropertiesFormat();
        }
        if (name.endsWith(".yaml") || name.endsWith(".yml")) {
            return new YamlFormat();
        }
        return name.endsWith(".jsonl") || name.endsWith(".json") ? new JsonLinesFormat() : new DirectoryFormat();
    }

    /** Decodes bytes as UTF-8, and throws if they are not valid UTF-8. */
    static String decodeUtf8(ByteString bytes, String form) throws IOException {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(bytes.asReadOnlyByteBuffer())
                    .toString();
        } catch (CharacterCodingException e) {
            throw new IOException(
                    "'" + Escapes.singleLine(bytes) + "' is not valid UTF-8, and " + form
                            + " files can hold only text: use .jsonl",
                    e);
        }
    }
}
