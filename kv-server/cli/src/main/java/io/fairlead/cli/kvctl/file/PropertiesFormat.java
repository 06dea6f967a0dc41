package io.fairlead.cli.kvctl.file;

import com.google.protobuf.ByteString;
import io.fairlead.server.service.configcenter.ConfigException;
import io.fairlead.server.service.configcenter.ContentType;
import io.fairlead.server.service.configcenter.DocumentDraft;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Properties;
import java.util.TreeSet;

/** Java properties files, written in UTF-8. They can hold only text. */
final class PropertiesFormat implements KeyFileFormat {
    @Override
    public Sink openForWriting(Path target) throws IOException {
        BufferedWriter out = Files.newBufferedWriter(target);
        return new Sink() {
            @Override
            public void put(ByteString key, ByteString value) throws IOException {
                out.write(escape(KeyFileFormat.decodeUtf8(key, "properties"), true));
                out.write('=');
                out.write(escape(KeyFileFormat.decodeUtf8(value, "properties"), false));
                out.write('\n');
            }

            @Override
            public void close() throws IOException {
                out.close();
            }
        };
    }

    private static String escape(String text, boolean isKey) {
        StringBuilder escaped = new StringBuilder(text.length() + 8);
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c < ' ' || c == '\uFEFF') {
                escaped.append(c == '\n' ? "\\n" : c == '\t' ? "\\t" : String.format(Locale.ROOT, "\\u%04x", (int) c));
            } else {
                boolean needsEscape = c == '\\' || (isKey && "=:#! ".indexOf(c) >= 0) || (i == 0 && c == ' ');
                escaped.append(needsEscape ? "\\" : "").append(c);
            }
        }
        return escaped.toString();
    }

    @Override
    public void read(SourceFile source, Sink records) throws IOException {
        Properties properties = new Properties();
        try {
            // Validate with the server's parser first, because the JDK's errors do not include the position.
            properties.load(new StringReader(
                    DocumentDraft.of(ContentType.PROPERTIES, source.readText()).content()));
        } catch (ConfigException e) {
            throw source.toIoException(e);
        }
        for (String key : new TreeSet<>(properties.stringPropertyNames())) {
            records.put(ByteString.copyFromUtf8(key), ByteString.copyFromUtf8(properties.getProperty(key)));
        }
    }
}
