package io.fairlead.raft.runtime;

import io.fairlead.raft.InvalidConfigException;
import io.fairlead.raft.core.RestoredState.ConfigurationAt;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.spi.Disk;
import io.fairlead.raft.spi.DiskFile;
import io.fairlead.raft.spi.Stores;
import io.fairlead.raft.storage.AtomicFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lists and deletes the groups in a data directory. A deletion starts by creating a marker file, and from then on the
 * group counts as deleted. Otherwise a crash could leave a part of its log, which would look intact although it lacks
 * votes or acknowledged entries.
 *
 * <p><b>Threads:</b> any, with one call at a time for each group.
 */
final class StoredGroups {
    private static final Logger log = LoggerFactory.getLogger(StoredGroups.class);
    static final String ROOT = "raft";

    /** The prefix of the marker of an unfinished deletion. */
    private static final String DELETING = "deleting-";

    /** The prefix of the marker of a deleted group whose other members may still count on this one. */
    private static final String ABANDONED = "abandoned-";

    private final Disk disk;
    private final Stores stores;
    private final long memberId;

    StoredGroups(Disk disk, Stores stores, long memberId) {
        this.disk = disk;
        this.stores = stores;
        this.memberId = memberId;
    }

    /** Returns the IDs of the stored groups, in unsigned order. */
    static List<Long> list(Disk disk) throws IOException {
        List<Long> found = new ArrayList<>();
        if (isStored(disk, 0)) {
            found.add(0L);
        }
        for (String name : disk.list(ROOT)) {
            long groupId = parseId(name, "").orElse(0);
            if (groupId != 0 && isStored(disk, groupId)) {
                found.add(groupId);
            }
        }
        found.sort(Long::compareUnsigned);
        return List.copyOf(found);
    }

    private static boolean isStored(Disk disk, long groupId) throws IOException {
        String directory = OfflineGroups.directoryOf(groupId);
        return !disk.exists(markerPath(DELETING, groupId))
                && (disk.exists(directory + "/configuration")
                        || !disk.list(directory + "/snapshot").isEmpty()
                        || disk.list(directory + "/log").stream().anyMatch(name -> name.endsWith(".log")));
    }

    private static OptionalLong parseId(String name, String prefix) {
        try {
            return name.matches(prefix + "(0|[1-9][0-9]*)")
                    ? OptionalLong.of(Long.parseUnsignedLong(name.substring(prefix.length())))
                    : OptionalLong.empty();
        } catch (NumberFormatException e) {
            return OptionalLong.empty();
        }
    }

    private static String markerPath(String prefix, long groupId) {
        return ROOT + "/" + prefix + Long.toUnsignedString(groupId);
    }

    /** Deletes a group that is not open, and returns whether it was stored. */
    boolean delete(long groupId) throws IOException {
        boolean stored = isStored(disk, groupId);
        if (stored) {
            if (isMemberOfChangedGroup(groupId)) {
                createMarker(ABANDONED, groupId);
                disk.syncDirectory(ROOT);
            } else {
                disk.delete(markerPath(ABANDONED, groupId));
            }
            createMarker(DELETING, groupId);
        }
        finishDeletion(groupId);
        return stored;
    }

    /** Returns whether this member shares the group with others, and may have started it alone. */
    private boolean isMemberOfChangedGroup(long groupId) throws IOException {
        try {
            Configuration newest = NewestConfigurationStore.open(disk, OfflineGroups.directoryOf(groupId))
                    .pickNewer(new ConfigurationAt(EntryId.ZERO, Configuration.empty()))
                    .configuration();
            if (newest.members().isEmpty()) {
                // The member has learned nothing since an earlier deletion, so the result of that one still holds.
                return disk.exists(markerPath(ABANDONED, groupId));
            }
            return newest.contains(memberId) && newest.members().size() > 1;
        } catch (AtomicFile.CorruptFileException e) {
            return true;
        }
    }

    private void createMarker(String prefix, long groupId) throws IOException {
        try (DiskFile marker = disk.open(markerPath(prefix, groupId), true)) {
            marker.sync();
        }
    }

    private void deleteMarker(String prefix, long groupId) throws IOException {
        disk.delete(markerPath(prefix, groupId));
        disk.syncDirectory(ROOT);
    }

    /**
     * Removes what remains of a deleted group before it is opened. A member with an empty disk normally checks with the
     * other voters whether the group exists. A sole voter cannot, and would start a second history of the same group.
     */
    void prepareToOpen(long groupId, Configuration initial) throws IOException {
        finishDeletion(groupId);
        if (isStored(disk, groupId)) {
            return;
        }
        if (disk.exists(markerPath(ABANDONED, groupId)) && initial.voters().size() == 1 && initial.isVoter(memberId)) {
            throw new InvalidConfigException(List.of("group " + groupId + " cannot be created with member "
                    + memberId + " as its only voter, because it had other members when it was deleted here: open"
                    + " it with an empty membership to rejoin them, or use a new group ID"));
        }
        if (disk.exists(ROOT)) {
            // The removal of a marker may not be durable yet. If a power loss restored it, the new group would be lost.
            disk.syncDirectory(ROOT);
        }
    }

    /** Finishes the deletions that a crash has interrupted. A failure does not affect the other groups. */
    void finishDeletions() throws IOException {
        for (String name : disk.list(ROOT)) {
            OptionalLong groupId = parseId(name, DELETING);
            try {
                if (groupId.isPresent()) {
                    finishDeletion(groupId.getAsLong());
                }
            } catch (IOException | UnsupportedOperationException e) {
                log.warn("failed to finish deleting a group: group={} member={}", groupId.getAsLong(), memberId, e);
            }
        }
    }

    private void finishDeletion(long groupId) throws IOException {
        if (!disk.exists(markerPath(DELETING, groupId))) {
            return;
        }
        disk.syncDirectory(ROOT); // The marker must be durable before any data is deleted.
        String directory = OfflineGroups.directoryOf(groupId);
        try {
            stores.delete(disk, directory + "/log", directory + "/snapshot");
        } catch (UnsupportedOperationException e) {
            deleteMarker(DELETING, groupId);
            throw e;
        }
        if (groupId != 0) {
            deleteTree(directory);
        } else {
            for (String name : disk.list(ROOT)) {
                // The directory of group 0 also contains the other groups and the markers.
                if (!name.matches("(" + DELETING + "|" + ABANDONED + ")?[0-9]+")) {
                    deleteTree(ROOT + "/" + name);
                }
            }
        }
        disk.syncDirectory(ROOT);
        deleteMarker(DELETING, groupId);
        log.info("Raft group deleted: group={} member={}", groupId, memberId);
    }

    private void deleteTree(String path) throws IOException {
        if (disk.isDirectory(path)) {
            for (String name : disk.list(path)) {
                deleteTree(path + "/" + name);
            }
            disk.syncDirectory(path);
        }
        disk.delete(path);
    }
}
