package io.fairlead.kv;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.fairlead.kv.apply.ComparisonExecutor;
import io.fairlead.kv.auth.Accounts;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.internal.Internal;
import io.fairlead.kv.internal.LeaseClock;
import io.fairlead.kv.internal.StoreClientState;
import io.fairlead.kv.internal.StoreHistory;
import io.fairlead.kv.internal.StoredLease;
import io.fairlead.kv.limit.Limits;
import io.fairlead.kv.limit.NamespaceUsage;
import io.fairlead.kv.limit.ProposalCheck;
import io.fairlead.kv.mvcc.ChangeReader;
import io.fairlead.kv.mvcc.Compactor;
import io.fairlead.kv.mvcc.KeySpace;
import io.fairlead.kv.mvcc.LastChange;
import io.fairlead.kv.mvcc.ObsoleteVersions;
import io.fairlead.kv.mvcc.RangeQuery;
import io.fairlead.kv.mvcc.RangeStreamer;
import io.fairlead.kv.mvcc.RevisionTimes;
import io.fairlead.kv.mvcc.StoreHash;
import io.fairlead.kv.mvcc.StoreState;
import io.fairlead.kv.mvcc.StoredVersion;
import io.fairlead.kv.mvcc.View;
import io.fairlead.kv.mvcc.ViewReader;
import io.fairlead.kv.mvcc.Views;
import io.fairlead.kv.proto.AlarmMember;
import io.fairlead.kv.proto.AlarmOrigin;
import io.fairlead.kv.proto.AlarmType;
import io.fairlead.kv.proto.DeleteRangeRequest;
import io.fairlead.kv.proto.Event;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.Member;
import io.fairlead.kv.proto.PublishMemberRequest;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.StoreComparison;
import io.fairlead.kv.proto.StoreHashRequest;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.rocks.SnapshotManifest;
import io.fairlead.kv.table.HistoryTable;
import io.fairlead.kv.table.LeaseReader;
import io.fairlead.kv.table.NamedMembers;
import io.fairlead.kv.table.NamespaceUsageTable;
import io.fairlead.kv.table.RaisedAlarms;
import io.fairlead.kv.table.TableHash;
import io.fairlead.kv.table.TokenBaseTable;
import io.fairlead.kv.table.WriteSessionTable;
import io.fairlead.kv.txn.Txns;
import io.fairlead.kv.wire.ProtoWriter;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The read API of the store. Every call sees the complete state after some batch of commands. That state is at least as
 * recent as the one that any earlier call saw, and includes every command that has completed on this member.
 *
 * <p><b>Threads:</b> any. A call may block on disk I/O, but does not wait for other threads. After the state machine is
 * closed, calls throw {@link IllegalStateException}.
 */
public final class KvStore {
    private static final int USUAL_RESPONSE_BYTES = 512;

    /** The largest message that gRPC clients accept, less space for a header. */
    private static final long MAX_MESSAGE_BYTES = Integer.MAX_VALUE - (1 << 10);

    /** The response limit for read-only transactions. Several can be in memory at once, each in multiple copies. */
    private static final int MAX_TXN_BYTES =
            (int) Math.min(KvResult.MAX_BODY_BYTES, Runtime.getRuntime().maxMemory() / 16);

    /** The memory limit per request that sorts by something other than the key. Each key takes about 100 bytes. */
    private static final long MAX_SORTED_BYTES =
            Math.max(16L << 20, Runtime.getRuntime().maxMemory() / 16);

    private static final int HASH = 2;
    private static final int COMPACT_REVISION = 3;
    private static final int HASH_REVISION = 4;

    private final Views views;
    private final StoreCounters counters = new StoreCounters();
    private final Supplier<Compactor> compactor;
    private volatile Accounts accounts;
    private volatile Limits limits;
    private volatile int featureLevel;
    private volatile IntConsumer featureLevelListener = level -> {};
    private volatile Consumer<List<LeaseChange>> leaseListener = changes -> {};
    private volatile Consumer<PublishMemberRequest> memberListener = request -> {};
    private final Object alarmLock = new Object();
    private Consumer<List<AlarmMember>> alarmListener = alarms -> {};
    private volatile ComparisonListener comparisonListener = ComparisonListener.NONE;
    private volatile @Nullable RevisionHash lastHash;

    private record RevisionHash(long revision, long compacted, int hash) {}

    /**
     * Creates a store that reads from {@code views}.
     *
     * @param compactor supplies the current compactor, which changes when a snapshot replaces the database
     */
    KvStore(Views views, Supplier<Compactor> compactor, Accounts accounts, Limits limits, int featureLevel) {
        this.featureLevel = featureLevel;
        this.views = views;
        this.compactor = compactor;
        this.accounts = accounts;
        this.limits = limits;
    }

    /** Executes a range request, which must have been validated. The body is that of a {@code RangeResponse}. */
    public KvResult range(RangeRequest request) {
        counters.add(StoreCounters.Kind.RANGES, 1);
        return withKeySpace(keySpace -> {
            Optional<KvError> error = RangeQuery.checkRequestedRevision(keySpace, request);
            if (error.isPresent()) {
                return KvResult.failed(error.get());
            }
            ProtoWriter out = new ProtoWriter(request.getRangeEnd().isEmpty() ? 0 : USUAL_RESPONSE_BYTES);
            RangeQuery.execute(keySpace, request, out);
            return KvResult.of(keySpace.revision(), out.finish());
        });
    }

    /**
     * Executes a range request of any size, which must have been validated. The parts of the result together form the
     * body of a {@code RangeResponse}.
     *
     * @param partBytes the target size of a part, which may be exceeded by at most one value
     * @param isCanceled polled periodically; returns true to cancel, after which the contents of the result are
     *     undefined
     * @return the result, which must be closed. It is an error if the response would exceed the maximum message size,
     *     or if there is not enough memory to sort the keys
     */
    public KvParts range(RangeRequest request, int partBytes, BooleanSupplier isCanceled) {
        counters.add(StoreCounters.Kind.RANGES, 1);
        return streamRange(request, RangeStreamer.Fields.FOUND, partBytes, isCanceled);
    }

    /**
     * Reads the previous key-value pairs of a delete request whose {@linkplain KvError#DONE_RESPONSE_TOO_LARGE response
     * was too large}. The parts of the result together form the body of a {@code DeleteRangeResponse}.
     *
     * @param revision the revision of the deletion
     * @param partBytes the target size of a part, which may be exceeded by at most one value
     * @return the result, which must be closed. It is an error if the response would exceed the maximum message size,
     *     or if the revision has been compacted since
     */
    public KvParts deleted(DeleteRangeRequest request, long revision, int partBytes) {
        RangeRequest before = RangeRequest.newBuilder()
                .setKey(request.getKey())
                .setRangeEnd(request.getRangeEnd())
                .setRevision(revision - 1)
                .build();
        return streamRange(before, RangeStreamer.Fields.DELETED, partBytes, () -> false);
    }

    private KvParts streamRange(
            RangeRequest request, RangeStreamer.Fields fields, int partBytes, BooleanSupplier isCanceled) {
        View view = views.acquire();
        Optional<KvError> error = RangeQuery.checkRequestedRevision(new ViewReader(view), request);
        if (error.isPresent()) {
            view.release();
            return KvParts.failed(error.get());
        }
        RangeStreamer parts = new RangeStreamer(view, request, fields, partBytes, isCanceled);
        boolean isKept = false;
        try {
            isKept = parts.measureResponseSize(MAX_SORTED_BYTES) && parts.totalBytes() <= MAX_MESSAGE_BYTES;
            return isKept ? KvParts.of(parts) : KvParts.failed(KvError.RESPONSE_TOO_LARGE);
        } finally {
            if (!isKept) {
                parts.close();
            }
        }
    }

    /**
     * Reads the first keys of a range in key order, until their size reaches {@code maxBytes}. The last key may exceed
     * that size. The body is that of a {@code RangeResponse} without the count. The request must have been validated
     * and must not specify another sort order.
     */
    public KvResult page(RangeRequest request, int maxBytes) {
        counters.add(StoreCounters.Kind.RANGES, 1);
        return withKeySpace(keySpace -> {
            Optional<KvError> error = RangeQuery.checkRequestedRevision(keySpace, request);
            if (error.isPresent()) {
                return KvResult.failed(error.get());
            }
            ProtoWriter out = new ProtoWriter(USUAL_RESPONSE_BYTES);
            RangeQuery.writePage(keySpace, request, maxBytes, out);
            return KvResult.of(keySpace.revision(), out.toByteArray());
        });
    }

    /**
     * Passes the keys of a range at one revision to {@code visitor}, in order. This needs no memory for a response, but
     * keeps the state that it reads until it returns, so the visitor must not wait.
     *
     * @param revision 0 for the current one
     * @return a result without a body; an error if the revision is compacted or in the future
     */
    public KvResult scan(KeyRange range, long revision, Consumer<KeyValue> visitor) {
        return scanWhile(range, revision, entry -> {
            visitor.accept(entry);
            return true;
        });
    }

    /** Works like {@link #scan}, but stops when the visitor returns false. */
    public KvResult scanWhile(KeyRange range, long revision, Predicate<KeyValue> visitor) {
        counters.add(StoreCounters.Kind.RANGES, 1);
        return withKeySpace(keySpace -> {
            Optional<KvError> error = RangeQuery.checkRevision(keySpace, revision);
            if (error.isPresent()) {
                return KvResult.failed(error.get());
            }
            keySpace.scan(range, revision, true, version -> visitor.test(version.toMessage()));
            return KvResult.of(keySpace.revision());
        });
    }

    /**
     * Executes a {@linkplain KvRequests#isReadOnly read-only} transaction, which must have been validated. The body is
     * that of a {@code TxnResponse}. The transaction is rejected if its response exceeds
     * {@value KvResult#MAX_BODY_BYTES} bytes or 1/16 of the maximum heap size.
     */
    public KvResult txn(TxnRequest request) {
        if (!KvRequests.isReadOnly(request)) {
            throw new IllegalArgumentException("the transaction is not read-only; propose it as a command instead");
        }
        counters.add(StoreCounters.Kind.TXNS, 1);
        return withKeySpace(keySpace -> {
            ProtoWriter out = new ProtoWriter(USUAL_RESPONSE_BYTES, MAX_TXN_BYTES);
            Optional<KvError> error = Txns.executeReadOnly(keySpace, request, out);
            if (error.isEmpty() && out.hasOverflowed()) {
                error = Optional.of(KvError.RESPONSE_TOO_LARGE);
            }
            return error.map(KvResult::failed).orElseGet(() -> KvResult.of(keySpace.revision(), out.toByteArray()));
        });
    }

    /**
     * Passes all changes in a key range from a revision on to {@code events}, in order. These are the events that a
     * watcher starting at that revision receives. A caller that continues after the revision of the result neither
     * misses nor repeats an event.
     *
     * @param from the first revision to include; it may be a future revision
     * @param withPrevious whether each event includes the previous version of its key, if that is still readable
     * @return a result without a body, or {@link KvError#COMPACTED}, in which case no events were passed
     */
    public KvResult changes(KeyRange range, long from, boolean withPrevious, Consumer<Event> events) {
        return changes(range, from, withPrevious, Long.MAX_VALUE, events);
    }

    /**
     * Like {@link #changes(KeyRange, long, boolean, Consumer)}, but stops at the end of the revision in which it has
     * examined {@code maxChanges} changes (at least 1), inside or outside the range. The result has that revision.
     */
    public KvResult changes(KeyRange range, long from, boolean withPrevious, long maxChanges, Consumer<Event> events) {
        return withCurrentView(view -> {
            StoreState state = view.state();
            if (from < state.compactedRevision() || state.skipped().invalidatesWatchFrom(from)) {
                return KvResult.failed(KvError.COMPACTED);
            }
            long last = new ChangeReader(view).read(range, from, withPrevious, maxChanges, events);
            return KvResult.of(Math.min(last, state.revision()));
        });
    }

    /**
     * Returns a revision after which no key in the ranges was put or deleted; 0 if none ever was. This is the revision
     * of the last change, also if that has been compacted, with two exceptions: it is the current revision if the
     * ranges have about 100,000 present and deleted keys, and it may be that of a deletion nearby where hundreds of
     * deletions have been compacted. This scans the ranges, so do not call it on an event loop.
     */
    public long lastChange(List<KeyRange> ranges) {
        return withCurrentView(view -> LastChange.findRevision(view, ranges));
    }

    /**
     * Returns the compacted revision if it is certain that no key of a range changed between {@code after} and that
     * revision, and otherwise {@code after}. A watcher that knows {@code after} misses nothing if it continues after the
     * result. This scans the range, so do not call it on an event loop.
     */
    public long unchangedThrough(KeyRange range, long after) {
        return withCurrentView(view -> LastChange.unchangedThrough(view, range, after));
    }

    /**
     * Hashes all changes up to a revision, as etcd does. The body is that of a {@code HashKVResponse}. This can take a
     * long time, so do not call it on an event loop.
     *
     * <p>As in etcd, a compaction at a revision that was just hashed does not change the hash of that revision.
     *
     * @param revision the last revision to include; 0 for the current revision
     */
    public KvResult hashKv(long revision) {
        return withCurrentView(view -> {
            long newest = view.state().revision();
            long compacted = view.state().compactedRevision();
            Optional<KvError> error = RangeQuery.checkRevision(new ViewReader(view), revision);
            if (error.isPresent()) {
                return KvResult.failed(error.get());
            }
            long at = revision <= 0 ? newest : revision;
            RevisionHash hash = lastHash;
            if (hash == null || hash.revision() != at || at != compacted) {
                hash = new RevisionHash(at, compacted, StoreHash.hashKv(view, at));
                lastHash = hash;
            }
            ProtoWriter out = new ProtoWriter(32);
            out.writeInt64(HASH, Integer.toUnsignedLong(hash.hash()));
            out.writeInt64(COMPACT_REVISION, hash.compacted());
            out.writeInt64(HASH_REVISION, at);
            return KvResult.of(newest, out.toByteArray());
        });
    }

    /**
     * Hashes all data that must be equal on members that have applied the same entries. This can take a long time, so
     * do not call it on an event loop.
     */
    public long hash() {
        return withCurrentView(view -> StoreHash.hash(view, rest -> TableHash.addTablesToHash(rest, view)));
    }

    /** Like {@link #hash()}, but without the lease clock, so that it stays the same until something is written. */
    @Internal
    public long dataHash() {
        return withCurrentView(view -> StoreHash.hash(view, rest -> TableHash.addTablesWithoutLeaseClock(rest, view)));
    }

    /**
     * Starts a backup of the current state of the whole store, in etcd's database format.
     *
     * @param members the members of the cluster
     * @param blobBytes the size of the chunks in which the file is returned
     * @return the backup, which must be closed
     */
    public KvBackup backup(List<Member> members, int blobBytes) {
        return new KvBackup(views.acquire(), members, blobBytes);
    }

    /**
     * {@return the history that this store belongs to} Its backups carry the ID.
     *
     * @hidden Javadoc 17 crashes on a record from a package that it does not document
     */
    @Internal
    @SuppressWarnings("InvalidBlockTag") // Javadoc allows the tag on methods.
    public StoreHistory history() {
        return withCurrentView(
                view -> view.inMemoryTable(HistoryTable.Stored.class).describe(view.state()));
    }

    /** {@return what the clients of {@code fairlead-store} need to know} */
    @Internal
    public StoreClientState clientState() {
        return withCurrentView(view -> {
            TokenBaseTable.Base base = view.inMemoryTable(TokenBaseTable.Base.class);
            return new StoreClientState(
                    view.inMemoryTable(WriteSessionTable.Count.class).writes(),
                    base.isPending(),
                    RestoredRevisions.isClockBased(view.state().revision()) ? 0 : base.offset(),
                    Math.max(
                            base.startMillis(),
                            RestoredRevisions.restoreMillis(
                                    view.state().skipped().last())));
        });
    }

    /** Returns the counts of this member's operations. */
    public StoreCounters counters() {
        return counters;
    }

    /** Returns the number of keys at the latest revision. */
    public long keyCount() {
        return withKeySpace(keySpace -> keySpace.count(KeyRange.all(), 0));
    }

    /** Returns the latest revision. A new store is at revision 1. */
    public long currentRevision() {
        return withCurrentView(view -> view.state().revision());
    }

    /**
     * Returns the revision at which the store continued after its last restore, or 0 if no restore has skipped
     * revisions. Clients that know an older revision may have seen writes that were lost. An index that is derived from
     * the revision of a key should therefore be at least this value.
     */
    public long restoredRevision() {
        return withCurrentView(view -> view.state().skipped().last());
    }

    /**
     * Returns whether the store was restored and its first command has yet to skip revisions. See
     * {@link RestoredRevisions}.
     */
    public boolean awaitsRevisionSkip() {
        return views.awaitsRevisionSkip();
    }

    /** Returns the revision of the last compaction, which is the oldest readable one, or -1 if there was none. */
    public long compactedRevision() {
        return withCurrentView(view -> view.state().compactedRevision());
    }

    /**
     * Returns the latest revision at a point in time, with a precision of 1 second, or 0 if none is known for that
     * time.
     *
     * @param millis milliseconds since the Unix epoch, according to the members' clocks
     */
    public long revisionAt(long millis) {
        return withCurrentView(view -> RevisionTimes.revisionAt(view, millis));
    }

    /**
     * Returns when a revision was created, in milliseconds since the Unix epoch with a precision of 1 second, or 0 if
     * that is no longer known.
     */
    public long timeOf(long revision) {
        return withCurrentView(view -> RevisionTimes.timeOf(view, revision));
    }

    /** Returns the index of the last log entry whose effect is visible to reads. */
    public long appliedIndex() {
        return withCurrentView(view -> view.state().appliedIndex());
    }

    /**
     * Returns whether the store can be read. The store is closed when its Raft group stops, and reads then throw
     * {@link IllegalStateException}.
     */
    public boolean isOpen() {
        return views.isOpen();
    }

    /** Returns the active alarms, ordered by type and member. */
    public List<AlarmMember> alarms() {
        return withCurrentView(view -> view.inMemoryTable(RaisedAlarms.class).alarms());
    }

    /**
     * Sets the listener that receives the active alarms. It is called immediately, and after each change.
     *
     * @param listener must not block, because the applier thread waits for it; replaces the previous listener
     */
    public void onAlarms(Consumer<List<AlarmMember>> listener) {
        synchronized (alarmLock) {
            alarmListener = listener;
            notifyAlarmsChanged();
        }
    }

    void notifyAlarmsChanged() {
        synchronized (alarmLock) {
            alarmListener.accept(alarms());
        }
    }

    /** Returns whether an alarm of this type is active. */
    public boolean hasAlarm(AlarmType type) {
        return withCurrentView(view -> view.inMemoryTable(RaisedAlarms.class).has(type));
    }

    /**
     * Returns the origins of the NOSPACE alarms, ordered by member. An alarm that was raised below feature level 2 has
     * no entry.
     */
    public List<AlarmOrigin> alarmOrigins() {
        return withCurrentView(view -> view.inMemoryTable(RaisedAlarms.class).origins());
    }

    /**
     * Returns the IDs of the members whose data differed from the majority in their last corruption check. The other
     * members continue without them.
     */
    public List<Long> differingMembers() {
        return withCurrentView(view -> view.inMemoryTable(StoreComparison.class).getDifferingList());
    }

    /**
     * {@return whether a cause of the CORRUPT alarm was repaired, so that the next corruption check may clear it}
     *
     * @deprecated Not for applications: it is a step of the corruption check.
     */
    @Deprecated
    public boolean awaitsAlarmRecheck() {
        return withCurrentView(view -> view.inMemoryTable(StoreComparison.class).getRechecksAlarm());
    }

    /** Sets the listener for corruption checks, replacing the previous one. */
    public void onComparison(ComparisonListener listener) {
        comparisonListener = listener;
    }

    /** Returns whether a read has failed because a file of the store is corrupt. */
    public boolean isCorrupt() {
        return views.isOpen() && withCurrentView(view -> view.database().isCorrupt());
    }

    /** @deprecated Use {@link #isCorrupt()}. */
    @Deprecated
    public boolean isDamaged() {
        return isCorrupt();
    }

    /**
     * Returns whether the store was installed from a snapshot that could not be checked against its log index, and no
     * comparison with the other members has confirmed it since.
     *
     * @deprecated Not for applications: it is a step of the corruption check.
     */
    @Deprecated
    public boolean isUnverified() {
        return views.isOpen()
                && withCurrentView(
                        view -> SnapshotManifest.isUnverified(view.database().directory()));
    }

    /**
     * Ends the {@linkplain #isUnverified unverified} state if a majority of the voters has reported this store's hash.
     *
     * @deprecated Not for applications: it is a step of the corruption check.
     */
    @Deprecated
    public void verify(StoreHashRequest own) {
        var unused = withCurrentView(
                view -> ComparisonExecutor.isConfirmedByMajority(view.inMemoryTable(StoreComparison.class), own)
                        && SnapshotManifest.markVerified(view.database().directory(), own.getIndex()));
    }

    void captureForComparison(long index) {
        comparisonListener.onHashRequested(new FrozenStore(views.acquire(), index));
    }

    void notifyHashMismatch(StoreHashRequest mismatch) {
        comparisonListener.onMismatch(mismatch);
    }

    /**
     * Returns the ID, name and client URLs that each member has published, ordered by ID. The list may include members
     * that have been removed.
     */
    public List<Member> publishedMembers() {
        return withCurrentView(view -> view.inMemoryTable(NamedMembers.class).members());
    }

    /** @deprecated Use {@link #publishedMembers()}. */
    @Deprecated
    public List<Member> namedMembers() {
        return publishedMembers();
    }

    /**
     * Sets the listener that is called when a member has published its attributes and they are visible to reads.
     *
     * @param listener called on the applier thread and must not block; replaces the previous listener
     */
    public void onMemberPublished(Consumer<PublishMemberRequest> listener) {
        memberListener = listener;
    }

    void notifyMemberPublished(PublishMemberRequest request) {
        memberListener.accept(request);
    }

    /**
     * Returns the cluster's {@link FeatureLevel} according to the entries that this member has applied. Commands up to
     * this level may be proposed.
     */
    public int featureLevel() {
        return featureLevel;
    }

    /** {@return whether the {@linkplain #featureLevel feature level} includes a feature} */
    public boolean supports(Feature feature) {
        return feature.isAvailableAt(featureLevel);
    }

    /**
     * Sets the listener that is called when the feature level increases, before any data of the new level is stored.
     *
     * @param listener called on the applier thread, which waits for it; replaces the previous listener
     */
    public void onFeatureLevel(IntConsumer listener) {
        featureLevelListener = listener;
    }

    void advanceFeatureLevel(int level) {
        if (level > featureLevel) {
            featureLevelListener.accept(level);
            featureLevel = level;
        }
    }

    /** Returns the users and roles. They are always current, so an old view cannot bring back a revoked permission. */
    public Accounts accounts() {
        return accounts;
    }

    /** Returns the current rate limits and quotas of users and key prefixes. */
    public Limits limits() {
        return limits;
    }

    /**
     * Checks a write against the default limits before it is proposed, if the feature level is too low for the state
     * machine to enforce them. Returns the error, or empty if the write may be proposed.
     */
    public Optional<KvResult> checkProposal(MessageLite request) {
        return Feature.DEFAULT_LIMITS.isAvailableAt(featureLevel)
                ? Optional.empty()
                : new ProposalCheck(limits, this::storedSize).refusal(request);
    }

    /** Returns the size of a key and its value, as limits count it, or 0 if the key does not exist. */
    public long storedSize(ByteString key) {
        StoredVersion found = new StoredVersion();
        return withKeySpace(
                keys -> keys.get(key.toByteArray(), 0, true, found) ? (long) key.size() + found.valueLength() : 0L);
    }

    /** Returns what a namespace stores; nothing below feature level 3. It can be slightly ahead of what reads see. */
    public NamespaceUsage namespaceUsage(String namespace) {
        return withCurrentView(view -> NamespaceUsageTable.read(view.database(), namespace));
    }

    /** Returns up to {@code max} matching namespaces, sorted, that have a quota or a usage. Those with a quota are preferred. */
    public List<String> namespaces(Predicate<String> filter, int max) {
        Set<String> names = new TreeSet<>();
        limits.quotas().keySet().stream().filter(filter).sorted().limit(max).forEach(names::add);
        return withCurrentView(view -> {
            NamespaceUsageTable.scan(view.database(), name -> {
                if (names.size() < max && filter.test(name)) {
                    names.add(name);
                }
                return names.size() < max;
            });
            return List.copyOf(names);
        });
    }

    void onSnapshotRestored(Accounts restoredAccounts, Limits restoredLimits) {
        accounts = restoredAccounts;
        limits = restoredLimits;
    }

    /**
     * Checks a user's permissions. Returns the error, or empty if access is allowed. {@code user} is empty for an
     * unauthenticated client.
     */
    public Optional<KvError> refusal(String user, Need need) {
        return accounts.isEnabled()
                ? withCurrentView(view -> accounts.refusal(user, need, new LeaseReader(view)))
                : Optional.empty();
    }

    /** Returns the lease with this ID, if it exists. */
    public Optional<Lease> lease(long id) {
        return withCurrentView(view -> Optional.ofNullable(new LeaseReader(view).find(id))
                .map(view.inMemoryTable(LeaseClock.class)::describe));
    }

    /** {@return the record of the lease with this ID, if it exists} */
    @Internal
    public Optional<StoredLease> storedLease(long id) {
        return withCurrentView(view -> Optional.ofNullable(new LeaseReader(view).find(id)));
    }

    /** Visits the records of leases, as {@link #leases} does. */
    @Internal
    public void storedLeases(long from, Predicate<StoredLease> visitor) {
        withCurrentView(view -> {
            new LeaseReader(view).scan(from, visitor);
            return from;
        });
    }

    /** {@return the clock on which leases have their deadlines} */
    @Internal
    public LeaseClock leaseClock() {
        return withCurrentView(view -> view.inMemoryTable(LeaseClock.class));
    }

    /** Returns the hashes of the API tokens that hold a lease, if it exists. It ends with the last of them. */
    public Optional<List<ByteString>> leaseHolders(long id) {
        return storedLease(id).map(StoredLease::holders);
    }

    /**
     * Visits leases in the order of their IDs.
     *
     * @param from the smallest ID to visit; {@link Long#MIN_VALUE} for all leases
     * @param visitor returns false to stop
     */
    public void leases(long from, Predicate<Lease> visitor) {
        withCurrentView(view -> {
            LeaseClock clock = view.inMemoryTable(LeaseClock.class);
            new LeaseReader(view).scan(from, stored -> visitor.test(clock.describe(stored)));
            return from;
        });
    }

    /**
     * Visits the keys that are attached to a lease, in key order.
     *
     * @param visitor returns false to stop
     */
    public void leaseKeys(long id, Predicate<byte[]> visitor) {
        withCurrentView(view -> {
            new LeaseReader(view).scanKeys(id, visitor);
            return id;
        });
    }

    /**
     * Sets the listener that receives granted and ended leases, in order. It is called after a change is visible to
     * reads and before the request that caused it completes.
     *
     * @param listener called on the applier thread and must not block; replaces the previous listener
     */
    public void onLeaseChanges(Consumer<List<LeaseChange>> listener) {
        leaseListener = listener;
    }

    void notifyLeasesChanged(List<LeaseChange> changes) {
        leaseListener.accept(changes);
    }

    /**
     * Returns a future that completes, on a thread of the store, when all versions that the compaction at
     * {@code revision} made unreadable have been deleted.
     */
    public CompletableFuture<Void> compacted(long revision) {
        return compactor.get().whenCompacted(revision);
    }

    /** Aborts the backups and streamed ranges that prevent the space of compacted versions from being freed. */
    public void abortSlowReads() {
        compactor.get().abortSlowReads();
    }

    /** Reclaims the disk space of deleted data in the background (defragmentation), if the gain is worth the work. */
    public void startDefragmentation() {
        compactor.get().defragment();
    }

    /** @deprecated Use {@link #startDefragmentation()}. */
    @Deprecated
    public void giveRoomBack() {
        startDefragmentation();
    }

    /**
     * Frees the space of all versions that compactions have deleted so far, even if there are few, and of overwritten
     * records in memory.
     *
     * @return a future that completes on a thread of the store when {@link #dbSizeInUseBytes} reflects the freed space;
     *     this requires older reads to end first
     */
    public CompletableFuture<Void> reclaimSpace() {
        return compactor.get().reclaimSpace();
    }

    /**
     * Measures how much space a compaction would free, for a bounded number of revisions. This reads from disk, so do
     * not call it on an event loop.
     *
     * @param after measuring starts after this revision; compacted revisions are always skipped
     * @param sizes receives each revision and the number of bytes that it made obsolete, in revision order
     * @return the last revision that was measured
     */
    public long measureHistory(long after, BiConsumer<Long, Long> sizes) {
        return withCurrentView(view -> ObsoleteVersions.measure(view, after, sizes));
    }

    /** Returns the index of the last log entry whose effect would survive a crash without a replay of the log. */
    public long flushedIndex() {
        return withCurrentView(View::flushedIndex);
    }

    /**
     * Starts an asynchronous flush, after which {@link #flushedIndex} is at least the current {@link #appliedIndex}.
     */
    public void startFlush() {
        var unused = withCurrentView(view -> {
            view.startFlush();
            return true;
        });
    }

    /** Returns the size in bytes of the store's files and of its unflushed data in memory. */
    public long dbSizeBytes() {
        return withCurrentView(View::sizeBytes);
    }

    /** Returns an estimate of the size in bytes that would remain after all obsolete data is removed. */
    public long dbSizeInUseBytes() {
        return Math.max(0, withCurrentView(View::liveBytes) - compactor.get().pendingReclaimBytes());
    }

    private <T> T withKeySpace(Function<KeySpace, T> reader) {
        return withCurrentView(view -> reader.apply(new ViewReader(view)));
    }

    private <T> T withCurrentView(Function<View, T> reader) {
        View view = views.acquire();
        try {
            return reader.apply(view);
        } finally {
            view.release();
        }
    }
}
