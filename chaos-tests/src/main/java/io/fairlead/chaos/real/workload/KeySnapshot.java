package io.fairlead.chaos.real.workload;

import static io.fairlead.chaos.real.workload.ByteSequences.bytes;

import io.etcd.jetcd.KV;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.Txn;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Several keys that were read in one transaction.
 *
 * @param values the value of each key, or an empty string if it does not exist
 * @param revisions the modification revision of each key, or 0 if it does not exist
 */
record KeySnapshot(Map<String, String> values, Map<String, Long> revisions) {
    static CompletableFuture<KeySnapshot> read(KV kv, Collection<String> keys) {
        List<String> names = List.copyOf(keys);
        return kv.txn()
                .Then(names.stream()
                        .map(key -> Op.get(bytes(key), GetOption.DEFAULT))
                        .toArray(Op[]::new))
                .commit()
                .thenApply(response -> fromTxnResponse(names, response));
    }

    private static KeySnapshot fromTxnResponse(List<String> keys, TxnResponse response) {
        Map<String, String> values = new LinkedHashMap<>();
        Map<String, Long> revisions = new LinkedHashMap<>();
        List<GetResponse> found = response.getGetResponses();
        for (int i = 0; i < keys.size(); i++) {
            List<KeyValue> kvs = found.get(i).getKvs();
            values.put(
                    keys.get(i),
                    kvs.isEmpty() ? "" : ByteSequences.text(kvs.get(0).getValue()));
            revisions.put(keys.get(i), kvs.isEmpty() ? 0 : kvs.get(0).getModRevision());
        }
        return new KeySnapshot(values, revisions);
    }

    /**
     * Performs an optimistic read-modify-write transaction, and retries after a conflict.
     *
     * @param change computes the values to write from those read; an empty map writes nothing
     * @return the values that the successful attempt read
     */
    static CompletableFuture<KeySnapshot> readModifyWrite(
            KV kv, Collection<String> keys, Function<KeySnapshot, Map<String, String>> change) {
        return read(kv, keys).thenCompose(read -> {
            Map<String, String> changed = change.apply(read);
            return changed.isEmpty()
                    ? CompletableFuture.completedFuture(read)
                    : read.writeIfUnchanged(kv, changed)
                            .thenCompose(done -> done.isSucceeded()
                                    ? CompletableFuture.completedFuture(read)
                                    : readModifyWrite(kv, keys, change));
        });
    }

    private CompletableFuture<TxnResponse> writeIfUnchanged(KV kv, Map<String, String> changed) {
        List<Cmp> unchanged = new ArrayList<>();
        revisions.forEach(
                (key, revision) -> unchanged.add(new Cmp(bytes(key), Cmp.Op.EQUAL, CmpTarget.modRevision(revision))));
        List<Op> puts = new ArrayList<>();
        changed.forEach((key, value) -> puts.add(Op.put(bytes(key), bytes(value), PutOption.DEFAULT)));
        Txn txn = kv.txn();
        return txn.If(unchanged.toArray(Cmp[]::new))
                .Then(puts.toArray(Op[]::new))
                .commit();
    }
}
