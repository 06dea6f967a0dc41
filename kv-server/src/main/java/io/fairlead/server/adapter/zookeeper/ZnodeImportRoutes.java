package io.fairlead.server.adapter.zookeeper;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.InvalidProtocolBufferException;
import io.fairlead.kv.Feature;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.RestoredRevisions;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.limit.DefaultLimit;
import io.fairlead.kv.limit.Limit;
import io.fairlead.kv.limit.Limit.Kind;
import io.fairlead.kv.limit.Usage;
import io.fairlead.kv.proto.TreeOp;
import io.fairlead.kv.proto.TreeRequest;
import io.fairlead.kv.proto.TreeWrite;
import io.fairlead.kv.proto.TreeWriteResult;
import io.fairlead.kv.proto.Znode;
import io.fairlead.kv.proto.ZnodeAcl;
import io.fairlead.kv.tree.NodeImport;
import io.fairlead.kv.tree.NodeImport.Outcome;
import io.fairlead.kv.tree.TreeException.Reason;
import io.fairlead.kv.tree.TreePaths;
import io.fairlead.server.api.http.RoutePolicy;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.api.http.WebRoutes;
import io.fairlead.server.common.Json;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The routes of {@code kvctl zookeeper import}, for administrators. A request is one batch of nodes, as a serialized
 * {@link TreeWrite}. The member keeps nothing between requests, so any member can take the next one.
 *
 * <p><b>Threads:</b> any.
 */
record ZnodeImportRoutes(Replica replica, TreeCache treeCache, ZooKeeperOptions options) {
    /** The rest of a request, and of a stored record. */
    private static final int ENVELOPE_BYTES = 128;

    void addTo(WebRoutes routes) {
        routes.add("GET", "/znodes/import/capacity", this::capacity)
                .with(RoutePolicy.DEFAULT.withBodyBytes(any -> options.raisedCommandBytes()))
                .add("POST", "/znodes/import/preview", this::preview)
                .add("POST", "/znodes/import/apply", this::apply);
    }

    /** Reports how much this member can still take. */
    private CompletionStage<WebResponse> capacity(WebRequest request) {
        return treeCache
                .sync(request.caller(), Need.ROOT)
                .thenCompose(any ->
                        replica.read(request.caller(), Need.ROOT, Freshness.LOCAL, Length.SHORT, this::capacity));
    }

    private WebResponse capacity(KvStore store) {
        requireFeatureLevel();
        Limit limit = store.limits().effective(DefaultLimit.ZNODES);
        Usage used = store.limits().usage(DefaultLimit.ZNODES);
        long quota = replica.quotaBytes();
        long requestBytes = Math.max(replica.admission().sizes().maxRequestBytes(), options.raisedCommandBytes());
        return respond(Json.MAPPER
                .createObjectNode()
                .put("revision", store.currentRevision())
                .put("requestBytes", requestBytes - ENVELOPE_BYTES)
                .put("dataBytes", options.maxBufferBytes())
                .put("nodeBytes", limit.max(Kind.ITEM) - ENVELOPE_BYTES)
                .put("nodes", limit.max(Kind.KEYS) - used.keys())
                .put("treeBytes", limit.max(Kind.BYTES) - used.bytes())
                .put("storeBytes", quota < 0 ? Long.MAX_VALUE : quota - store.dbSizeInUseBytes())
                .put(
                        "heapBytes",
                        replica.indexes().allowedBytes() - replica.indexes().neededBytes()));
    }

    /** Lists the nodes of a batch that are not new, and what the batch would add. Writes nothing. */
    private CompletionStage<WebResponse> preview(WebRequest request) {
        return treeCache
                .sync(request.caller(), Need.ROOT)
                .thenApplyAsync(any -> preview(parse(request), treeCache.loadedTree()), treeCache.loop());
    }

    private WebResponse preview(TreeWrite batch, DataTree tree) {
        ObjectNode json = Json.MAPPER.createObjectNode();
        ArrayNode conflicts = json.putArray("conflicts");
        ArrayNode problems = json.putArray("problems");
        int unchanged = 0;
        long treeBytes = 0;
        long heapBytes = 0;
        for (TreeOp op : batch.getOpsList()) {
            Znode existing = tree.find(op.getPath());
            Optional<String> problem = problem(op, existing);
            if (problem.isPresent()) {
                problems.addObject().put("path", op.getPath()).put("reason", problem.get());
                continue;
            }
            Znode node = NodeImport.toStoredNode(op.getNode());
            Outcome outcome = NodeImport.compareWithExisting(op.getPath(), node, existing);
            if (outcome == Outcome.UNCHANGED) {
                unchanged++;
                continue;
            }
            if (existing != null && outcome == Outcome.CONFLICT) {
                conflicts
                        .addObject()
                        .put("path", op.getPath())
                        .put("reason", difference(node, existing))
                        .put("mzxid", existing.getMzxid())
                        .put("aversion", existing.getAversion());
                if (op.getOnConflict() == TreeOp.OnConflict.KEEP) {
                    continue;
                }
            }
            treeBytes +=
                    node.toBuilder().setImportedRevision(Long.MAX_VALUE).build().getSerializedSize()
                            + (existing == null
                                    ? TreePaths.nodeKey(op.getPath()).length
                                    : -existing.getSerializedSize());
            heapBytes += tree.growth(op.toBuilder().setNode(node).build())
                    + (op.getChildren().getCreated() == 0 ? 0 : DataTree.sizeOfEntry(op.getPath()));
        }
        return respond(
                json.put("unchanged", unchanged).put("treeBytes", treeBytes).put("heapBytes", heapBytes));
    }

    private static String difference(Znode node, Znode existing) {
        boolean hasOtherData =
                node.hasData() != existing.hasData() || !node.getData().equals(existing.getData());
        boolean hasOtherAcl = !node.getAclList().equals(existing.getAclList());
        return (hasOtherData ? "data, " : "") + (hasOtherAcl ? "ACL, " : "") + "Stat";
    }

    /** Why a node cannot be imported, whatever the policy for conflicts is. */
    private Optional<String> problem(TreeOp op, @Nullable Znode existing) {
        if (!TreePaths.isValid(op.getPath()) || NodeImport.isReservedPath(op.getPath())) {
            return Optional.of("the path is invalid or reserved");
        }
        if (!ZooKeeperLimits.allowsPath(op.getPath())) {
            return Optional.of("the path has more than " + ZooKeeperLimits.PATH_LENGTH.max() + " characters or "
                    + ZooKeeperLimits.PATH_DEPTH.max() + " levels");
        }
        if (existing != null && existing.getOwner() != 0) {
            return Optional.of("an ephemeral znode of the cluster has this path");
        }
        List<ZnodeAcl> acl = op.getNode().getAclList();
        if (NodeImport.isValidAcl(acl)) {
            return Optional.empty();
        }
        // The id is left out, because that of a digest is the hash of a password.
        return Optional.of(acl.stream()
                .filter(entry -> !NodeImport.isValidAcl(List.of(entry)))
                .findFirst()
                .map(entry -> "an ACL entry of the scheme '" + entry.getScheme() + "' is not supported")
                .orElse("the ACL has " + acl.size() + " entries, must have 1 to " + ZooKeeperLimits.ACL_ENTRIES.max()));
    }

    /** Imports all nodes of a batch in one revision, or none. */
    private CompletionStage<WebResponse> apply(WebRequest request) {
        return replica.require(request.caller(), Need.ROOT).thenCompose(any -> {
            requireFeatureLevel();
            TreeWrite batch = parse(request);
            long zxid = batch.getAfterZxid();
            if (zxid > replica.revision() && RestoredRevisions.isClockBased(zxid)) {
                throw new WebException(400, "zxid 0x" + Long.toHexString(zxid) + " is too high: the limit is 10^15");
            }
            for (TreeOp op : batch.getOpsList()) {
                problem(op, null).ifPresent(reason -> {
                    throw new WebException(400, op.getPath() + ": " + reason);
                });
            }
            return treeCache
                    .write(request.caller(), TreeRequest.newBuilder().addWrites(batch))
                    .thenApply(results -> toResponse(batch, results.get(0)));
        });
    }

    private static WebResponse toResponse(TreeWrite batch, TreeWriteResult result) {
        if (result.getError() == 0) {
            return respond(Json.MAPPER.createObjectNode().put("revision", result.getRevision()));
        }
        Reason reason = Reason.of(result.getError());
        String path = batch.getOps(Math.min(result.getOpsCount(), batch.getOpsCount() - 1))
                .getPath();
        throw switch (reason) {
            case NODE_EXISTS -> new WebException(409, path + " was created or changed after the preview");
            case NO_NODE, NO_CHILDREN_FOR_EPHEMERALS ->
                new WebException(409, "the parent of " + path + " was deleted during the import");
            default ->
                new WebException(
                        400,
                        path + ": " + reason.name().toLowerCase(Locale.ROOT).replace('_', ' '));
        };
    }

    private void requireFeatureLevel() {
        if (!replica.supports(Feature.ZNODE_IMPORT)) {
            throw new WebException(
                    409,
                    "an import needs feature level " + Feature.ZNODE_IMPORT.level() + ", the cluster has "
                            + replica.featureLevel() + "; upgrade all members");
        }
    }

    private static TreeWrite parse(WebRequest request) {
        try {
            TreeWrite batch = DiscardUnknownFieldsParser.wrap(TreeWrite.parser())
                    .parseFrom(request.body().plain());
            ZooKeeperLimits.MULTI_OPS.check(batch.getOpsCount());
            if (batch.getOpsCount() > 0 && batch.getOpsList().stream().allMatch(ZnodeImportRoutes::isImport)) {
                return batch;
            }
        } catch (InvalidProtocolBufferException e) {
            // reported below
        }
        throw new WebException(400, "the body is not a batch of znodes; use 'kvctl zookeeper import'");
    }

    private static boolean isImport(TreeOp op) {
        return op.getType() == TreeOp.Type.IMPORT && !op.getSequential() && !op.getHidesRegistry();
    }

    private static WebResponse respond(ObjectNode json) {
        return WebResponse.json(200, json + "\n");
    }
}
