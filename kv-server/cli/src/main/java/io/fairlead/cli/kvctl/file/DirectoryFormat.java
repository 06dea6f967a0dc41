package io.fairlead.cli.kvctl.file;

import com.google.protobuf.ByteString;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * A directory tree with a file for each key and a subdirectory for each slash in a key. In names, {@code %} and two
 * hexadecimal digits encode a byte that not every file system accepts. A file name ends in a single {@code %} if a
 * directory of the same name exists.
 */
public final class DirectoryFormat implements KeyFileFormat {
    private static final String PLAIN = "-_.,+=@~";

    @Override
    public Sink openForWriting(Path target) throws IOException {
        Files.createDirectories(target);
        return (key, value) -> {
            List<String> names = encodePath(key);
            Path directory = target;
            for (String name : names.subList(0, names.size() - 1)) {
                directory = directory.resolve(name);
                if (Files.isRegularFile(directory)) {
                    Files.move(directory, directory.resolveSibling(name + "%"));
                }
                Files.createDirectories(directory);
            }
            String last = names.get(names.size() - 1);
            boolean isTaken = last.isEmpty() || Files.isDirectory(directory.resolve(last));
            Files.write(directory.resolve(isTaken ? last + "%" : last), value.toByteArray());
        };
    }

    /** Converts a key to path components. Only the last may be empty, because file systems drop empty components. */
    private static List<String> encodePath(ByteString key) {
        List<String> names = new ArrayList<>();
        StringBuilder name = new StringBuilder();
        for (int i = 0; i < key.size(); i++) {
            int b = key.byteAt(i) & 0xFF;
            if (b == '/' && name.length() > 0) {
                names.add(name.toString());
                name.setLength(0);
            } else if (isSafeFileNameByte(b) && (b != '.' || name.length() > 0)) {
                name.append((char) b);
            } else {
                name.append(String.format(Locale.ROOT, "%%%02X", b));
            }
        }
        names.add(name.toString());
        return names;
    }

    private static boolean isSafeFileNameByte(int b) {
        return b < 0x80 && (Character.isLetterOrDigit(b) || PLAIN.indexOf(b) >= 0);
    }

    @Override
    public void read(SourceFile source, Sink records) throws IOException {
        try (Stream<Path> files = Files.walk(source.path())) {
            for (Path file : (Iterable<Path>) files.filter(Files::isRegularFile).sorted()::iterator) {
                records.put(decodePath(source.path().relativize(file)), ByteString.copyFrom(Files.readAllBytes(file)));
            }
        }
    }

    private static ByteString decodePath(Path names) throws IOException {
        ByteArrayOutputStream key = new ByteArrayOutputStream();
        for (Path name : names) {
            if (key.size() > 0) {
                key.write('/');
            }
            byte[] text = name.toString().getBytes(StandardCharsets.UTF_8);
            for (int i = 0; i < text.length; i++) {
                if (text[i] != '%') {
                    key.write(text[i]);
                } else if (i + 2 < text.length) {
                    key.write(parseHex(names, new String(text, i + 1, 2, StandardCharsets.UTF_8)));
                    i += 2;
                } else if (i + 1 < text.length) {
                    throw new IOException(names
                            + " is not a valid file name for a key: % must be followed by two hexadecimal digits");
                }
            }
        }
        return ByteString.copyFrom(key.toByteArray());
    }

    private static int parseHex(Path names, String digits) throws IOException {
        try {
            return Integer.parseInt(digits, 16);
        } catch (NumberFormatException e) {
            throw new IOException(
                    names + " is not a valid file name for a key: % must be followed by two hexadecimal digits", e);
        }
    }
}
