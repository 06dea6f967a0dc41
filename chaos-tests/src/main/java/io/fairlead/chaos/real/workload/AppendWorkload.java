package io.fairlead.chaos.real.workload;

import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.fairlead.chaos.history.HistoryModel;
import io.fairlead.chaos.real.ClientSession;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/** Runs transactions that append to and read several lists. The workload regularly moves on to new lists. */
final class AppendWorkload extends ModelWorkload {
    private static final int MIN_LISTS = 4;
    private static final int CALLS_PER_ROTATION = 400;
    private static final int MAX_STEPS = 4;

    private final AtomicLong calls = new AtomicLong();

    /** One operation of a transaction: appends {@code value} to the list, or reads the list if the value is 0. */
    private record Step(String list, long value) {}

    AppendWorkload() {
        super(HistoryModel.TRANSACTIONS, "strict serializability");
    }

    @Override
    public void runClient(ClientSession session) throws Exception {
        try (Client client = session.connectEtcdClient()) {
            KV kv = client.getKVClient();
            while (session.isRunning()) {
                List<Step> steps = randomSteps(session);
                Set<String> lists = new LinkedHashSet<>();
                steps.forEach(step -> lists.add(step.list));
                session.callAndRecord(
                        Map.of("f", "txn", "value", toHistorySteps(steps, Map.of())),
                        () -> KeySnapshot.readModifyWrite(kv, lists, read -> applyAppends(steps, read.values())),
                        read -> Map.of("value", toHistorySteps(steps, read.values())));
            }
        }
    }

    private List<Step> randomSteps(ClientSession session) {
        long call = calls.incrementAndGet();
        // With more clients per list, retries after conflicts would limit the rate.
        int lists = Math.max(MIN_LISTS, session.clientCount() / 2);
        List<Step> steps = new ArrayList<>();
        for (int i = session.random().nextInt(MAX_STEPS); i >= 0; i--) {
            String list =
                    "a" + (call / CALLS_PER_ROTATION * lists + session.random().nextInt(lists));
            steps.add(new Step(list, session.random().nextBoolean() ? call * MAX_STEPS + i : 0));
        }
        return steps;
    }

    /** Returns the new contents of the lists that the steps append to. */
    private static Map<String, String> applyAppends(List<Step> steps, Map<String, String> before) {
        Map<String, String> changed = new LinkedHashMap<>();
        for (Step step : steps) {
            if (step.value != 0) {
                String list = changed.getOrDefault(step.list, before.getOrDefault(step.list, ""));
                changed.put(step.list, list + (list.isEmpty() ? "" : ",") + step.value);
            }
        }
        return changed;
    }

    /** Converts the steps to the history format. Each read includes the transaction's earlier appends. */
    private static List<List<Object>> toHistorySteps(List<Step> steps, Map<String, String> before) {
        List<List<Object>> written = new ArrayList<>();
        for (int i = 0; i < steps.size(); i++) {
            Step step = steps.get(i);
            written.add(
                    step.value != 0
                            ? List.of("append", step.list, step.value)
                            : List.of("r", step.list, listAfterSteps(steps.subList(0, i), step.list, before)));
        }
        return written;
    }

    private static List<Long> listAfterSteps(List<Step> done, String list, Map<String, String> before) {
        String now = applyAppends(done, before).getOrDefault(list, before.getOrDefault(list, ""));
        List<Long> values = new ArrayList<>();
        for (String value : now.isEmpty() ? new String[0] : now.split(",", -1)) {
            values.add(Long.parseLong(value));
        }
        return values;
    }

    @Override
    public Set<String> requiredOperations() {
        return Set.of("txn");
    }
}
