package io.fairlead.chaos.sim;

import java.nio.file.DirectoryNotEmptyException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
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

    /** Deletes a file or an empty directory. The directory returns if a crash brings back one of its files. */
    void delete(String path) throws DirectoryNotEmptyException {
        if (names.containsKey(path)) {
            recordChange(new Change(directoryOf(path), path, null, null));
        } else if (directories.contains(path)) {
            if (!list(path).isEmpty()) {
                throw new DirectoryNotEmptyException(path);
            }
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

    /**
     * Makes the changes of a directory durable. A rename is atomic, so a sync of either directory persists it, together
     * with the earlier changes of both names.
     */
    void sync(String directory) {
        Set<String> renamed = new HashSet<>();
        Deque<Change> synced = new ArrayDeque<>();
        for (int i = pending.size() - 1; i >= 0; i--) {
            Change change = pending.get(i);
            String former = change.former();
            if (change.directory().equals(directory)
                    || renamed.contains(change.name())
                    || (former != null && (directoryOf(former).equals(directory) || renamed.contains(former)))) {
                synced.addFirst(pending.remove(i));
                if (former != null) {
                    renamed.add(former);
                    renamed.add(change.name());
                }
            }
        }
        synced.forEach(change -> applyChange(change, durableNames));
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
        names.keySet().forEach(path -> createDirectories(directoryOf(path)));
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
