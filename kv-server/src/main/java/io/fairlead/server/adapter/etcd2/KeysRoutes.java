package io.fairlead.server.adapter.etcd2;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.fairlead.kv.Feature;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.auth.Rights;
import io.fairlead.kv.proto.AtomicWriteRequest;
import io.fairlead.kv.proto.Member;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.proto.TxnResponse;
import io.fairlead.server.adapter.etcd2.KeysException.Kind;
import io.fairlead.server.adapter.shared.WaitGuard;
import io.fairlead.server.api.http.RoutePolicy;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.api.http.WebRoutes;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.limits.WorkerPools;
import io.fairlead.server.replica.AtomicWrites;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.OptimisticUpdate;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import io.fairlead.server.replica.StoreOps;
import io.fairlead.server.replica.UpdateQueues;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Serves the etcd v2 API under {@code /v2}. */
public final class KeysRoutes {
    private final Replica replica;
    private final WaitGuard guard;
    private final KeysMetrics metrics;
    private final UpdateQueues<String> appends = new UpdateQueues<>();

    /** Creates routes backed by the store of {@code replica}. */
    public KeysRoutes(Replica replica, PrometheusRegistry registry) {
        this.metrics = new KeysMetrics(registry);
        this.replica = replica;
        this.guard = new WaitGuard(replica);
    }

    /** Adds the routes. */
    public void addTo(WebRoutes table) {
        WebRoutes routes = table.with(
                RoutePolicy.DEFAULT.withErrors(failure -> KeysException.toResponse(failure, replica.revision())));
        for (String method : List.of("GET", "PUT", "POST", "DELETE")) {
            routes.add(method, "/v2/keys/{key*}", request -> {
                metrics.countReceived(method);
                long index = replica.revision(); // Clients watch from this index if a key is not found.
                MemoryBudget.Account account = replica.memory().open(MemoryBudget.Use.RESPONSES);
                return completedFuture(request)
                        .thenCompose(this::parse)
                        .thenCompose(parsed -> execute(parsed, account))
                        .whenComplete((response, failure) -> account.close())
                        .exceptionally(failure -> {
                            WebResponse response = KeysException.toResponse(failure, index);
                            metrics.countFailure(method, response.status());
                            return response;
                        });
            });
        }
        routes.add("GET", "/v2/members", request -> members(request).thenApply(KeysRoutes::membersResponse));
        routes.add(
                "GET",
                "/v2/machines",
                request -> members(request)
                        .thenApply(all -> WebResponse.text(
                                200,
                                all.stream()
                                        .flatMap(member -> member.getClientURLsList().stream())
                                        .collect(Collectors.joining(", ")))));
    }

    private CompletionStage<WebResponse> execute(KeysRequest request, MemoryBudget.Account account) {
        long startNanos = System.nanoTime();
        boolean isRead = request.method().equals("GET");
        return (isRead ? get(request, account) : enqueueWrite(request, account)).thenApply(response -> {
            if (!isRead || !request.flag("wait")) {
                metrics.recordSuccess(request.method(), startNanos);
            }
            return response;
        });
    }

    private CompletionStage<List<Member>> members(WebRequest request) {
        return replica.members(request.caller(), Freshness.LOCAL);
    }

    private static WebResponse membersResponse(List<Member> members) {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        for (Member member : members) {
            json.withArrayProperty("members")
                    .addObject()
                    .put("id", Long.toHexString(member.getID()))
                    .put("name", member.getName())
                    .putPOJO("peerURLs", member.getPeerURLsList())
                    .putPOJO("clientURLs", member.getClientURLsList());
        }
        return WebResponse.json(200, json + "\n");
    }

    /** A large form is parsed only for a caller who may use the path, and not on the event loop. */
    private CompletionStage<KeysRequest> parse(WebRequest request) {
        int bytes = request.body().plain().length;
        if (bytes <= WorkerPools.INLINE_BYTES) {
            return completedFuture(KeysRequest.of(request));
        }
        return replica.require(request.caller(), permission(request.method(), KeysRequest.pathOf(request)))
                .thenCompose(any -> WorkerPools.costly(bytes, () -> KeysRequest.of(request)));
    }

    private static Need permission(String method, String path) {
        return method.equals("GET") ? NodeTree.readPermission(path) : NodeTree.writePermission(path);
    }

    /** Reads the tree as the caller may see it. */
    private <T> CompletionStage<T> read(
            KeysRequest keysRequest, MemoryBudget.Account account, Function<NodeTree, T> read) {
        account.release(account.bytes()); // Nothing is left of an earlier attempt.
        return replica.read(
                keysRequest.caller(),
                permission(keysRequest.method(), keysRequest.path()),
                Freshness.LINEARIZABLE,
                Length.LONG,
                store -> read.apply(new NodeTree(
                        store,
                        store.currentRevision(),
                        replica.rights(keysRequest.caller()),
                        replica.memory(),
                        account)));
    }

    private CompletionStage<KeysMutation> prepare(KeysRequest keysRequest, MemoryBudget.Account account, long lease) {
        return read(
                keysRequest,
                account,
                tree -> new KeysMutation(keysRequest, tree.seenBy(Rights.ALL), tree.viewer(), lease));
    }

    private CompletionStage<WebResponse> get(KeysRequest keysRequest, MemoryBudget.Account account) {
        Kind.INVALID_FIELD.throwIf(
                keysRequest.flag("stream"), "stream is not supported; repeat the request with waitIndex instead");
        long from = keysRequest.index("waitIndex");
        CompletionStage<CompletionStage<KeysResult>> result = keysRequest.flag("wait")
                ? read(keysRequest, account, tree -> tree)
                        .thenApply(now -> KeysWatch.awaitEvent(
                                from == 0 ? now.revision() + 1 : from, keysRequest, now, replica, guard))
                : read(
                        keysRequest,
                        account,
                        tree -> new KeysListing(tree, keysRequest.path(), keysRequest.flag("recursive")).read());
        return result.thenCompose(found -> found).thenCompose(found -> found.toResponse(replica, 200));
    }

    /** A POST names its key after the revision that it has read, so two of them in one directory always conflict. */
    private CompletionStage<WebResponse> enqueueWrite(KeysRequest keysRequest, MemoryBudget.Account account) {
        return keysRequest.method().equals("POST")
                ? appends.run(keysRequest.path(), () -> write(keysRequest, account))
                : write(keysRequest, account);
    }

    /** Validates the request before granting its lease, so that an invalid request creates none. */
    private CompletionStage<WebResponse> write(KeysRequest keysRequest, MemoryBudget.Account account) {
        if (keysRequest.ttl() == 0) {
            return write(keysRequest, account, 0);
        }
        return prepare(keysRequest, account, 0)
                .thenCompose(possible -> StoreOps.grantLease(replica, keysRequest.caller(), keysRequest.ttl()))
                .thenCompose(lease -> write(keysRequest, account, lease));
    }

    private CompletionStage<WebResponse> write(KeysRequest keysRequest, MemoryBudget.Account account, long lease) {
        return OptimisticUpdate.run(
                keysRequest.path(),
                attempt -> prepare(keysRequest, account, lease)
                        .thenCompose(mutation -> commit(keysRequest.caller(), mutation)
                                .thenCompose(response -> response.getSucceeded() && !mutation.isPreparatoryWrite
                                        ? mutation.respond(response, replica).thenApply(Optional::of)
                                        : completedFuture(Optional.empty()))));
    }

    /**
     * The permission on the node covers its markers, the record of the action and the hierarchy compares. Members of the
     * previous release check every key instead, so during a rolling upgrade those compares may be omitted.
     */
    private CompletionStage<TxnResponse> commit(Caller caller, KeysMutation mutation) {
        TxnRequest own = mutation.txn.build();
        TxnRequest.Builder all = own.toBuilder().addAllCompare(mutation.hierarchyCompares);
        // A deletion also writes the record of its action, which a full store has to accept.
        AtomicWriteRequest.Builder write = AtomicWriteRequest.newBuilder()
                .setTxn(all)
                .setIgnoresQuota(mutation.isDeletion())
                .addPermissionKeys(ByteString.copyFromUtf8(mutation.key));
        if (!replica.supports(Feature.ETCD2_HIERARCHY_CHECKS) && !replica.allows(caller, Need.of(all.build()))) {
            write.setTxn(own);
        }
        return AtomicWrites.execute(replica, caller, write.build());
    }
}
