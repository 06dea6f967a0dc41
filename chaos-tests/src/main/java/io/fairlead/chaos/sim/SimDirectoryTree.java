package io.fairlead.chaos.sim;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The directory entries of a simulated disk, both current and durable. A change becomes durable when its directory is
 * synced. A crash keeps a random prefix of the unsynced changes.
 *
 * <p><b>Threads:</b> one.
 */
final class SimDirectoryTree {
    private final TreeMap<String, SimFile> names = new TreeMap<>();
    private final TreeMap<String, SimFile> durableNames = new TreeMap<>();
    private final TreeSet<String> directories = new TreeSet<>();
    private final List<Change> pending = new ArrayList<>();

    /**
     * A change of a directory entry. {@code file} is null for a deletion, and {@code former} is the old path of a
     * rename.
     */
    private record Change(
            String directory,
            String name,
            @Nullable SimFile file,
            @Nullable String former) {}

    static String directoryOf(String path) {
        int slash = path.lastIndexOf('/');
        return slash < 0 ? "" : path.substring(0, slash);
    }

    private static String nameOf(String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }

    /** Returns the current files by path. */
    SortedMap<String, SimFile> files() {
        return Collections.unmodifiableSortedMap(names);
    }

    @Nullable SimFile file(String path) {
        return names.get(path);
    }

    boolean isDirectory(String path) {
        return path.isEmpty() || directories.contains(path);
    }

    List<String> list(String directory) {
        TreeSet<String> found = new TreeSet<>();
        for (String path : names.keySet()) {
            if (directoryOf(path).equals(directory)) {
                found.add(nameOf(path));
            }
        }
        for (String path : directories) {
            if (directoryOf(path).equals(directory)) {
                found.add(nameOf(path));
            }
        }
        return List.copyOf(found);
    }

    void create(String path, SimFile file) {
        recordChange(new Change(directoryOf(path), path, file, null));
    }

    void rename(String from, String to, SimFile file) {
        recordChange(new Change(directoryOf(to), to, file, from));
    }

    /**
     * Deletes a file or directory. Deleting a directory is durable immediately, because no code depends on when it is.
     */
    void delete(String path) {
        if (names.containsKey(path)) {
            recordChange(new Change(directoryOf(path), path, null, null));
        } else {
            directories.remove(path);
        }
    }

    void createDirectories(String directory) {
        String path = directory;
        while (!path.isEmpty()) {
            directories.add(path);
            path = directoryOf(path);
        }
    }

    private void recordChange(Change change) {
        applyChange(change, names);
        pending.add(change);
    }

    private static void applyChange(Change change, Map<String, SimFile> target) {
        if (change.former() != null) {
            target.remove(change.former());
        }
        if (change.file() == null) {
            target.remove(change.name());
        } else {
            target.put(change.name(), change.file());
        }
    }

    void sync(String directory) {
        List<Change> later = new ArrayList<>();
        for (Change change : pending) {
            if (change.directory().equals(directory)) {
                applyChange(change, durableNames);
            } else {
                later.add(change);
            }
        }
        pending.clear();
        pending.addAll(later);
    }

    /**
     * Simulates a power loss, which keeps the durable directory entries and a random prefix of the unsynced changes.
     */
    void crash(Randomness random) {
        int kept = (int) random.below(pending.size() + 1L);
        pending.subList(0, kept).forEach(change -> applyChange(change, durableNames));
        pending.clear();
        names.clear();
        names.putAll(durableNames);
    }

    /** Removes a file permanently, to simulate data loss. */
    void loseFile(String path) {
        names.remove(path);
        durableNames.remove(path);
    }

    void wipe() {
        names.clear();
        durableNames.clear();
        directories.clear();
        pending.clear();
    }
}
