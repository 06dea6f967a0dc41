package io.fairlead.chaos.real.store;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import io.fairlead.chaos.history.HistoryModel;
import io.fairlead.chaos.real.ClientSession;
import io.fairlead.chaos.real.Member;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/** Reads, writes and removes keys, with and without conditions. It moves on to new keys to keep each history short. */
public final class StoreMapWorkload extends StoreWorkload {
    private static final int KEYS = 3;
    private static final int CALLS_PER_ROTATION = 200;

    private final AtomicLong calls = new AtomicLong();

    public StoreMapWorkload() {
        super("map", HistoryModel.MAP);
    }

    @Override
    public void runClient(ClientSession session) throws Exception {
        Member member = session.assignedApplication();
        while (session.isRunning()) {
            long value = calls.incrementAndGet();
            long key = value / CALLS_PER_ROTATION * KEYS + session.random().nextInt(KEYS);
            switch (session.random().nextInt(8)) {
                case 0, 1 -> call(session, member, Map.of("f", "write", "key", key, "value", value));
                case 2 -> call(session, member, Map.of("f", "delete", "key", key));
                case 3, 4, 5 -> readAndReplace(session, member, key, value);
                default -> call(session, member, Map.of("f", "read", "key", key));
            }
        }
    }

    private void readAndReplace(ClientSession session, Member member, long key, long value) throws Exception {
        Optional<JsonNode> read = call(session, member, Map.of("f", "read", "key", key));
        if (read.isPresent() && session.isRunning()) {
            JsonNode expected = read.get().path("value");
            Object next = !expected.isNull() && session.random().nextInt(4) == 0 ? NullNode.getInstance() : value;
            call(session, member, Map.of("f", "cas", "key", key, "expected", expected, "value", next));
        }
    }

    /** Reads all keys, because a write that was reported as not applied could appear after the clients have moved on. */
    @Override
    public void readFinalState(ClientSession session) throws Exception {
        callEveryApplication(session, Map.of("f", "write", "key", "last", "value", 0));
        for (long key = 0; key < (calls.get() / CALLS_PER_ROTATION + 1) * KEYS; key++) {
            callEveryApplication(session, Map.of("f", "read", "key", key));
        }
    }

    @Override
    public String checkedPropertyName() {
        return "linearizability";
    }

    @Override
    public Set<String> requiredOperations() {
        return Set.of("read", "write", "delete", "cas");
    }
}
