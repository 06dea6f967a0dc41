package io.fairlead.server.adapter.consul;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.fairlead.server.api.http.ImportReport;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.api.http.WebRoutes;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Imports the output of {@code consul kv export}. Reports what would change, and writes only with {@code ?apply}. */
record KvImportRoutes(KvTxnExecutor executor) {
    private static final int BATCH_KEYS = 100;
    private static final int BATCH_BYTES = 256 << 10;

    void addTo(WebRoutes routes) {
        routes.add("POST", ConsulRoutes.ROOT + "/import", ConsulResponses.withJsonBody(this::importKeys));
    }

    private CompletionStage<WebResponse> importKeys(WebRequest request) {
        List<KvOperation> operations = parseExport(JsonBody.parse(request.body()));
        boolean applies = request.query().isEnabled("apply");
        ImportReport report = new ImportReport();
        // Every batch is read before the first is written, so that a missing permission or a limit changes nothing.
        return inBatches(
                        operations,
                        batch -> executor.read(request.caller(), batch, snapshot -> compare(batch, snapshot, report)))
                .thenCompose(any ->
                        inBatches(applies ? operations : List.of(), batch -> executor.write(request.caller(), batch)))
                .thenApply(any -> report.toResponse(applies));
    }

    private static void compare(List<KvOperation> operations, ConsulKvSnapshot snapshot, ImportReport report) {
        for (KvOperation operation : operations) {
            KeyState current = snapshot.key(operation.key());
            report.add(
                    operation.key(),
                    current.exists(),
                    current.exists() && current.value.equals(operation.value()) && current.flags == operation.flags());
        }
    }

    private static List<KvOperation> parseExport(JsonBody export) {
        if (!export.json().isArray()) {
            throw new WebException(
                    400, "invalid Consul export: expected a JSON array of objects with key, flags and value");
        }
        List<KvOperation> operations = new ArrayList<>();
        for (JsonBody one : export.elements()) {
            if (one.get("Key").text().isEmpty()) {
                throw new WebException(400, "entry " + (operations.size() + 1) + " of the export has no key");
            }
            operations.add(KvRoutes.parseOperation("set", one));
        }
        return operations;
    }

    /** A key that already has the value is not written, so an interrupted import can be repeated. */
    private static CompletionStage<?> inBatches(
            List<KvOperation> operations, Function<List<KvOperation>, CompletionStage<?>> action) {
        int count = 0;
        for (int bytes = 0; count < Math.min(BATCH_KEYS, operations.size()) && bytes < BATCH_BYTES; count++) {
            // A write names its key in several companion records.
            bytes += operations.get(count).value().size()
                    + 16 * operations.get(count).key().length();
        }
        List<KvOperation> rest = operations.subList(count, operations.size());
        return operations.isEmpty()
                ? completedFuture(true)
                : action.apply(operations.subList(0, count)).thenCompose(done -> inBatches(rest, action));
    }
}
