package io.fairlead.raft.storage;

import io.fairlead.raft.spi.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * The file that identifies the owner of a data directory. Without it, a member that is started on the wrong directory
 * would adopt another member's votes and entries. The file is written on first use and by
 * {@linkplain #withRecoveryStarted disaster recovery}.
 *
 * <p>The body of the {@link AtomicFile} is {@code version u32 | cluster id u64 | member id u64 | incarnation u64 |
 * first cluster id u64 | first incarnation u64 | unfinished u8}, big-endian.
 *
 * @param clusterId the cluster's ID
 * @param memberId the member's ID
 * @param incarnation a random number that changes when the directory is formatted or the cluster is recovered from a
 *     disaster
 * @param origin the IDs that the directory was formatted with, which its logs continue to use
 * @param recoveryPending whether a disaster recovery has yet to be applied to the Raft groups
 * @param fresh whether the call that returned this record formatted the directory
 */
public record MemberFile(
        long clusterId, long memberId, long incarnation, Origin origin, boolean recoveryPending, boolean fresh) {
    private static final String NAME = "member";
    private static final int MAGIC = 0x464C4D42; // "FLMB" in ASCII
    private static final int VERSION = 2;

    /**
     * Format 3 has the same layout as format 2. It locks out older releases, which would skip log commands that they do
     * not know.
     */
    private static final int STRICT_VERSION = 3;

    private static final int BYTES = 45;

    /** The cluster ID and incarnation that the directory was formatted with. */
    public record Origin(long clusterId, long incarnation) {}

    /**
     * Reads the member file, or creates it if the directory is new.
     *
     * @throws IOException if the directory belongs to another cluster or member, the file is corrupt, or the disk fails
     */
    public static MemberFile openOrCreate(Disk disk, long clusterId, long memberId, LongSupplier incarnations)
            throws IOException {
        disk.createDirectories("");
        Optional<MemberFile> present = read(disk);
        if (present.isEmpty()) {
            long incarnation = incarnations.getAsLong();
            Origin origin = new Origin(clusterId, incarnation);
            MemberFile created = new MemberFile(clusterId, memberId, incarnation, origin, false, true);
            created.write(disk);
            return created;
        }
        MemberFile found = present.get();
        if (found.clusterId != clusterId || found.memberId != memberId) {
            throw new IOException("the data directory belongs to " + found + ", not to member "
                    + Long.toHexString(memberId) + " of cluster " + Long.toHexString(clusterId)
                    + ": use another directory, or the settings that it was created with"
                    + found.adviceForClusterIdMismatch(clusterId));
        }
        return found;
    }

    private String adviceForClusterIdMismatch(long expectedClusterId) {
        if (origin.clusterId != clusterId) {
            return ". It was recovered from a disaster: the cluster is " + Long.toHexString(clusterId) + " now";
        }
        return ". If cluster " + Long.toHexString(clusterId) + " was recovered from a disaster as cluster "
                + Long.toHexString(expectedClusterId)
                + ", this member is no longer part of it: move the directory aside, and add"
                + " the member again with an empty one";
    }

    /**
     * Reads the member file, if it exists.
     *
     * @throws IOException if the file is corrupt or has an unsupported format, or the disk fails
     */
    public static Optional<MemberFile> read(Disk disk) throws IOException {
        Optional<ByteBuffer> body;
        try {
            body = atomicMemberFile(disk).read();
        } catch (AtomicFile.CorruptFileException e) {
            throw new IOException(
                    "the file '" + NAME + "' of the data directory is corrupt: restore it from a backup, or"
                            + " remove this member from the cluster and add it again with an empty directory",
                    e);
        }
        if (body.isEmpty()) {
            return Optional.empty();
        }
        ByteBuffer bytes = body.get();
        int version = bytes.remaining() < Integer.BYTES ? 0 : bytes.getInt();
        if ((version != VERSION && version != STRICT_VERSION) || bytes.remaining() != BYTES - Integer.BYTES) {
            throw new IOException("the data directory has format " + version + ", this version reads formats " + VERSION
                    + " and " + STRICT_VERSION + ": start the version that wrote it (another release of Fairlead)");
        }
        return Optional.of(new MemberFile(
                bytes.getLong(),
                bytes.getLong(),
                bytes.getLong(),
                new Origin(bytes.getLong(), bytes.getLong()),
                bytes.get() != 0,
                false));
    }

    /**
     * Returns a copy with the new cluster ID and incarnation of a disaster recovery that has yet to be applied to the
     * Raft groups.
     */
    public MemberFile withRecoveryStarted(long newClusterId, long newIncarnation) {
        return new MemberFile(newClusterId, memberId, newIncarnation, origin, true, false);
    }

    /** Returns a copy that marks the disaster recovery as applied to all Raft groups. */
    public MemberFile withRecoveryFinished() {
        return new MemberFile(clusterId, memberId, incarnation, origin, false, fresh);
    }

    /** Atomically replaces the member file. The change is durable when this method returns. */
    public void write(Disk disk) throws IOException {
        write(disk, !fresh && hasStrictFormat(disk) ? STRICT_VERSION : VERSION);
    }

    /** Permanently upgrades the data directory to format 3. The change is durable when this method returns. */
    public static void upgradeToStrictFormat(Disk disk) throws IOException {
        if (!hasStrictFormat(disk)) {
            read(disk).orElseThrow(() -> new NoSuchFileException(NAME)).write(disk, STRICT_VERSION);
        }
    }

    private static boolean hasStrictFormat(Disk disk) throws IOException {
        return atomicMemberFile(disk)
                .read()
                .filter(body -> body.remaining() == BYTES && body.getInt() == STRICT_VERSION)
                .isPresent();
    }

    private void write(Disk disk, int version) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(BYTES)
                .putInt(version)
                .putLong(clusterId)
                .putLong(memberId)
                .putLong(incarnation)
                .putLong(origin.clusterId)
                .putLong(origin.incarnation)
                .put((byte) (recoveryPending ? 1 : 0));
        atomicMemberFile(disk).write(bytes.flip());
    }

    private static AtomicFile atomicMemberFile(Disk disk) {
        return new AtomicFile(disk, "", NAME, MAGIC);
    }

    @Override
    public String toString() {
        return "member " + Long.toHexString(memberId) + " of cluster " + Long.toHexString(clusterId);
    }
}
