package io.fairlead.store;

import io.fairlead.kv.KvStateMachine;
import io.fairlead.kv.maintenance.DurableFiles;
import io.fairlead.raft.ClusterSeed;
import io.fairlead.raft.message.Member;
import io.fairlead.raft.spi.StateMachine;
import io.fairlead.raft.storage.MemberFile;
import io.fairlead.raft.storage.NioDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The locked directory of a member. Its data is prepared in {@code new}, which becomes {@code data} in one atomic step.
 * An ID that is still in {@code new} has therefore never voted or acknowledged an entry.
 *
 * <p><b>Threads:</b> one at a time; methods block.
 */
final class StoreDirectory implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StoreDirectory.class);
    private static final String LOCK = "fairlead-store.lock";
    private static final String NEW_ID = "id";
    private static final String JOINING = "joining";
    private static final String CREATED_ALONE = "created-alone";

    private final SecureRandom random = new SecureRandom();
    private final StoreSettings settings;
    private final Path staging;
    private final Path data;
    private final AutoCloseable lock;
    private final DiskSpace disk;

    StoreDirectory(StoreSettings settings) throws IOException {
        this.settings = settings;
        Path root = settings.directory();
        staging = root.resolve("new");
        data = root.resolve("data");
        if (Files.exists(root) && !Files.isDirectory(root)) {
            throw new IOException(root + " is not a directory");
        }
        DurableFiles.createDirectories(root);
        if (!Files.exists(root.resolve(LOCK)) && !Files.exists(data.resolve("member"))) {
            for (String name : List.of("new", "data", "member", "raft")) {
                if (Files.exists(root.resolve(name))) {
                    throw new IOException(root + " contains '" + name
                            + "', which no FairleadStore has created: choose an empty directory");
                }
            }
        }
        disk = new DiskSpace(root);
        lock = new NioDisk(root).lock(LOCK);
    }

    DiskSpace disk() {
        return disk;
    }

    Path data() {
        return data;
    }

    boolean hasMember() {
        return Files.exists(data);
    }

    long memberId() throws IOException {
        MemberFile member = MemberFile.read(new NioDisk(data))
                .orElseThrow(
                        () -> new IOException(
                                data
                                        + " has lost the file 'member': move the directory aside, so that the peers or a backup can replace it"));
        if (member.clusterId() != settings.clusterId()) {
            throw new IOException(settings.directory() + " was created with a clusterName other than '"
                    + settings.clusterName() + "': use that name, or another directory");
        }
        return member.memberId();
    }

    /**
     * Returns a random ID. It survives a restart, because peers may have created the store with it. It changes with the
     * backup, so that no store is created from two different ones.
     */
    long newId(long backupDigest) throws IOException {
        Path file = staging.resolve(NEW_ID);
        if (!Files.exists(file)) {
            DurableFiles.createDirectories(staging);
            DurableFiles.write(file, Long.toString(random.nextLong()));
        }
        return Math.max(1, (Long.parseLong(Files.readString(file)) ^ backupDigest) >>> 1);
    }

    /** Creates one of the first members of a store, which is empty or has the contents of the backup. */
    void createOriginal(long id, List<Member> members) throws IOException {
        clearStaging();
        Path source = staging.resolve("source");
        Path backup = settings.backup();
        if (backup != null) {
            Backups.restore(backup, source);
        }
        KvStateMachine machine = KvStateMachine.open(source, StoreSettings.kvOptions());
        try (StateMachine.Snapshot snapshot = machine.snapshot()) {
            new ClusterSeed(settings.clusterId(), settings.clusterId(), members, StoreSettings.GROUP)
                    .initialize(staging, id, random.nextLong(), snapshot);
        } finally {
            machine.closeWithoutFlush();
        }
        DurableFiles.deleteTree(source);
        if (backup == null && members.size() == 1) {
            DurableFiles.write(staging.resolve(CREATED_ALONE), "");
        }
        DurableFiles.move(staging, data);
    }

    /** Creates a member that does not vote until it has received the data from a leader. */
    void createEmpty(long id, boolean joins) throws IOException {
        clearStaging();
        MemberFile.openOrCreate(new NioDisk(staging), settings.clusterId(), id, random::nextLong);
        if (joins) {
            DurableFiles.write(staging.resolve(JOINING), "");
        }
        DurableFiles.move(staging, data);
    }

    private void clearStaging() throws IOException {
        try (Stream<Path> files = Files.list(staging)) {
            for (Path file : files.filter(each -> !each.endsWith(NEW_ID)).toList()) {
                DurableFiles.deleteTree(file);
            }
        }
    }

    /** Returns whether this member has created an empty store without asking any peer. */
    boolean wasCreatedAlone() {
        return Files.exists(data.resolve(CREATED_ALONE));
    }

    boolean isJoining() {
        return Files.exists(data.resolve(JOINING));
    }

    void markJoined() {
        try {
            DurableFiles.delete(data.resolve(JOINING));
        } catch (IOException e) {
            LOG.warn("cannot record the join; the next start checks it again: directory={}", data, e);
        }
    }

    @Override
    public void close() {
        try {
            lock.close();
        } catch (Exception e) {
            LOG.warn("cannot release the lock of the directory: directory={}", settings.directory(), e);
        }
    }
}
