package io.fairlead.raft;

import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.RepairState;
import io.fairlead.raft.message.Standing;
import io.fairlead.raft.runtime.OfflineGroups;
import io.fairlead.raft.spi.Disk;
import io.fairlead.raft.storage.MemberFile;
import io.fairlead.raft.storage.NioDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * The state of a surviving member's data directory, read while no process uses it. Used for {@link DisasterRecovery}.
 *
 * @param clusterId the cluster ID
 * @param memberId the member ID
 * @param groups the member's groups, ordered by ID
 */
public record Survivor(long clusterId, long memberId, List<GroupState> groups) {
    private static final String TITLE = "fairlead survivor 1";

    /**
     * The state of one group on a member.
     *
     * @param groupId the group ID
     * @param last the last entry of the log, or the last entry that the snapshot includes
     * @param term the latest term that the member has seen
     * @param commitIndex the last index that was known to be committed; later entries may also have been committed
     * @param configuration the member's newest configuration, committed or not
     * @param standing the {@linkplain RepairState#toWire() wire form} of {@link #repairState()}
     * @param corruption a description of corrupt data, or an empty string if all data is readable
     */
    public record GroupState(
            long groupId,
            EntryId last,
            long term,
            long commitIndex,
            Configuration configuration,
            Standing standing,
            String corruption) {
        /**
         * @return the same as the new name
         * @deprecated Use {@link #corruption()}.
         */
        @Deprecated
        public String damage() {
            return corruption;
        }

        /** {@return whether the member may have lost acknowledged entries or votes} */
        public RepairState repairState() {
            return standing.toRepairState();
        }

        /**
         * @return the {@linkplain RepairState#toWire() wire form} of the repair state
         * @deprecated Use {@link #repairState()}.
         */
        @Deprecated
        @Override
        public Standing standing() {
            return standing;
        }

        @Override
        public String toString() {
            return "GroupState[groupId=" + groupId + ", last=" + last + ", term=" + term + ", commitIndex="
                    + commitIndex + ", configuration=" + configuration + ", repairState=" + repairState()
                    + ", corruption=" + corruption + "]";
        }
    }

    /**
     * Creates a survivor with an immutable copy of the list of groups.
     *
     * @param clusterId the cluster ID
     * @param memberId the member ID
     * @param groups the member's groups
     */
    public Survivor {
        groups = List.copyOf(groups);
    }

    /**
     * Reads a data directory without modifying it.
     *
     * @param dataDirectory a member's data directory that no process uses
     * @return the state of the directory
     * @throws IOException if it is not a data directory, or cannot be read
     */
    public static Survivor read(Path dataDirectory) throws IOException {
        return read(NioDisk.readOnly(dataDirectory));
    }

    /**
     * @param dataDirectory as for the new name
     * @return the same as the new name
     * @throws IOException as for the new name
     * @deprecated Use {@link #read(Path)}.
     */
    @Deprecated
    public static Survivor in(Path dataDirectory) throws IOException {
        return read(dataDirectory);
    }

    /**
     * Works like {@link #read(Path)}, on any {@link Disk}.
     *
     * @param disk a disk whose root is the data directory
     * @return the state of the directory
     * @throws IOException if it is not a data directory, or cannot be read
     */
    public static Survivor read(Disk disk) throws IOException {
        MemberFile member = MemberFile.read(disk)
                .orElseThrow(() -> new IOException("not a member's data directory: it has no file 'member'"));
        return new Survivor(member.clusterId(), member.memberId(), OfflineGroups.inspectGroups(disk, GroupState::new));
    }

    /**
     * @param disk as for the new name
     * @return the same as the new name
     * @throws IOException as for the new name
     * @deprecated Use {@link #read(Disk)}.
     */
    @Deprecated
    public static Survivor in(Disk disk) throws IOException {
        return read(disk);
    }

    /**
     * {@return the state of a group, or empty if this member does not have the group}
     *
     * @param groupId the group ID
     */
    public Optional<GroupState> group(long groupId) {
        return groups.stream().filter(group -> group.groupId() == groupId).findFirst();
    }

    /** {@return a text report that can be copied to another machine and {@linkplain #parse parsed} there} */
    public String format() {
        StringBuilder text = new StringBuilder(TITLE + "\n");
        text.append(Long.toHexString(clusterId)).append(' ').append(Long.toHexString(memberId));
        for (GroupState group : groups) {
            text.append('\n')
                    .append(Long.toUnsignedString(group.groupId))
                    .append(' ')
                    .append(group.last.term())
                    .append(' ')
                    .append(group.last.index())
                    .append(' ')
                    .append(group.term)
                    .append(' ')
                    .append(group.commitIndex)
                    .append(' ')
                    .append(group.standing)
                    .append(' ')
                    .append(HexFormat.of().formatHex(group.configuration.encode()))
                    .append(' ')
                    .append(group.corruption.replace('\n', ' '));
        }
        return text + "\n" + Integer.toHexString(crc(text.toString())) + "\n";
    }

    /**
     * Parses a report that {@link #format} produced.
     *
     * @param text the unmodified report; only its line endings may differ
     * @return the state that the report describes
     * @throws IllegalArgumentException if the text is not a report, or was modified
     */
    public static Survivor parse(String text) {
        List<String> lines = text.lines().toList();
        int end = lines.size() - 1;
        if (end < 2
                || !lines.get(0).equals(TITLE)
                || !lines.get(end).equals(Integer.toHexString(crc(String.join("\n", lines.subList(0, end)))))) {
            throw new IllegalArgumentException("invalid survivor report: it is incomplete, modified or not a report;"
                    + " create the report again and copy it unchanged");
        }
        String[] ids = lines.get(1).split(" ", -1);
        List<GroupState> groups = new ArrayList<>();
        for (String line : lines.subList(2, end)) {
            String[] words = line.split(" ", 8);
            groups.add(new GroupState(
                    Long.parseUnsignedLong(words[0]),
                    new EntryId(Long.parseLong(words[1]), Long.parseLong(words[2])),
                    Long.parseLong(words[3]),
                    Long.parseLong(words[4]),
                    Configuration.decode(ByteBuffer.wrap(HexFormat.of().parseHex(words[6]))),
                    Standing.valueOf(words[5]),
                    words[7]));
        }
        return new Survivor(Long.parseUnsignedLong(ids[0], 16), Long.parseUnsignedLong(ids[1], 16), groups);
    }

    private static int crc(String text) {
        CRC32C crc = new CRC32C();
        crc.update(text.getBytes(StandardCharsets.UTF_8));
        return (int) crc.getValue();
    }
}
