package io.fairlead.server.adapter.etcd;

import com.google.protobuf.MessageLite;
import com.google.protobuf.UnsafeByteOperations;
import io.fairlead.kv.Feature;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvCommand;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.internal.StoreClientState;
import io.fairlead.kv.internal.StoreHistory;
import io.fairlead.kv.local.KeyLayout;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.remote.CallError;
import io.fairlead.kv.remote.ServerState;
import io.fairlead.kv.remote.StoreProbe;
import io.fairlead.kv.remote.StoreRead;
import io.fairlead.kv.remote.StoreRenewal;
import io.fairlead.kv.remote.StoreResult;
import io.fairlead.kv.remote.StoreWrite;
import io.fairlead.kv.remote.StreamRequest;
import io.fairlead.kv.remote.StreamResponse;
import io.fairlead.server.common.Failures;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import io.fairlead.server.replica.ReplicaException;
import io.fairlead.server.rpc.Code;
import io.fairlead.server.rpc.RpcError;
import io.fairlead.server.rpc.Rpcs;
import io.fairlead.server.rpc.Unary;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/**
 * What clients of {@code fairlead-store} need beyond etcd's API: counters, entries with their own lease, pages without a
 * count, and errors that say whether a write can be sent again. {@code store.proto} describes the calls.
 */
record StoreService(Replica replica, StoreWrites writes, WatchService watches, StoreLockWatches locks) {
    static final String SERVICE = "fairlead.store.Store/";

    /** A client has a page in memory several times while it decodes it. */
    private static final int PAGE_BYTES = 1 << 20;

    void addTo(Rpcs rpcs) {
        StoreResult result = StoreResult.getDefaultInstance();
        rpcs.unary(
                SERVICE + "Probe",
                StoreProbe.getDefaultInstance(),
                ServerState.getDefaultInstance(),
                method(this::probe));
        rpcs.unary(SERVICE + "Read", StoreRead.getDefaultInstance(), result, method(this::read));
        rpcs.unary(SERVICE + "Renew", StoreRenewal.getDefaultInstance(), result, method(this::renew));
        rpcs.streaming(
                SERVICE + "Session",
                StreamRequest.getDefaultInstance(),
                StreamResponse.getDefaultInstance(),
                (caller, responses) -> new StoreSession(this, caller, responses));
        rpcs.unary(SERVICE + "Write", StoreWrite.getDefaultInstance(), result, method((caller, request) -> {
            require(replica, Feature.STORE_CLIENTS);
            return request.hasNumber()
                    ? new NumberedWrites(this, caller).write(request)
                    : writes.write(caller, request).thenApply(StoreService::resultOf);
        }));
        rpcs.setMaxRequestBytes(SERVICE + "Write", replica.admission().sizes().storeUpdateBytes());
    }

    private static <Q> Unary<Q> method(BiFunction<Caller, Q, CompletionStage<? extends MessageLite>> call) {
        return (caller, request, reply) -> {
            try {
                call.apply(caller, request).whenComplete((response, failure) -> {
                    if (failure == null) {
                        reply.send(response.toByteArray());
                    } else {
                        reply.fail(errorOf(failure));
                    }
                });
            } catch (RequestException e) {
                reply.fail(e.error());
            }
        };
    }

    CompletionStage<StoreResult> renew(Caller caller, StoreRenewal request) {
        return replica.renew(caller, request.getLease()).thenApply(StoreService::number);
    }

    static CallError toProto(RpcError error) {
        return CallError.newBuilder()
                .setCode(error.code().number())
                .setMessage(error.message())
                .build();
    }

    static RpcError errorOf(Throwable failure) {
        RpcError error = EtcdErrors.of(failure);
        if (!(Failures.unwrap(failure) instanceof ReplicaException known)) {
            return error;
        }
        String message = String.valueOf(known.getMessage());
        return switch (known.reason()) {
            case LIMITED -> error;
            case TOO_LARGE, OVERLOADED -> new RpcError(error.code(), error.message() + ": " + message);
            default -> new RpcError(known.isSafeToRetry() ? Code.ABORTED : Code.UNAVAILABLE, message);
        };
    }

    static RequestException invalid(String message) {
        return new RequestException(new RpcError(Code.INVALID_ARGUMENT, message));
    }

    private static RequestException notReady(String message) {
        return new RequestException(new RpcError(Code.ABORTED, message));
    }

    static void require(Replica replica, Feature feature) {
        if (!replica.supports(feature)) {
            throw notReady("the store needs feature level " + feature.level() + ": upgrade all members");
        }
    }

    /** No rate limit applies, because a client that cannot find a server loses its locks. */
    CompletionStage<ServerState> probe(Caller caller, StoreProbe request) {
        KeyLayout.Prefixed layout;
        try {
            layout = KeyLayout.below(request.getKeyPrefix());
        } catch (IllegalArgumentException e) {
            throw invalid(String.valueOf(e.getMessage()));
        }
        if (!replica.raftStatus().hasLeader()) {
            throw notReady("this member has no leader, which needs a majority of the members");
        }
        KeyRange range = KeyRange.ofPrefix(layout.prefix().toByteArray());
        Need need = new Need.OnRange(range, (rights, attached) -> rights.mayReadAny(range));
        return replica.read(caller, Need.NOTHING, Freshness.LINEARIZABLE, Length.SHORT, store -> store)
                .thenCompose(store -> {
                    require(replica, layout.hasNamespace() ? Feature.NAMESPACE_STORES : Feature.STORE_CLIENTS);
                    return replica.require(caller, need)
                            .thenCompose(allowed -> fixTokenOffset(store))
                            .thenApply(any -> describe(store, layout));
                })
                .thenCompose(state -> replica.replication()
                        .handle((members, failure) ->
                                (failure == null ? state.setReplication(members) : state).build()));
    }

    private CompletionStage<?> fixTokenOffset(KvStore store) {
        return store.clientState().awaitsCommand()
                ? replica.writeUnaudited(KvCommand.Kind.TXN, TxnRequest.getDefaultInstance())
                : CompletableFuture.completedFuture(true);
    }

    private ServerState.Builder describe(KvStore store, KeyLayout.Prefixed layout) {
        if (store.storedSize(layout.importKey()) > 0) {
            throw notReady("an import is running or was interrupted: let 'kvctl store import' finish");
        }
        ServerState.Builder state = ServerState.newBuilder()
                .setRevision(store.currentRevision())
                .setHistoryId(store.history().id())
                .setIsRestored(store.history().origin() == StoreHistory.Origin.RESTORED)
                .setIsLeader(replica.leaderTerm() != 0)
                .setTerm(replica.term());
        StoreClientState stored = store.clientState();
        if (replica.supports(Feature.NUMBERED_WRITES)) {
            state.setNumberedWrites(stored.numberedWrites());
        }
        if (stored.startMillis() > 0) {
            state.setHistoryAgeMillis(Math.max(0, System.currentTimeMillis() - stored.startMillis()));
        }
        try {
            var unused = store.scan(
                    KeyRange.of(layout.tokenOffsetKey().toByteArray()),
                    0,
                    offset -> state.setTokenOffset(
                            Long.parseLong(offset.getValue().toStringUtf8().strip())));
        } catch (NumberFormatException e) {
            throw notReady("the value of " + layout.tokenOffsetKey().toStringUtf8() + " is not a number");
        }
        return state.setTokenOffset(Math.max(state.getTokenOffset(), stored.tokenOffset()));
    }

    private CompletionStage<StoreResult> read(Caller caller, StoreRead read) {
        boolean isGet = read.getKind() == StoreRead.Kind.GET;
        if (read.getKey().isEmpty()
                || isGet != read.getRangeEnd().isEmpty()
                || read.getRevision() < 0
                || read.getLimit() < 0) {
            throw invalid("a read needs a key, a range end unless it is a GET, and no negative revision or limit");
        }
        RangeRequest request = RangeRequest.newBuilder()
                .setKey(read.getKey())
                .setRangeEnd(read.getRangeEnd())
                .setRevision(read.getRevision())
                .setLimit(read.getLimit())
                .setCountOnly(read.getKind() == StoreRead.Kind.COUNT)
                .build();
        long known = read.getLocalFromRevision();
        boolean isLocal = known > 0 && known <= replica.revision() && replica.hasCaughtUp();
        return replica.read(
                caller,
                Need.of(request),
                isLocal ? Freshness.LOCAL : Freshness.LINEARIZABLE,
                isGet ? Length.SHORT : Length.LONG,
                store -> switch (read.getKind()) {
                    case GET, COUNT -> resultOf(store.range(request));
                    case PAGE -> resultOf(store.page(request, PAGE_BYTES));
                    case UNCHANGED_THROUGH ->
                        number(store.unchangedThrough(
                                KeyRange.of(
                                        read.getKey().toByteArray(),
                                        read.getRangeEnd().toByteArray()),
                                read.getRevision()));
                    case UNRECOGNIZED -> throw invalid("unknown kind of read: " + read.getKindValue());
                });
    }

    static StoreResult resultOf(KvResult result) {
        if (result.isError()) {
            throw new RequestException(EtcdErrors.of(result));
        }
        return StoreResult.newBuilder()
                .setRevision(result.revision())
                .setBody(UnsafeByteOperations.unsafeWrap(result.body()))
                .build();
    }

    private static StoreResult number(long number) {
        return StoreResult.newBuilder().setNumber(number).build();
    }
}
