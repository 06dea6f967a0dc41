package io.fairlead.chaos.real.workload;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.PutOption;
import io.fairlead.chaos.check.Verdict;
import io.fairlead.chaos.history.HistoryModel;
import io.fairlead.chaos.real.Journal;
import io.fairlead.chaos.real.Session;
import io.fairlead.chaos.real.Workload;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Runs reads, writes and compare-and-set operations on single keys. The workload regularly moves on to new keys, which
 * keeps each key's history short.
 */
final class Register implements Workload {
    private static final int KEYS = 5;
    private static final int CALLS_OF_KEYS = 1_000;

    private final AtomicLong calls = new AtomicLong();

    @Override
    public void work(Session session) throws Exception {
        try (Client client = session.connect()) {
            KV kv = client.getKVClient();
            while (session.goesOn()) {
                long call = calls.incrementAndGet();
                String key =
                        "r" + (call / CALLS_OF_KEYS * KEYS + session.random().nextInt(KEYS));
                switch (session.random().nextInt(4)) {
                    case 0 -> write(session, kv, key, call);
                    case 1 -> {
                        Optional<String> there = read(session, kv, key);
                        if (there.isPresent()) {
                            compareAndSet(session, kv, key, there.get(), call);
                        }
                    }
                    default -> read(session, kv, key);
                }
            }
        }
    }

    private static Optional<String> read(Session session, KV kv, String key) throws Exception {
        Map<String, Object> seen = new HashMap<>();
        session.call(Map.of("f", "read", "key", key), () -> kv.get(bytes(key)), answer -> {
            List<KeyValue> found = answer.getKvs();
            seen.put("value", found.isEmpty() ? null : found.get(0).getValue().toString(UTF_8));
            return seen;
        });
        return Optional.ofNullable((String) seen.get("value"));
    }

    private static void write(Session session, KV kv, String key, long value) throws Exception {
        session.call(
                Map.of("f", "write", "key", key, "value", Long.toString(value)),
                () -> kv.put(bytes(key), bytes(Long.toString(value))),
                answer -> Map.of());
    }

    private static void compareAndSet(Session session, KV kv, String key, String expected, long value)
            throws Exception {
        session.call(
                Map.of("f", "cas", "key", key, "expected", expected, "value", Long.toString(value)),
                () -> kv.txn()
                        .If(new Cmp(bytes(key), Cmp.Op.EQUAL, CmpTarget.value(bytes(expected))))
                        .Then(Op.put(bytes(key), bytes(Long.toString(value)), PutOption.DEFAULT))
                        .commit(),
                answer -> Map.of("done", answer.isSucceeded()));
    }

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, UTF_8);
    }

    @Override
    public String checkName() {
        return "linearizability";
    }

    @Override
    public Verdict judge(Journal journal) throws IOException {
        return journal.judge(HistoryModel.REGISTER);
    }
}
