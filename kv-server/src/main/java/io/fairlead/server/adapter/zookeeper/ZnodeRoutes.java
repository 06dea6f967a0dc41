package io.fairlead.server.adapter.zookeeper;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.proto.TreeOp;
import io.fairlead.kv.proto.TreeOpResult;
import io.fairlead.kv.proto.TreeRequest;
import io.fairlead.kv.proto.TreeWrite;
import io.fairlead.kv.proto.TreeWriteResult;
import io.fairlead.kv.proto.Znode;
import io.fairlead.kv.proto.ZnodeAcl;
import io.fairlead.kv.proto.ZnodeChildren;
import io.fairlead.kv.tree.Acls;
import io.fairlead.kv.tree.TreeException;
import io.fairlead.kv.tree.TreeException.Reason;
import io.fairlead.kv.tree.TreePaths;
import io.fairlead.server.api.http.HttpBody;
import io.fairlead.server.api.http.WebErrors;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.api.http.WebHandler;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.api.http.WebRoutes;
import io.fairlead.server.common.Failures;
import io.fairlead.server.common.Json;
import io.fairlead.server.limits.LimitExceededException;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.limits.ResponseBuffer;
import io.fairlead.server.limits.WorkerPools;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.OptimisticUpdate;
import io.fairlead.server.replica.Replica;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** HTTP routes for znodes, with the paths and parameters of ZooKeeper's REST gateway. <b>Threads:</b> any. */
record ZnodeRoutes(Replica replica, TreeCache treeCache, ServiceTree services, Executor loop) {
    void addTo(WebRoutes routes) {
        String nodes = "/znodes/v1/{path*}";
        routes.add("GET", nodes, withPath(this::get))
                .add("POST", nodes, withPath(this::create))
                .add("PUT", nodes, withPath(this::set))
                .add("DELETE", nodes, withPath(this::delete));
    }

    private static WebHandler withPath(BiFunction<WebRequest, String, CompletionStage<WebResponse>> handler) {
        return request -> {
            String rawPath = "/" + request.parameter("path") + "/"
                    + request.query().find("name").orElse("");
            String path = rawPath.replaceAll("/+", "/").replaceFirst("(?<=.)/$", "");
            ZooKeeperLimits.HTTP_PATH.check(path.length());
            ZooKeeperLimits.HTTP_DATA.check(request.body().plain().length);
            return handler.apply(request, path)
                    .exceptionally(failure -> Failures.unwrap(failure) instanceof TreeException known
                            ? errorResponse(known.reason(), path)
                            : WebErrors.of(failure));
        };
    }

    private static WebResponse errorResponse(Reason reason, String path) {
        int status = switch (reason) {
            case NO_NODE -> 404;
            case NO_AUTH -> 403;
            case NODE_EXISTS, NOT_EMPTY -> 409;
            case BAD_VERSION -> 412;
            case QUOTA_EXCEEDED -> 429;
            default -> 400;
        };
        return WebErrors.of(
                status, path + ": " + reason.name().toLowerCase(Locale.ROOT).replace('_', ' '));
    }

    private ZnodeRights rights(Caller caller) {
        return new ZnodeRights(replica.rights(caller), services);
    }

    private List<ZnodeAcl> identities(Caller caller) {
        return Stream.concat(
                        Stream.of(AclIdentities.ofAddress(caller.address())),
                        rights(caller).identity())
                .toList();
    }

    private CompletionStage<WebResponse> get(WebRequest request, String path) {
        boolean listsChildren = "children".equals(request.query().get("view"));
        return treeCache
                .sync(
                        request.caller(),
                        ZnodeRights.need(services, path, listsChildren ? ZnodeRights::maySee : ZnodeRights::mayRead))
                .thenComposeAsync(any -> read(request, path, listsChildren), loop);
    }

    private CompletionStage<WebResponse> read(WebRequest request, String path, boolean listsChildren) {
        TreeView tree = new TreeView(treeCache.loadedTree(), rights(request.caller()), 0);
        Znode node = TreeView.require(
                tree.find(path),
                Acls.READ,
                tree.rights().readsDespiteAcl(path) ? List.of(Acls.ROOT) : identities(request.caller()));
        ObjectNode json = Json.MAPPER.createObjectNode().put("path", path);
        if (listsChildren) {
            String[] names = tree.childNames(path).toArray(String[]::new);
            return render(8L * names.length, () -> {
                Arrays.sort(names);
                return json.putPOJO("children", names);
            });
        }
        ByteString data = node.getData();
        if (request.query().isEnabled("raw")
                || "application/octet-stream".equals(request.headers().get("accept"))) {
            return CompletableFuture.completedFuture(
                    WebResponse.of(200, "application/octet-stream", HttpBody.of(data.toByteArray())));
        }
        ZnodeChildren stats = tree.childStats(path, node);
        return render(
                data.size(),
                () -> withStat(
                        data.isValidUtf8()
                                ? json.put("data", data.toStringUtf8())
                                : json.put("data64", data.toByteArray()),
                        node,
                        stats));
    }

    /** Builds a response off the event loop. {@code keptBytes} is the memory that it holds until then. */
    private CompletionStage<WebResponse> render(long keptBytes, Supplier<ObjectNode> json) {
        MemoryBudget.Account kept = replica.memory().open(MemoryBudget.Use.RESPONSES);
        if (keptBytes > MemoryBudget.SMALL_BYTES) {
            kept.reserve(keptBytes);
        }
        return CompletableFuture.supplyAsync(
                () -> {
                    try (kept;
                            ResponseBuffer out = new ResponseBuffer(replica.memory())) {
                        Json.MAPPER
                                .writer()
                                .without(JsonGenerator.Feature.AUTO_CLOSE_TARGET)
                                .writeValue(out, json.get());
                        out.write('\n');
                        return WebResponse.of(200, WebResponse.JSON, HttpBody.of(out.toByteArray()));
                    } catch (IOException e) {
                        throw e.getCause() instanceof LimitExceededException exceeded
                                ? exceeded
                                : new UncheckedIOException(e);
                    }
                },
                WorkerPools.RENDER);
    }

    private static ObjectNode withStat(ObjectNode json, Znode node, ZnodeChildren children) {
        json.put("czxid", node.getCzxid())
                .put("mzxid", node.getMzxid())
                .put("ctime", node.getCtime())
                .put("mtime", node.getMtime());
        json.put("version", node.getVersion())
                .put("cversion", Jute.cversion(children))
                .put("aversion", node.getAversion());
        json.put("ephemeralOwner", node.getOwner())
                .put("numChildren", children.getPresent())
                .put("pzxid", children.getPzxid());
        return json;
    }

    /** Creates a node and any missing ancestors. */
    private CompletionStage<WebResponse> create(WebRequest request, String path) {
        if (request.query().isEnabled("ephemeral")) {
            throw new WebException(
                    400,
                    "ephemeral znodes are not supported over HTTP; use ?ttl=SECONDS and write the znode again"
                            + " before it expires");
        }
        ZooKeeperLimits.checkPath(path);
        Znode.Builder node = Znode.newBuilder()
                .setData(ByteString.copyFrom(request.body().plain()))
                .setTtlMillis(1000 * request.query().number("ttl", 0, 1, 1_000_000_000));
        TreeOp createOp = TreeOps.create(path, node).toBuilder()
                .setSequential(request.query().isEnabled("sequence"))
                .build();
        return OptimisticUpdate.run(
                "the parents of " + path,
                attempt -> treeCache
                        .sync(request.caller(), Need.USER)
                        .thenComposeAsync(any -> createWithParents(request, path, createOp), loop));
    }

    /** The result is empty if a parent was created or deleted since the tree was read. */
    private CompletionStage<Optional<WebResponse>> createWithParents(WebRequest request, String path, TreeOp createOp) {
        TreeWrite.Builder all = TreeWrite.newBuilder();
        TreeOps.ancestors(path).stream()
                .filter(ancestor -> treeCache.tree().find(ancestor) == null)
                .forEach(ancestor -> all.addOps(TreeOps.create(ancestor, TreePaths.UNWRITTEN.toBuilder())));
        int parents = all.getOpsCount();
        return execute(request, all.addOps(createOp)).thenApply(result -> {
            boolean isOutdated = result.getError() == Reason.NO_NODE.code()
                    || (result.getError() == Reason.NODE_EXISTS.code() && result.getOpsCount() < parents);
            return isOutdated ? Optional.empty() : Optional.of(toResponse(201, result));
        });
    }

    private CompletionStage<WebResponse> set(WebRequest request, String path) {
        return write(
                request,
                200,
                TreeOps.setData(path, ByteString.copyFrom(request.body().plain())));
    }

    private CompletionStage<WebResponse> delete(WebRequest request, String path) {
        return write(request, 204, TreeOps.delete(path));
    }

    private CompletionStage<WebResponse> write(WebRequest request, int status, TreeOp.Builder op) {
        op.setVersion((int) request.query().number("version", -1, -1, Integer.MAX_VALUE));
        return execute(request, TreeWrite.newBuilder().addOps(op)).thenApply(result -> toResponse(status, result));
    }

    /** Executes all operations of a write, or none. */
    private CompletionStage<TreeWriteResult> execute(WebRequest request, TreeWrite.Builder write) {
        Caller caller = request.caller();
        ZnodeRights rights = rights(caller);
        TreeWrite annotated = rights.annotate(write.build(), replica.featureLevel());
        TreeRequest.Builder command = TreeRequest.newBuilder()
                .addAllIdentities(rights.writesDespiteAcl(annotated) ? List.of(Acls.ROOT) : identities(caller))
                .addWrites(annotated);
        boolean deregisters = TreeOps.deregisters(annotated, treeCache.tree(), services);
        return TreeOps.writeIfAllowed(
                        replica, treeCache, deregisters ? replica.withoutRateLimit(caller) : caller, command)
                .thenApply(results -> results.get(0));
    }

    /** Reports the result of the last operation. */
    private static WebResponse toResponse(int status, TreeWriteResult result) {
        if (result.getError() != 0) {
            throw new TreeException(Reason.of(result.getError()));
        }
        TreeOpResult done = result.getOps(result.getOpsCount() - 1);
        return done.hasNode()
                ? WebResponse.json(
                        status,
                        withStat(
                                        Json.MAPPER.createObjectNode().put("path", done.getPath()),
                                        done.getNode(),
                                        done.getChildren())
                                + "\n")
                : WebResponse.empty(status);
    }
}
