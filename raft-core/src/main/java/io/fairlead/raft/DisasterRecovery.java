package io.fairlead.raft;

import io.fairlead.raft.runtime.OfflineGroups;
import io.fairlead.raft.spi.Disk;
import io.fairlead.raft.storage.FileStores;
import io.fairlead.raft.storage.MemberFile;
import io.fairlead.raft.storage.NioDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recovers from permanent quorum loss by making one surviving member the only voter of all its groups, in a cluster
 * with a new ID. Use it only as a last resort: entries that the lost majority committed without this member are lost.
 *
 * <pre>{@code
 * try (DisasterRecovery recovery = DisasterRecovery.open(dataDirectory)) {
 *     RecoveryPlan plan = new RecoveryPlan(recovery.survivor(), others, lost, Set.of());
 *     plan.consequences().forEach(System.out::println);
 *     long clusterId = recovery.forceNewCluster(plan); // give it to node and transport from now on
 * }
 * }</pre>
 *
 * <p>The new cluster ID keeps out the members of the old cluster, even if all of them return. They and the survivor
 * reject each other's connections in the transport handshake. To use an old member again, add it as a new member with
 * an empty data directory. After a crash, the directory is either unchanged or recovered. Any remaining steps are
 * completed the next time it is opened.
 *
 * <p><b>Threads:</b> use from one thread. Methods block on disk I/O. The directory stays locked until {@link #close}.
 */
public final class DisasterRecovery implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(DisasterRecovery.class);

    private final Disk disk;
    private final AutoCloseable lock;
    private final MemberFile member;
    private final Survivor survivor;

    private DisasterRecovery(Disk disk, AutoCloseable lock, MemberFile member, Survivor survivor) {
        this.disk = disk;
        this.lock = lock;
        this.member = member;
        this.survivor = survivor;
    }

    /**
     * Locks a data directory and reads its state. Nothing is modified, except that an interrupted recovery is
     * completed.
     *
     * @param dataDirectory a member's data directory, as passed to {@link RaftNode.Builder#dataDirectory}
     * @return an object that holds the directory's lock until it is closed
     * @throws IOException if the directory is in use or is not a data directory, or if an I/O error occurs
     */
    public static DisasterRecovery open(Path dataDirectory) throws IOException {
        if (MemberFile.read(NioDisk.readOnly(dataDirectory)).isEmpty()) {
            // Fail before locking, so that no lock file is created in an unrelated directory.
            throw notADataDirectoryError(dataDirectory.toString());
        }
        return open(new NioDisk(dataDirectory));
    }

    /**
     * Works like {@link #open(Path)}, on any {@link Disk}.
     *
     * @param disk a disk whose root is the data directory
     * @return an object that holds the directory's lock until it is closed
     * @throws IOException if the directory is in use or is not a data directory, or if an I/O error occurs
     */
    public static DisasterRecovery open(Disk disk) throws IOException {
        AutoCloseable lock = disk.lock("LOCK");
        try {
            MemberFile found = MemberFile.read(disk).orElseThrow(() -> notADataDirectoryError("this directory"));
            MemberFile member = OfflineGroups.finishDisasterRecovery(disk, new FileStores(), found);
            return new DisasterRecovery(disk, lock, member, Survivor.read(disk));
        } catch (IOException | RuntimeException e) {
            releaseLock(lock);
            throw e;
        }
    }

    private static IOException notADataDirectoryError(String directory) {
        return new IOException(directory + " is not a member's data directory: it has no file 'member'");
    }

    /**
     * Returns the cluster ID that a disaster recovery assigned to a data directory.
     *
     * @param dataDirectory a member's data directory, which does not have to exist
     * @return the cluster ID, or empty if the directory was never recovered or does not exist
     * @throws IOException if the directory cannot be read
     */
    public static OptionalLong recoveredCluster(Path dataDirectory) throws IOException {
        return MemberFile.read(NioDisk.readOnly(dataDirectory)).stream()
                .filter(member -> member.clusterId() != member.origin().clusterId())
                .mapToLong(MemberFile::clusterId)
                .findFirst();
    }

    /** {@return the state of the directory at the time it was opened} */
    public Survivor survivor() {
        return survivor;
    }

    /**
     * Performs the recovery: makes the survivor the only voter of a new cluster.
     *
     * @param plan a plan for {@link #survivor()} that has no objections
     * @param randomness the source of the new cluster ID; it must never return the same value twice, on any machine
     * @return the new cluster ID, which the node and the transport must use from now on
     * @throws InvalidConfigException if the plan has objections, which the exception lists; nothing was changed
     * @throws IOException if an I/O error occurs; open the directory again to see whether it was recovered
     * @throws IllegalArgumentException if the plan is for another data directory; nothing was changed
     */
    public long forceNewCluster(RecoveryPlan plan, LongSupplier randomness) throws IOException {
        List<String> objections = plan.problems();
        if (!objections.isEmpty()) {
            throw new InvalidConfigException(objections);
        }
        if (!plan.base().equals(survivor)) {
            throw new IllegalArgumentException(
                    "the plan is for another data directory: create a recovery plan for this directory");
        }
        return forceNewCluster(randomness);
    }

    /**
     * Performs the recovery without a plan: removes all other voters and learners, whether or not they still form a
     * majority or have more entries. Prefer {@link #forceNewCluster(RecoveryPlan, LongSupplier)}, which checks that.
     *
     * @param randomness the source of the new cluster ID; it must never return the same value twice, on any machine
     * @return the new cluster ID, which the node and the transport must use from now on
     * @throws InvalidConfigException if the survivor's data is corrupt or it is not a member; nothing was changed
     * @throws IOException if an I/O error occurs; open the directory again to see whether it was recovered
     */
    public long forceNewCluster(LongSupplier randomness) throws IOException {
        List<String> objections = RecoveryPlan.findProblemsWithSurvivor(survivor);
        if (!objections.isEmpty()) {
            throw new InvalidConfigException(objections);
        }
        long clusterId = randomness.getAsLong();
        while (clusterId == 0
                || clusterId == member.clusterId()
                || clusterId == member.origin().clusterId()) {
            clusterId = randomness.getAsLong();
        }
        MemberFile recovered = member.withRecoveryStarted(clusterId, randomness.getAsLong());
        log.warn(
                "disaster recovery: {} becomes the only voter of the new cluster {}",
                member,
                Long.toHexString(clusterId));
        // After this write the directory belongs to the new cluster, even if the process crashes.
        recovered.write(disk);
        OfflineGroups.finishDisasterRecovery(disk, new FileStores(), recovered);
        return clusterId;
    }

    /** Releases the lock on the data directory. */
    @Override
    public void close() {
        releaseLock(lock);
    }

    private static void releaseLock(AutoCloseable lock) {
        try {
            lock.close();
        } catch (Exception e) {
            log.warn("failed to release the lock of the data directory", e);
        }
    }
}
