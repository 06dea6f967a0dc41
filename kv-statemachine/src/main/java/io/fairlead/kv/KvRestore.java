package io.fairlead.kv;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.fairlead.kv.apply.AuthExecutor;
import io.fairlead.kv.apply.StoreWriter;
import io.fairlead.kv.backup.ChangeVisitor;
import io.fairlead.kv.backup.EtcdBuckets;
import io.fairlead.kv.bolt.BoltFile;
import io.fairlead.kv.bolt.CorruptFileException;
import io.fairlead.kv.internal.Internal;
import io.fairlead.kv.internal.StoredLease;
import io.fairlead.kv.mvcc.View;
import io.fairlead.kv.proto.AlarmMember;
import io.fairlead.kv.proto.AuthState;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.Role;
import io.fairlead.kv.proto.User;
import io.fairlead.kv.rocks.Directories;
import io.fairlead.kv.rocks.KvDatabase;
import io.fairlead.kv.table.LeaseTable;
import io.fairlead.kv.wal.EtcdLogEntry;
import io.fairlead.kv.wire.MalformedMessageException;
import io.fairlead.kv.wire.ProtoReader;
import io.fairlead.raft.spi.Command;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongConsumer;

/**
 * Restores a store from a backup that {@link KvBackup} has written, or that {@code etcdctl snapshot save} has taken
 * from etcd. Revisions, key versions and the readable history are preserved.
 *
 * <p>Equal arguments give equal stores. The members of the old cluster, their alarms, its history ID and the key that signed its login
 * tokens are not restored. The store has the level {@link FeatureLevel#SUPPORTED}, because older backups do not say
 * which level their data needs.
 *
 * <p><b>Threads:</b> one. <b>Memory:</b> a few MiB, plus the IDs of the leases.
 */
public final class KvRestore {
    private static final int MAX_BATCH_BYTES = 8 << 20;

    /** The TTL of a lease that ended after the restored revision. A client that is still running can renew it. */
    private static final long ENDED_LEASE_SECONDS = 60;

    private final RestoreSource source;
    private final StoreWriter store;
    private final Terms terms;
    private final LongConsumer progress;
    private final long lastRevision;
    private final Set<Long> attachedLeases = new HashSet<>();

    private long changes;

    /** Whether the source has changes after the requested revision. */
    private boolean hasLaterChanges;

    private KvRestore(RestoreSource source, StoreWriter store, Terms terms, LongConsumer progress) {
        this.source = source;
        this.store = store;
        this.terms = terms;
        this.progress = progress;
        lastRevision = terms.revision == 0 ? Long.MAX_VALUE : terms.revision;
    }

    /**
     * The range of revisions in a backup.
     *
     * @param oldest the oldest revision that can be restored
     * @param newest the revision at which the backup was taken. For a data directory, this is the revision of its
     *     database; its write-ahead log may contain later ones
     */
    public record Content(long oldest, long newest) {}

    /**
     * The options of a restore.
     *
     * @param revision the last revision to restore; 0 for all
     * @param skipped the number of revisions to skip after that one (the revision bump). Skipped revisions cannot be
     *     read or watched from. Use at least the number that the old cluster may have created since, so that clients
     *     that have seen one of them must resynchronize and no revision is used twice
     * @param needsDigest whether the file must end with a SHA-256 checksum; a snapshot does, a copied database does not
     * @param skipsToClock whether the first command of the new cluster also advances the revision to the current time
     *     in microseconds; see {@link RestoredRevisions}. Without this, two restores of the same backup use the same
     *     revisions
     */
    public record Terms(long revision, long skipped, boolean needsDigest, boolean skipsToClock) {
        /** Restores everything and skips no revisions. Use it for a source that contains every write. */
        public static final Terms EXACT = new Terms(0, 0, true);

        /** Creates options that skip exactly {@code skipped} revisions. */
        public Terms(long revision, long skipped, boolean needsDigest) {
            this(revision, skipped, needsDigest, false);
        }
    }

    /**
     * Verifies the integrity of a backup and returns its range of revisions.
     *
     * @param backup a backup file, or the data directory of a stopped etcd member
     * @throws IOException if the backup is corrupt or cannot be read; the message describes the problem
     */
    public static Content verify(Path backup) throws IOException {
        return verify(backup, true);
    }

    private static Content verify(Path backup, boolean needsDigest) throws IOException {
        try (RestoreSource source = RestoreSource.open(backup, needsDigest)) {
            return new Content(Math.max(1, source.compactedRevision()), source.newestRevision());
        }
    }

    /**
     * Verifies a backup file, and passes the changes of its keys to a visitor, the oldest first.
     *
     * @return the range of revisions in the backup
     * @throws IOException if the backup is corrupt or cannot be read
     */
    @Internal
    public static Content readChanges(Path file, boolean needsDigest, ChangeVisitor visitor) throws IOException {
        if (Files.isDirectory(file)) {
            throw new IOException(file + " is a directory: name a backup file");
        }
        try (RestoreSource source = RestoreSource.open(file, needsDigest)) {
            source.database().visitBucket("key", (revision, keyValue) -> {
                visitor.visit(
                        RestoreSource.parseMainRevision(file, revision),
                        KeyValue.parseFrom(keyValue),
                        RestoreSource.isDeletion(revision));
                return true;
            });
            return new Content(Math.max(1, source.compactedRevision()), source.newestRevision());
        } catch (InvalidProtocolBufferException e) {
            throw new CorruptFileException(file, "a record cannot be read: " + e);
        }
    }

    /**
     * Restores a backup into a directory, which {@link KvStateMachine#open} can then open.
     *
     * @param backup a backup file, or the data directory of a stopped etcd member
     * @throws IOException if the backup is corrupt, does not contain the requested revision, or cannot be read
     */
    public static void restore(Path backup, Terms terms, Path directory) throws IOException {
        restore(backup, terms, directory, changes -> {});
    }

    /**
     * Restores a backup into a directory and reports progress.
     *
     * @param progress called after each key change with the number of changes restored so far
     * @throws IOException if the backup is corrupt, does not contain the requested revision, or cannot be read
     */
    public static void restore(Path backup, Terms terms, Path directory, LongConsumer progress) throws IOException {
        KvOptions options = KvOptions.forHeap(Runtime.getRuntime().maxMemory());
        try (RestoreSource source = RestoreSource.open(backup, terms.needsDigest)) {
            KvDatabase db = KvDatabase.open(Directories.open(directory).currentDatabasePath(), options);
            try {
                StoreWriter store = new StoreWriter(db, options);
                try {
                    new KvRestore(source, store, terms, progress).restoreFromSource();
                } finally {
                    store.lastWrittenView().release();
                }
                raiseFeatureLevel(db, options);
                db.flush(true);
            } finally {
                db.release();
            }
        }
    }

    /**
     * Sets the password of the user root and enables authentication, in the store from which a new cluster will start.
     *
     * @param directory a restored store; an empty one is created if there is none
     * @param bcryptHash the hash of the password
     * @throws IOException if the store cannot be written
     */
    public static void enableAuthentication(Path directory, String bcryptHash) throws IOException {
        KvOptions options = KvOptions.forHeap(Runtime.getRuntime().maxMemory());
        KvDatabase db = KvDatabase.open(Directories.open(directory).currentDatabasePath(), options);
        try {
            StoreWriter store = new StoreWriter(db, options);
            View before = store.lastWrittenView();
            try {
                new AuthExecutor(store).enableWithRoot(bcryptHash);
                store.writeBatch().release();
            } finally {
                before.release();
            }
            raiseFeatureLevel(db, options);
            db.flush(true);
        } finally {
            db.release();
        }
    }

    /**
     * Raises the feature level as the last step of a restore, so that limits which the source did not have reject none
     * of its log entries. A new writer is needed to compute the usage of those limits, which is stored from this level
     * on.
     */
    private static void raiseFeatureLevel(KvDatabase db, KvOptions options) {
        StoreWriter store = new StoreWriter(db, options);
        View before = store.lastWrittenView();
        try {
            store.raiseFeatureLevel(FeatureLevel.SUPPORTED);
            store.writeBatch().release();
        } finally {
            before.release();
        }
    }

    private void restoreFromSource() throws IOException {
        long compacted = source.compactedRevision();
        if (terms.revision != 0 && terms.revision < compacted) {
            throw new IOException(source.path() + " does not contain revision " + terms.revision
                    + ": its oldest revision is " + compacted);
        }
        importDatabase();
        store.mvccWriter().advanceRevisionForRestore(compacted);
        store.mvccWriter().setCompactedRevision(compacted);
        writeBatch();
        replayEtcdLogEntries();
        if (terms.revision > store.mvccWriter().revision()) {
            if (!hasLaterChanges) {
                throw new IOException(source.path() + " does not contain revision " + terms.revision
                        + ": its latest revision is " + store.mvccWriter().revision());
            }
            store.mvccWriter().advanceRevisionForRestore(terms.revision);
        }
        recreateMissingLeases();

        // If revisions are already clock-based, skip only one, so that they do not run ahead of the clock.
        boolean isAtClock = terms.skipsToClock
                && RestoredRevisions.isClockBased(store.mvccWriter().revision());
        store.mvccWriter()
                .skipRevisions(isAtClock ? 1 : Math.max(terms.skipsToClock ? 1 : 0, terms.skipped), terms.skipsToClock);
        writeBatch();
    }

    private void importDatabase() throws IOException {
        BoltFile file = source.database();
        try {
            file.visitBucket("lease", this::importLease);
            file.visitBucket("key", this::importKeyChange);
            file.visitBucket("authRoles", (name, role) -> importAuthRecord(Role.parseFrom(role)));
            file.visitBucket("authUsers", (name, user) -> importAuthRecord(User.parseFrom(user)));
        } catch (MalformedMessageException | BufferUnderflowException e) {
            throw new CorruptFileException(source.path(), "a record cannot be read: " + e);
        }
        store.auth().setAuthState(readAuthEnabledAndRevision());
    }

    /**
     * Applies the remaining log entries. An alarm may have rejected some, so alarms are restored for this step only.
     */
    private void replayEtcdLogEntries() throws IOException {
        if (source.unappliedEntries().isEmpty()) {
            return;
        }
        List<AlarmMember> alarms = new ArrayList<>();
        source.database().visitBucket("alarm", (alarm, nothing) -> alarms.add(AlarmMember.parseFrom(alarm)));
        store.alarms().set(alarms);
        CommandDispatcher dispatch = new CommandDispatcher(store, this::writeBatch, index -> {});
        for (EtcdLogEntry entry : source.unappliedEntries()) {
            Optional<Command> command = EtcdEntryConverter.toCommand(entry);
            if (command.isPresent() && !hasLaterChanges && store.mvccWriter().revision() < lastRevision) {
                var unused = dispatch.apply(command.get(), 0);
                writeBatchIfLarge();
            }
        }
        store.alarms().set(List.of());
        writeBatch();
    }

    private void recreateMissingLeases() {
        for (long lease : attachedLeases) {
            if (store.leases().find(lease) == null
                    && !store.leases().readAttachedKeys(lease, 1, 1).keys().isEmpty()) {
                store.leases().put(StoredLease.checkpointed(new Lease(lease, ENDED_LEASE_SECONDS, 0), List.of()));
            }
        }
    }

    private void writeBatch() {
        View before = store.lastWrittenView();
        var unused = store.writeBatch();
        before.release();
    }

    private void writeBatchIfLarge() {
        if (store.pendingBatchBytes() > MAX_BATCH_BYTES) {
            writeBatch();
        }
    }

    private boolean importLease(byte[] id, byte[] lease) {
        ProtoReader fields = new ProtoReader();
        fields.reset(lease, 0, lease.length);
        long seconds = 0;
        long remainingSeconds = 0;
        String owner = "";
        List<ByteString> holders = new ArrayList<>();
        while (fields.nextField()) {
            seconds = fields.fieldNumber() == 2 ? fields.int64Value() : seconds;
            remainingSeconds = fields.fieldNumber() == 3 ? fields.int64Value() : remainingSeconds;
            if (fields.fieldNumber() == EtcdBuckets.LEASE_OWNER_FIELD) {
                owner = new String(lease, fields.valueOffset(), fields.valueLength(), StandardCharsets.UTF_8);
            } else if (fields.fieldNumber() == EtcdBuckets.LEASE_HOLDER_FIELD
                    && fields.valueLength() == LeaseTable.HOLDER_BYTES) {
                holders.add(ByteString.copyFrom(lease, fields.valueOffset(), fields.valueLength()));
            }
        }
        Lease imported = new Lease(ByteBuffer.wrap(id).getLong(), Math.max(0, seconds), remainingSeconds, owner);
        store.leases().put(StoredLease.checkpointed(imported, holders));
        writeBatchIfLarge();
        return true;
    }

    private boolean importKeyChange(byte[] revision, byte[] keyValue) throws IOException {
        long main = RestoreSource.parseMainRevision(source.path(), revision);
        if (main > lastRevision) {
            hasLaterChanges = true;
            return false;
        }
        int sub = (int) ByteBuffer.wrap(revision).getLong(9);
        long lease =
                store.mvccWriter().importChange(new Revision(main, sub), RestoreSource.isDeletion(revision), keyValue);
        if (lease != 0) {
            attachedLeases.add(lease);
        }
        progress.accept(++changes);
        writeBatchIfLarge();
        return true;
    }

    private boolean importAuthRecord(Role role) {
        store.auth().put(role);
        return true;
    }

    private boolean importAuthRecord(User user) {
        store.auth().put(user);
        return true;
    }

    private AuthState readAuthEnabledAndRevision() throws IOException {
        AuthState.Builder state = AuthState.newBuilder().setRevision(1);
        source.database().visitBucket("auth", (name, value) -> {
            if (RestoreSource.equalsUtf8(name, "authEnabled") && value.length == 1) {
                state.setEnabled(value[0] != 0);
            } else if (RestoreSource.equalsUtf8(name, "authRevision") && value.length == Long.BYTES) {
                state.setRevision(ByteBuffer.wrap(value).getLong());
            }
            return true;
        });
        return state.build();
    }
}
