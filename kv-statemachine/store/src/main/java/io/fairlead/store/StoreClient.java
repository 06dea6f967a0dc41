package io.fairlead.store;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvCommand;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.local.Backend;
import io.fairlead.kv.local.KeyLayout;
import io.fairlead.kv.local.KeyMap;
import io.fairlead.kv.local.LockPositions;
import io.fairlead.kv.proto.AddRequest;
import io.fairlead.kv.proto.AtomicWriteRequest;
import io.fairlead.kv.proto.DeleteRangeRequest;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.LeaseGrantRequest;
import io.fairlead.kv.proto.LeaseRevokeRequest;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.remote.LockWatch;
import io.fairlead.kv.remote.ReplicationState;
import io.fairlead.kv.remote.ServerState;
import io.fairlead.kv.remote.StoreRead;
import io.fairlead.kv.remote.StoreRenewal;
import io.fairlead.kv.remote.StoreResult;
import io.fairlead.kv.remote.StoreUpdate;
import io.fairlead.kv.remote.StoreWrite;
import io.fairlead.store.StoreException.Reason;
import io.fairlead.store.client.Connector;
import io.fairlead.store.client.Endpoint;
import io.fairlead.store.client.LoopWorker;
import io.fairlead.store.client.RemoteWatches;
import io.fairlead.store.client.ServerSelector;
import io.fairlead.store.client.ServerSelector.Selection;
import io.netty.handler.ssl.SslContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The connection behind a {@link FairleadStore} that uses servers. <b>Threads:</b> any. */
final class StoreClient extends StoreBackend implements ServerSelector.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(StoreClient.class);
    private static final int PAGE_ENTRIES = 10_000;
    private static final int SCAN_ATTEMPTS = 3;
    private static final long CHECK_NANOS = 1_000_000_000;

    /** A change of servers takes less time, and is not worth a warning. */
    private static final int CHECKS_BEFORE_WARNING = 3;

    private static final int CHECKS_BETWEEN_WARNINGS = 60;

    private final ClientToken token;
    private final Duration leaseTtl;
    private final Connector connector;
    private final RemoteWatches watches;
    private final ServerSelector servers;
    private final PendingRequests<Selection> requests;
    private final AtomicLong revision = new AtomicLong();
    private final AtomicLong serverChanges = new AtomicLong();

    /** Completes when the latest scan of several pages has ended. */
    private final AtomicReference<CompletionStage<?>> largeScans =
            new AtomicReference<>(CompletableFuture.completedFuture(true));

    // Written by the event loop.
    private volatile ServerState state = ServerState.getDefaultInstance();
    private volatile long locksSafeNanos = System.nanoTime();
    private @Nullable Endpoint server;

    StoreClient(
            KeyLayout.Prefixed layout,
            ServerSelector.Options options,
            Supplier<SslContext> tls,
            ClientToken token,
            Duration leaseTtl) {
        super(layout, standard -> new LoopWorker(THREAD_PREFIX + "io", standard));
        this.leaseTtl = leaseTtl;
        this.token = token;
        connector = new Connector((LoopWorker) worker(), tls, token::current, urgentCallbacks());
        watches = new RemoteWatches(connector, this::toException, this::noteRevision);
        servers = new ServerSelector(connector, options, watches, this);
        requests = new PendingRequests<>(
                worker(),
                options.requestTimeout(),
                servers::selection,
                selection -> selection.isReady() || selection.rejection().isPresent(),
                servers::problem);
        servers.start();
        scheduleCheck(0);
    }

    /** Reads the token file and warns of an outage. Both may block, so a callback thread does them. */
    private void scheduleCheck(long failedChecks) {
        worker().schedule(
                        CHECK_NANOS,
                        () -> callbacks().execute(() -> {
                            if (token.reload()) {
                                servers.onTokenChanged();
                                notifyRestarted(false);
                            }
                            String problem = problem();
                            if (!problem.isEmpty() && failedChecks % CHECKS_BETWEEN_WARNINGS == CHECKS_BEFORE_WARNING) {
                                LOG.warn("the store has no usable server: {}", problem);
                            }
                            scheduleCheck(problem.isEmpty() ? 0 : failedChecks + 1);
                        }));
    }

    @Override
    public boolean onReady(Endpoint selected, ServerState next, long knownRevision) {
        ServerState previous = state;
        boolean isOtherHistory = next.getRevision() < knownRevision
                || (previous.getHistoryId() != 0
                        && next.getHistoryId() != 0
                        && previous.getHistoryId() != next.getHistoryId());
        state = next.hasReplication()
                ? next
                : next.toBuilder().setReplication(previous.getReplication()).build();
        if (isOtherHistory || (server == null && next.getIsRestored() && next.hasHistoryAgeMillis())) {
            locksSafeNanos = System.nanoTime()
                    + leaseTtl.minusMillis(next.getHistoryAgeMillis()).toNanos();
            long millis = TimeUnit.NANOSECONDS.toMillis(lockDelayNanos());
            if (millis > 0) {
                callbacks()
                        .execute(() -> LOG.warn(
                                "all locks count as busy for {} ms, because holders from before the restore or wipe may still trust them",
                                millis));
            }
        }
        if (isOtherHistory) {
            revision.set(0);
            notifyListeners(Listener::onHistoryChanged);
            callbacks()
                    .execute(() -> LOG.warn(
                            "the cluster was restored or created again, or the endpoints belong to different clusters; locks are lost, and watches start with a new snapshot: server={}",
                            selected));
        }
        noteRevision(next.getRevision());
        if (!selected.equals(server)) {
            serverChanges.addAndGet(server == null ? 0 : 1);
            server = selected;
            callbacks().execute(() -> LOG.info("the store is connected: server={}", selected));
        }
        return !isOtherHistory;
    }

    private void noteRevision(long seen) {
        revision.accumulateAndGet(seen, Math::max);
    }

    @Override
    public long revision() {
        return revision.get();
    }

    @Override
    public CompletionStage<KvResult> write(KvCommand.Kind kind, MessageLite request) {
        StoreWrite.Builder write = StoreWrite.newBuilder();
        switch (kind) {
            case ATOMIC_WRITE -> {
                AtomicWriteRequest atomic = (AtomicWriteRequest) request;
                write.setUpdate(StoreUpdate.newBuilder()
                        .setTxn(atomic.getTxn())
                        .addAllGrants(atomic.getGrantsList())
                        .addAllAdditions(atomic.getAdditionsList())
                        .addAllCounterCompares(atomic.getCounterComparesList()));
            }
            case ADD -> write.setAdd((AddRequest) request);
            case TXN -> write.setTxn((TxnRequest) request);
            case DELETE_RANGE -> write.setDeleteRange((DeleteRangeRequest) request);
            case LEASE_GRANT -> write.setLeaseGrant((LeaseGrantRequest) request);
            case LEASE_REVOKE -> write.setLeaseRevoke((LeaseRevokeRequest) request);
            default -> throw new IllegalArgumentException("a client cannot send " + kind);
        }
        return call(write.build());
    }

    @Override
    public CompletionStage<KvResult> get(RangeRequest request, boolean linearizable) {
        return call(read(request.getCountOnly() ? StoreRead.Kind.COUNT : StoreRead.Kind.GET, request, linearizable));
    }

    @Override
    public CompletionStage<KvResult> page(RangeRequest request, boolean linearizable) {
        return call(read(StoreRead.Kind.PAGE, request, linearizable));
    }

    @Override
    public CompletionStage<Long> unchangedThrough(KeyRange range, long after) {
        return callForNumber(read(
                StoreRead.Kind.UNCHANGED_THROUGH,
                KeyMap.request(range).setRevision(after).build(),
                false));
    }

    @Override
    public CompletionStage<Long> renew(long lease) {
        return callForNumber(StoreRenewal.newBuilder().setLease(lease).build());
    }

    /** A local read never goes back behind what this client has seen, also on another server. */
    private StoreRead read(StoreRead.Kind kind, RangeRequest request, boolean linearizable) {
        return StoreRead.newBuilder()
                .setKind(kind)
                .setKey(request.getKey())
                .setRangeEnd(request.getRangeEnd())
                .setRevision(request.getRevision())
                .setLimit(request.getLimit())
                .setLocalFromRevision(linearizable ? 0 : Math.max(1, revision()))
                .build();
    }

    private CompletionStage<KvResult> call(MessageLite request) {
        return requests.submit(new ServerRequest<>(
                requests,
                servers,
                request,
                result -> {
                    noteRevision(result.getRevision());
                    return KvResult.of(result.getRevision(), result.getBody().toByteArray());
                },
                rejection -> rejection));
    }

    private CompletionStage<Long> callForNumber(MessageLite request) {
        return requests.submit(new ServerRequest<>(requests, servers, request, StoreResult::getNumber, rejection -> {
            throw toException(rejection);
        }));
    }

    @Override
    public CompletionStage<KeyMap.Scan> scan(KeyRange range, long maxBytes, boolean linearizable) {
        Supplier<CompletionStage<KeyMap.Scan>> attempt = () -> KeyMap.page(this, range, 0, PAGE_ENTRIES, linearizable)
                .thenCompose(first -> first.rest() == null
                        ? CompletableFuture.completedFuture(first)
                        : finishInTurn(first, maxBytes));
        CompletionStage<KeyMap.Scan> result = attempt.get();
        for (int i = 1; i < SCAN_ATTEMPTS; i++) {
            result = result.exceptionallyCompose(failure -> Failures.of(failure).reason() == Reason.COMPACTED
                    ? attempt.get()
                    : CompletableFuture.failedFuture(failure));
        }
        return result;
    }

    /** Each large scan may take a sixth of the heap, so they run one at a time, as on a member. */
    private CompletionStage<KeyMap.Scan> finishInTurn(KeyMap.Scan first, long maxBytes) {
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        return largeScans
                .getAndSet(ended)
                .thenComposeAsync(turn -> appendPages(new ArrayList<>(), first, maxBytes), worker()::execute)
                .whenComplete((scan, failure) -> ended.complete(true));
    }

    private CompletionStage<KeyMap.Scan> appendPages(List<KeyValue> entries, KeyMap.Scan page, long maxBytes) {
        entries.addAll(page.entries());
        long bytesLeft =
                maxBytes - page.entries().stream().mapToLong(KeyMap::heapBytes).sum();
        KeyRange rest = page.rest();
        return rest == null || bytesLeft < 0
                ? CompletableFuture.completedFuture(new KeyMap.Scan(entries, page.revision(), rest))
                : KeyMap.page(this, rest, page.revision(), PAGE_ENTRIES, false)
                        .thenCompose(next -> appendPages(entries, next, bytesLeft));
    }

    @Override
    public Backend.Subscription watch(KeyRange range, long fromRevision, Backend.Subscriber subscriber) {
        return watches.watch(range, fromRevision, subscriber);
    }

    @Override
    public @Nullable Runnable watchLock(
            ByteString key, long createRevision, LockPositions.Observer observer, Runnable onInterrupted) {
        return watches.watchLock(
                LockWatch.newBuilder()
                        .setKey(key)
                        .setCreateRevision(createRevision)
                        .build(),
                firstAt -> worker().execute(firstAt == 0 ? observer::onDeleted : () -> observer.onFirst(firstAt)),
                () -> worker().execute(onInterrupted));
    }

    @Override
    public boolean ordersWrites() {
        return servers.writes().isEnabled();
    }

    @Override
    public long lockDelayNanos() {
        return locksSafeNanos - System.nanoTime();
    }

    @Override
    public RuntimeException toException(KvResult error) {
        return switch (error.error()) {
            case USER_EMPTY ->
                new StoreException(Reason.DENIED, "authentication is enabled on the server: set an API token");
            case INVALID_AUTH_TOKEN, AUTH_OLD_REVISION ->
                new StoreException(Reason.DENIED, "the API token is wrong, expired or revoked");
            case PERMISSION_DENIED ->
                new StoreException(
                        Reason.DENIED,
                        "permission denied: the token needs a grant on "
                                + ((KeyLayout.Prefixed) layout).describeScope());
            case NO_SPACE ->
                new StoreException(
                        Reason.NO_SPACE, "the servers are full: remove entries, or raise --quota-backend-bytes");
            default -> super.toException(error);
        };
    }

    @Override
    public boolean isReady() {
        return stopCause() == null && servers.isReady();
    }

    @Override
    String problem() {
        return rejection().map(Throwable::getMessage).orElseGet(servers::problem);
    }

    @Override
    Optional<RuntimeException> rejection() {
        return Optional.ofNullable(servers.selection())
                .flatMap(Selection::rejection)
                .map(this::toException);
    }

    @Override
    String address() {
        return "";
    }

    @Override
    ReplicationState replication() {
        ReplicationState.Builder known = state.getReplication().toBuilder();
        if (!isReady()) {
            known.getMembersBuilderList().forEach(member -> member.clearLeader().clearReachable());
        }
        return known.build();
    }

    @Override
    void addMetrics(Map<String, Number> values) {
        values.put("store.pending_operations", (long) requests.size());
        values.put("store.server_changes", serverChanges.get());
    }

    /** A server below that level is never ready. */
    @Override
    CompletionStage<Boolean> whenUpgraded() {
        return CompletableFuture.completedFuture(true);
    }

    @Override
    long tokenOffset() {
        return state.getTokenOffset();
    }

    @Override
    boolean usesNetwork() {
        return true;
    }

    @Override
    void close() {
        StoreException cause = new StoreException(Reason.CLOSED, "the store is closed");
        stop(cause);
        requests.stop(cause);
        connector.close();
    }
}
