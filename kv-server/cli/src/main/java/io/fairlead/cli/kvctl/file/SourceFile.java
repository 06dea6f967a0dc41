package io.fairlead.cli.kvctl.file;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fairlead.server.service.configcenter.ConfigException;
import io.fairlead.server.service.configcenter.DecodedText;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;

/**
 * A file or directory to import. Text is decoded as the server decodes a document.
 *
 * @param path its location
 * @param charset the charset that the user named; empty to detect it
 * @param validates false to accept what only the syntax check refuses
 * @param notes receives warnings, and the charset of a file that is not UTF-8, so that the user can notice a wrong detection
 */
public record SourceFile(Path path, String charset, boolean validates, Consumer<String> notes) {
    /** Opens the text, without its byte order mark. */
    BufferedReader open() throws IOException {
        if (charset.isEmpty() && Files.isRegularFile(path) && isUtf8()) {
            // Stream the file, because it may be larger than the heap. Pipes are excluded, because the UTF-8 check
            // would consume them.
            BufferedReader in = Files.newBufferedReader(path);
            do {
                in.mark(1);
            } while (in.read() == '\uFEFF');
            in.reset();
            return in;
        }
        try {
            DecodedText decoded = DecodedText.read(Files.readAllBytes(path), charset);
            if (charset.isEmpty() && !decoded.charset().equals(UTF_8)) {
                notes.accept("Reading " + path + " as " + decoded.charset() + ". If that is wrong, use --charset.");
            }
            return new BufferedReader(new StringReader(decoded.text()));
        } catch (ConfigException e) {
            throw toIoException(e);
        }
    }

    /** Returns the whole text. */
    public String readText() throws IOException {
        try (Reader in = open()) {
            StringWriter text = new StringWriter();
            in.transferTo(text);
            return text.toString();
        }
    }

    IOException toIoException(RuntimeException cause) {
        return new IOException(path + ": " + cause.getMessage(), cause);
    }

    /**
     * Returns whether the file is plain UTF-8. Zero bytes indicate UTF-16, and Control-Z is an old end-of-file marker;
     * both need the full decoder.
     */
    private boolean isUtf8() throws IOException {
        try (Reader in = Files.newBufferedReader(path)) {
            char[] buffer = new char[8192];
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                for (int i = 0; i < count; i++) {
                    if (buffer[i] == 0 || buffer[i] == 0x1A) {
                        return false;
                    }
                }
            }
            return true;
        } catch (CharacterCodingException e) {
            return false;
        }
    }
}
