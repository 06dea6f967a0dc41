package io.fairlead.cli.kvctl.zookeeper;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The files of a ZooKeeper server, each list ordered by zxid.
 *
 * @param epoch the highest epoch that the server has recorded; 0 if it is standalone
 */
public record DataFiles(Path directory, List<Path> snapshots, Path logDirectory, List<Path> logs, long epoch) {
    private static final Pattern NAME = Pattern.compile("(?:snapshot|log)\\.([0-9a-f]{1,16})(?:\\.gz|\\.snappy)?");

    /**
     * Locates ZooKeeper's files. {@code source} is a data directory, its {@code version-2} subdirectory, a
     * configuration file or a snapshot.
     */
    public static DataFiles find(Path source, @Nullable Path logDirectory) throws IOException {
        if (Files.isRegularFile(source) && source.toString().matches(".*\\.(cfg|conf|properties)")) {
            return fromConfiguration(source, logDirectory);
        }
        boolean isFile = Files.isRegularFile(source);
        Path directory = isFile ? source.resolveSibling(".") : resolveVersionDirectory(source);
        Path logs = logDirectory == null ? directory : resolveVersionDirectory(logDirectory);
        return new DataFiles(
                directory,
                isFile ? List.of(source) : listSortedByZxid(directory, "snapshot."),
                logs,
                listSortedByZxid(logs, "log."),
                Math.max(readEpoch(directory.resolve("currentEpoch")), readEpoch(directory.resolve("acceptedEpoch"))));
    }

    private static DataFiles fromConfiguration(Path file, @Nullable Path logDirectory) throws IOException {
        Properties settings = new Properties();
        try (InputStream in = Files.newInputStream(file)) {
            settings.load(in);
        } catch (IllegalArgumentException e) {
            throw new IOException(file + ": " + e.getMessage(), e);
        }
        String data = settings.getProperty("dataDir", "").strip();
        if (data.isEmpty()) {
            throw new IOException(file + " does not set dataDir");
        }
        Path logs = Path.of(settings.getProperty("dataLogDir", data).strip());
        return find(resolveVersionDirectory(Path.of(data)), logDirectory == null ? logs : logDirectory);
    }

    private static Path resolveVersionDirectory(Path directory) throws IOException {
        if (!Files.exists(directory)) {
            throw new NoSuchFileException(directory.toString());
        }
        if (!Files.isDirectory(directory)) {
            throw new IOException(directory + " is not a directory");
        }
        Path below = directory.resolve("version-2");
        return Files.isDirectory(below) ? below : directory;
    }

    private static List<Path> listSortedByZxid(Path directory, String prefix) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> String.valueOf(file.getFileName()).startsWith(prefix) && zxidOf(file) >= 0)
                    .sorted(Comparator.comparingLong(DataFiles::zxidOf))
                    .toList();
        }
    }

    private static long readEpoch(Path file) throws IOException {
        try {
            return Files.exists(file) ? Integer.parseInt(Files.readString(file).strip()) : 0;
        } catch (NumberFormatException e) {
            throw new IOException(file + " does not contain an epoch", e);
        }
    }

    /** The zxid in the name of a file; negative if it has none. */
    static long zxidOf(Path file) {
        Matcher name = NAME.matcher(String.valueOf(file.getFileName()));
        return name.matches() ? Long.parseUnsignedLong(name.group(1), 16) : -1;
    }

    static String formatZxid(long zxid) {
        return "0x" + Long.toHexString(zxid);
    }
}
