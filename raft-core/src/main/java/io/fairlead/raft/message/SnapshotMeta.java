package io.fairlead.raft.message;

import java.util.List;

/**
 * The metadata of a snapshot (Raft paper, §7).
 *
 * @param id identifies the content: snapshots with the same ID have the same bytes on every member
 * @param lastIncluded the last entry that the snapshot replaces
 * @param configuration the configuration that was in effect at {@code lastIncluded}
 * @param configurationIndex the index of that configuration's entry, or 0 for the initial configuration
 * @param sizeBytes the size of the snapshot
 * @param crc32c the checksum of the whole snapshot
 * @param terms the newest terms up to {@code lastIncluded}; empty if they are unknown
 */
public record SnapshotMeta(
        long id,
        EntryId lastIncluded,
        Configuration configuration,
        long configurationIndex,
        long sizeBytes,
        int crc32c,
        List<TermStart> terms) {
    /**
     * Creates metadata without terms.
     *
     * @param id identifies the content
     * @param lastIncluded the last entry that the snapshot replaces
     * @param configuration the configuration that was in effect at {@code lastIncluded}
     * @param configurationIndex the index of that configuration's entry, or 0 for the initial configuration
     * @param sizeBytes the size of the snapshot
     * @param crc32c the checksum of the whole snapshot
     */
    public SnapshotMeta(
            long id,
            EntryId lastIncluded,
            Configuration configuration,
            long configurationIndex,
            long sizeBytes,
            int crc32c) {
        this(id, lastIncluded, configuration, configurationIndex, sizeBytes, crc32c, List.of());
    }
}
