package io.fairlead.cli.kvctl.zookeeper;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.cli.kvctl.client.CallException;
import io.fairlead.cli.kvctl.client.HttpApiClient;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.cli.kvctl.output.ProgressBar;
import io.fairlead.cli.kvctl.output.Terminal;
import io.fairlead.kv.RestoredRevisions;
import io.fairlead.kv.proto.TreeOp;
import io.fairlead.kv.proto.TreeOp.OnConflict;
import io.fairlead.kv.proto.TreeWrite;
import io.fairlead.kv.tree.NodeImport;
import io.fairlead.kv.tree.TreePaths;
import io.fairlead.server.common.ByteSizes;
import io.fairlead.server.common.Json;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/** Sends the znodes of a source to a cluster in batches, first for a preview and then to be stored. */
public final class TreeImport {
    private static final String ROOT = "/znodes/import/";
    private static final int BATCH_NODES = 1_000;
    private static final int BATCH_BYTES = 256 << 10;

    /** The bytes reserved per import operation for its framing and for the fields that resolve a conflict. */
    private static final int OP_BYTES = 32;

    private final SourceLoader.Source source;
    private final OnConflict policy;
    private final HttpApiClient http;
    private final Terminal terminal;
    private final List<String> paths = new ArrayList<>();
    private final Map<String, JsonNode> conflicts = new HashMap<>();
    private long batchBytes;
    private int sent;
    private long unchanged;
    private long treeBytes;
    private long heapBytes;

    public TreeImport(SourceLoader.Source source, OnConflict policy, HttpApiClient http, Terminal terminal) {
        this.source = source;
        this.policy = policy;
        this.http = http;
        this.terminal = terminal;
    }

    /** Returns the cluster's remaining capacity for znodes. Fails if this user may not import. */
    public static JsonNode fetchCapacity(HttpApiClient http) {
        try {
            return http.send("GET", ROOT + "capacity", null);
        } catch (CallException e) {
            throw e.isUnsupported()
                    ? new CommandException(
                            e.exitCode(), e.getMessage() + "\n  or the member was started without --zookeeper-port")
                    : e;
        }
    }

    /** Compares the source, without the {@code excluded} subtrees, with the cluster. Writes nothing. */
    public ObjectNode preview(JsonNode capacity, List<String> excluded) {
        ObjectNode report = Json.MAPPER.createObjectNode().put("applied", false);
        report.set("source", source.description());
        ArrayNode conflictList = report.putArray("conflicts");
        ArrayNode problems = report.putArray("problems");
        selectPathsToImport(excluded, capacity, report, problems);
        int oversized = problems.size();
        batchBytes = Math.min(BATCH_BYTES, capacity.path("requestBytes").asLong());
        sendAllBatches("preview", response -> {
            unchanged += response.path("unchanged").asLong();
            treeBytes += response.path("treeBytes").asLong();
            heapBytes += response.path("heapBytes").asLong();
            response.path("problems").forEach(problems::add);
            response.path("conflicts").forEach(conflictList::add);
        });
        conflictList.forEach(conflict -> conflicts.put(conflict.path("path").asText(), conflict));
        long added = paths.size() - unchanged - conflicts.size() - (problems.size() - oversized);
        addCapacityProblems(capacity, added, problems);
        long revision = capacity.path("revision").asLong();
        return report.put("new", added)
                .put("unchanged", unchanged)
                .put("revision", revision)
                .put("nextRevision", Math.max(revision, source.afterZxid()) + 1);
    }

    private void selectPathsToImport(List<String> excluded, JsonNode capacity, ObjectNode report, ArrayNode problems) {
        ArrayNode ephemeral = report.putArray("ephemeral");
        ArrayNode reserved = report.putArray("reserved");
        for (String top : excluded) {
            if (!source.tree().nodes().containsKey(top)) {
                throw new CommandException(
                        CommandException.BAD_OPTION,
                        "invalid --exclude '" + top + "': ZooKeeper's data has no such znode");
            }
        }
        long excludedCount = 0;
        List<String> all = new ArrayList<>(source.tree().nodes().keySet());
        all.sort(TreeImport::compareDepthFirst);
        for (String path : all) {
            SourceNode node = sourceNodeAt(path);
            if (NodeImport.isReservedPath(path)) {
                if (!TreePaths.BUILT_IN.containsKey(path)) {
                    reserved.add(path);
                }
            } else if (excluded.stream().anyMatch(top -> path.equals(top) || path.startsWith(top + "/"))) {
                excludedCount++;
            } else if (node.isEphemeral()) {
                ephemeral.add(path);
            } else {
                findSizeLimitViolation(path, node, capacity)
                        .ifPresentOrElse(
                                reason -> problems.addObject().put("path", path).put("reason", reason),
                                () -> paths.add(path));
            }
        }
        report.put("excluded", excludedCount);
    }

    private static Optional<String> findSizeLimitViolation(String path, SourceNode node, JsonNode capacity) {
        int bytes = node.toImportOp(path).build().getSerializedSize();
        return describeExceededLimit(node.dataLength(), capacity.path("dataBytes"), "--zookeeper-max-buffer-bytes")
                .or(() -> describeExceededLimit(bytes, capacity.path("nodeBytes"), "the limit znodes_item"))
                .or(() -> describeExceededLimit(bytes, capacity.path("requestBytes"), "--max-request-bytes"));
    }

    private static Optional<String> describeExceededLimit(int bytes, JsonNode allowed, String limit) {
        return bytes > allowed.asLong()
                ? Optional.of(bytes + " bytes, but " + limit + " allows " + allowed.asLong())
                : Optional.empty();
    }

    /**
     * Orders paths depth-first, so that a container's children are imported before the cluster deletes the container as
     * empty.
     */
    private static int compareDepthFirst(String left, String right) {
        for (int i = 0; i < Math.min(left.length(), right.length()); i++) {
            char a = left.charAt(i);
            char b = right.charAt(i);
            if (a != b) {
                return a == '/' ? -1 : b == '/' ? 1 : a - b;
            }
        }
        return left.length() - right.length();
    }

    private void addCapacityProblems(JsonNode capacity, long added, ArrayNode problems) {
        Consumer<String> report =
                reason -> problems.addObject().put("path", "/").put("reason", reason);
        long nodes = capacity.path("nodes").asLong();
        if (added > Math.max(0, nodes)) {
            report.accept("the limit znodes_keys allows " + nodes + " more znodes");
        }
        reportIfBytesExceedLimit(treeBytes, capacity.path("treeBytes"), "the limit znodes_bytes", report);
        reportIfBytesExceedLimit(treeBytes, capacity.path("storeBytes"), "--quota-backend-bytes", report);
        reportIfBytesExceedLimit(heapBytes, capacity.path("heapBytes"), "the member's heap (-Xmx)", report);
        if (source.afterZxid() > capacity.path("revision").asLong()
                && RestoredRevisions.isClockBased(source.afterZxid())) {
            report.accept("zxid " + DataFiles.formatZxid(source.afterZxid()) + " is above the limit of 10^15");
        }
    }

    private static void reportIfBytesExceedLimit(long needed, JsonNode free, String limit, Consumer<String> report) {
        long available = Math.max(0, free.asLong());
        if (needed > available) {
            report.accept("the znodes need " + ByteSizes.format(needed) + ", but " + limit + " leaves "
                    + ByteSizes.format(available));
        }
    }

    /** Stores the znodes of the {@link #preview}. A znode that has changed since then is not replaced. */
    public void apply() {
        try {
            sendAllBatches("apply", response -> {});
        } catch (CallException e) {
            throw new CommandException(
                    e.exitCode(),
                    e.getMessage() + "\n  the import stopped after " + sent + " of " + paths.size()
                            + " znodes: run the command again to import the rest");
        }
    }

    private void sendAllBatches(String step, Consumer<JsonNode> onResponse) {
        sent = 0;
        try (ProgressBar progress = new ProgressBar(terminal, step.equals("apply") ? "import" : step, paths.size())) {
            while (sent < paths.size()) {
                progress.update(sent);
                TreeWrite batch = nextBatch();
                onResponse.accept(http.postBytes(ROOT + step, batch.toByteArray()));
                sent += batch.getOpsCount();
            }
        }
    }

    private TreeWrite nextBatch() {
        TreeWrite.Builder batch = TreeWrite.newBuilder().setAfterZxid(source.afterZxid());
        long bytes = 0;
        for (String path : paths.subList(sent, Math.min(paths.size(), sent + BATCH_NODES))) {
            TreeOp op = toImportOp(path);
            bytes += op.getSerializedSize() + OP_BYTES;
            if (bytes > batchBytes && batch.getOpsCount() > 0) {
                break;
            }
            batch.addOps(op);
        }
        return batch.build();
    }

    private TreeOp toImportOp(String path) {
        TreeOp.Builder op = sourceNodeAt(path).toImportOp(path);
        JsonNode conflict = conflicts.get(path);
        if (conflict != null) {
            op.setMzxid(conflict.path("mzxid").asLong())
                    .setVersion(conflict.path("aversion").asInt());
        }
        return op.setOnConflict(conflict != null || policy == OnConflict.KEEP ? policy : OnConflict.FAIL)
                .build();
    }

    private SourceNode sourceNodeAt(String path) {
        return Objects.requireNonNull(source.tree().nodes().get(path));
    }
}
