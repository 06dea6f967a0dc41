package io.fairlead.chaos.real.store;

import io.fairlead.chaos.history.HistoryModel;
import io.fairlead.chaos.real.ClientSession;
import java.util.Map;
import java.util.Set;

/** Increments and reads one counter. */
public final class StoreCounterWorkload extends StoreWorkload {
    private static final Map<String, String> INCREMENT = Map.of("f", "increment");
    private static final Map<String, String> READ = Map.of("f", "read");

    public StoreCounterWorkload() {
        super("counter", HistoryModel.COUNTER);
    }

    @Override
    public void runClient(ClientSession session) throws Exception {
        while (session.isRunning()) {
            call(session, session.assignedApplication(), session.random().nextInt(4) == 0 ? READ : INCREMENT);
        }
    }

    @Override
    public void readFinalState(ClientSession session) throws Exception {
        callEveryApplication(session, INCREMENT);
        callEveryApplication(session, READ);
    }

    @Override
    public String checkedPropertyName() {
        return "every increment counts once";
    }

    @Override
    public Set<String> requiredOperations() {
        return Set.of("increment", "read");
    }
}
