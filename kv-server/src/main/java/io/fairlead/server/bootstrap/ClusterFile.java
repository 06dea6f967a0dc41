package io.fairlead.server.bootstrap;

import io.fairlead.kv.maintenance.DurableFiles;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The file {@code cluster} in the data directory, which holds what a member needs before a leader is elected: the
 * cluster token that the directory was created with, and the names of the members. It lets members find each other
 * after all their addresses have changed. The format is text: the token, then one line per member with its id and name.
 * The file is replaced atomically, so a power loss cannot leave it incomplete.
 *
 * <p><b>Threads:</b> any.
 */
public final class ClusterFile {
    public static final String NAME = "cluster";

    private final Path file;
    private final Map<Long, String> names = new TreeMap<>(Long::compareUnsigned);
    private @Nullable String token;

    private ClusterFile(Path dataDirectory) {
        this.file = dataDirectory.resolve(NAME);
    }

    /** Reads the file; empty if there is none yet. */
    public static ClusterFile read(Path dataDirectory) throws IOException {
        ClusterFile cluster = new ClusterFile(dataDirectory);
        try {
            List<String> lines = Files.readAllLines(cluster.file);
            cluster.token = lines.get(0);
            for (String line : lines.subList(1, lines.size())) {
                int space = line.indexOf(' ');
                cluster.names.put(Long.parseUnsignedLong(line.substring(0, space), 16), line.substring(space + 1));
            }
        } catch (NoSuchFileException e) {
            return cluster;
        } catch (CharacterCodingException | IndexOutOfBoundsException | NumberFormatException e) {
            throw new IOException(
                    cluster.file + " is corrupt: delete it, and the member recreates it at the next start", e);
        }
        return cluster;
    }

    /** Returns whether the directory was created with this token; empty if no token is stored. */
    synchronized Optional<Boolean> hasToken(String other) {
        return Optional.ofNullable(token).map(oneLine(other)::equals);
    }

    private static String oneLine(String text) {
        return text.replaceAll("\\R", " ");
    }

    /** Returns whether this name is stored for the member. */
    synchronized boolean hasName(long member, String name) {
        return oneLine(name).equals(names.get(member));
    }

    /** Returns the stored name of a member; empty if there is none. */
    synchronized String nameOf(long member) {
        return names.getOrDefault(member, "");
    }

    /** Returns whether the name of another member than {@code self} is stored. */
    synchronized boolean hasPeerNames(long self) {
        return names.keySet().stream().anyMatch(member -> member != self);
    }

    public synchronized void forEachName(BiConsumer<Long, String> action) {
        names.forEach(action);
    }

    /** Stores the token, unless one is already stored. */
    synchronized void saveTokenIfAbsent(String used) throws IOException {
        if (token == null) {
            token = oneLine(used);
            write();
        }
    }

    synchronized void saveName(long member, String name) throws IOException {
        String line = oneLine(name);
        if (!line.isEmpty() && !line.equals(names.put(member, line)) && token != null) {
            write();
        }
    }

    private void write() throws IOException {
        StringBuilder text = new StringBuilder().append(token).append('\n');
        names.forEach((member, name) ->
                text.append(Long.toHexString(member)).append(' ').append(name).append('\n'));
        DurableFiles.write(file, text.toString());
    }
}
