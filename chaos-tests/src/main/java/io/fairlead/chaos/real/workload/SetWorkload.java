package io.fairlead.chaos.real.workload;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.chaos.history.HistoryModel;
import io.fairlead.chaos.real.ClientSession;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Adds keys under a prefix and lists them through the JSON gateway. The workload regularly moves on to a new prefix.
 */
final class SetWorkload extends ModelWorkload {
    private static final int CALLS_PER_SET = 300;

    private final AtomicLong calls = new AtomicLong();

    SetWorkload() {
        super(HistoryModel.SETS, "every added key is listed");
    }

    @Override
    public void runClient(ClientSession session) throws Exception {
        while (session.isRunning()) {
            long call = calls.incrementAndGet();
            if (session.random().nextBoolean()) {
                addToSet(session, call / CALLS_PER_SET, call);
            } else {
                readSet(session, call / CALLS_PER_SET);
            }
        }
    }

    private static void addToSet(ClientSession session, long set, long value) throws Exception {
        String body = "{\"key\":\"" + base64("s" + set + "/" + value) + "\",\"value\":\"\"}";
        session.callAndRecord(
                Map.of("f", "add", "key", set, "value", value),
                () -> HttpCalls.callGateway(session, "kv/put", body),
                done -> Map.of());
    }

    private static void readSet(ClientSession session, long set) throws Exception {
        String body = "{\"key\":\"" + base64("s" + set + "/") + "\",\"range_end\":\"" + base64("s" + set + "0")
                + "\",\"keys_only\":true}";
        session.callAndRecord(
                Map.of("f", "read", "key", set),
                () -> HttpCalls.callGateway(session, "kv/range", body),
                response -> Map.of("value", parseValues(response)));
    }

    private static List<Long> parseValues(JsonNode found) {
        List<Long> values = new ArrayList<>();
        for (JsonNode kv : found.path("kvs")) {
            String key = new String(Base64.getDecoder().decode(kv.path("key").asText()), UTF_8);
            values.add(Long.parseLong(key.substring(key.indexOf('/') + 1)));
        }
        return values;
    }

    static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
    }

    @Override
    public void readFinalState(ClientSession session) throws Exception {
        for (long set = 0; set <= calls.get() / CALLS_PER_SET; set++) {
            readSet(session, set);
        }
    }

    @Override
    public Set<String> requiredOperations() {
        return Set.of("add", "read");
    }
}
