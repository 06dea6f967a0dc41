package io.fairlead.chaos.real.workload;

import static io.fairlead.chaos.real.workload.ByteSequences.bytes;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.PutOption;
import io.fairlead.chaos.history.HistoryModel;
import io.fairlead.chaos.real.ClientSession;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Runs reads, writes and compare-and-set operations on single keys. The workload regularly moves on to new keys, which
 * keeps each key's history short.
 */
final class RegisterWorkload extends ModelWorkload {
    private static final int KEYS = 5;
    private static final int CALLS_PER_ROTATION = 1_000;

    private final AtomicLong calls = new AtomicLong();

    RegisterWorkload() {
        super(HistoryModel.REGISTER, "linearizability");
    }

    @Override
    public void runClient(ClientSession session) throws Exception {
        try (Client client = session.connectEtcdClient()) {
            KV kv = client.getKVClient();
            while (session.isRunning()) {
                long call = calls.incrementAndGet();
                String key = "r"
                        + (call / CALLS_PER_ROTATION * KEYS + session.random().nextInt(KEYS));
                switch (session.random().nextInt(4)) {
                    case 0 -> write(session, kv, key, call);
                    case 1 -> {
                        Optional<String> current = read(session, kv, key);
                        if (current.isPresent()) {
                            compareAndSet(session, kv, key, current.get(), call);
                        }
                    }
                    default -> read(session, kv, key);
                }
            }
        }
    }

    private static Optional<String> read(ClientSession session, KV kv, String key) throws Exception {
        Map<String, Object> responseFields = new HashMap<>();
        session.callAndRecord(Map.of("f", "read", "key", key), () -> kv.get(bytes(key)), response -> {
            List<KeyValue> found = response.getKvs();
            responseFields.put(
                    "value", found.isEmpty() ? null : found.get(0).getValue().toString(UTF_8));
            return responseFields;
        });
        return Optional.ofNullable((String) responseFields.get("value"));
    }

    private static void write(ClientSession session, KV kv, String key, long value) throws Exception {
        session.callAndRecord(
                Map.of("f", "write", "key", key, "value", Long.toString(value)),
                () -> kv.put(bytes(key), bytes(Long.toString(value))),
                response -> Map.of());
    }

    private static void compareAndSet(ClientSession session, KV kv, String key, String expected, long value)
            throws Exception {
        session.callAndRecord(
                Map.of("f", "cas", "key", key, "expected", expected, "value", Long.toString(value)),
                () -> kv.txn()
                        .If(new Cmp(bytes(key), Cmp.Op.EQUAL, CmpTarget.value(bytes(expected))))
                        .Then(Op.put(bytes(key), bytes(Long.toString(value)), PutOption.DEFAULT))
                        .commit(),
                response -> Map.of("done", response.isSucceeded()));
    }

    @Override
    public Set<String> requiredOperations() {
        return Set.of("read", "write", "cas");
    }
}
