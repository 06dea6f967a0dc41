package io.fairlead.server.adapter.consul;

import io.fairlead.server.api.http.BatchedImport;
import io.fairlead.server.api.http.ImportReport;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.WritePlan;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Imports the output of {@code consul kv export}. Reports what would change, and writes only with {@code ?apply}. */
record KvImportRoutes(Replica replica, KvTxnExecutor executor) {
    private static final int BATCH_BYTES = 512 << 10;

    void addTo(ConsulRouter routes) {
        routes.addJson("POST", "/import", this::importKeys);
    }

    private CompletionStage<WebResponse> importKeys(WebRequest request, JsonBody export) {
        List<KvOperation> operations = parseExport(export);
        boolean applies = request.query().isEnabled("apply");
        ImportReport report = new ImportReport();
        // A write names its key in several companion records.
        BatchedImport<KvOperation> batches = new BatchedImport<>(
                operations,
                KvOperation::key,
                operation -> operation.value().size() + 16L * operation.key().length(),
                Math.min(BATCH_BYTES, replica.admission().sizes().maxRequestBytes() / 3));
        WritePlan plan = new WritePlan(replica, request.caller());
        Function<List<KvOperation>, CompletionStage<?>> check =
                batch -> executor.plan(plan, batch, snapshot -> compare(batch, snapshot, report));
        // A key that already has the value is not written, so an interrupted import can be repeated.
        CompletionStage<?> done = applies
                ? batches.write(plan, check, batch -> executor.write(plan.caller(), batch))
                : batches.forEach(check);
        return done.thenApply(any -> report.toResponse(applies));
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
        // The last entry of a key replaces earlier ones, so that the key counts only once toward a quota.
        Map<String, KvOperation> operations = new LinkedHashMap<>();
        int number = 0;
        for (JsonBody one : export.elements()) {
            number++;
            if (one.get("Key").text().isEmpty()) {
                throw new WebException(400, "entry " + number + " of the export has no key");
            }
            operations.put(one.get("Key").text(), KvRoutes.parseOperation("set", one));
        }
        return List.copyOf(operations.values());
    }
}
