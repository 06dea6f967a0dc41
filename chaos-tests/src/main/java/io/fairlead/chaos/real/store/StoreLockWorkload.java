package io.fairlead.chaos.real.store;

import io.fairlead.chaos.check.Verdict;
import io.fairlead.chaos.history.HistoryModel;
import io.fairlead.chaos.real.ClientSession;
import io.fairlead.chaos.real.HistoryRecorder;
import io.fairlead.chaos.real.Member;
import io.fairlead.chaos.real.Workload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/** Lets the members compete for locks or singleton tasks, and write as current or former holders. */
public final class StoreLockWorkload extends StoreWorkload {
    /** The lock that no member keeps; see {@link LockEndpoint}. */
    private static final String SHARED = "shared";

    private final AtomicLong writes = new AtomicLong();
    private List<Member> members = List.of();
    private HoldChecker checker = new HoldChecker(List.of());

    private StoreLockWorkload(String kind) {
        super(kind, HistoryModel.FENCES);
    }

    /** Returns a workload whose holders learn of a loss from a callback. */
    public static Workload ofLocks() {
        return new StoreLockWorkload(LockEndpoint.LOCK);
    }

    /** Returns a workload whose holders are singleton tasks, which learn of a loss from an interrupt. */
    public static Workload ofSingletons() {
        return new StoreLockWorkload(LockEndpoint.SINGLETON);
    }

    @Override
    public void setUp(ClientSession session) throws Exception {
        members = session.cluster().applications();
        requireOwnLocks(session);
        for (Member member : members) {
            for (Member owner : members) {
                write(session, member, owner.name());
            }
        }
    }

    @Override
    public void runClient(ClientSession session) throws Exception {
        while (session.isRunning()) {
            int index = session.random().nextInt(members.size() + 1);
            write(
                    session,
                    session.assignedApplication(),
                    index < members.size() ? members.get(index).name() : SHARED);
        }
    }

    /** Requires that every member gets its lock back, which an abandoned request would prevent. */
    @Override
    public void readFinalState(ClientSession session) throws Exception {
        requireOwnLocks(session);
    }

    private void requireOwnLocks(ClientSession session) throws InterruptedException {
        for (Member member : members) {
            requireProgress(member + " does not get its lock", () -> write(session, member, member.name()));
        }
    }

    private boolean write(ClientSession session, Member member, String lock) throws IOException, InterruptedException {
        return call(session, member, Map.of("f", "write", "key", lock, "value", writes.incrementAndGet()))
                .filter(response -> response.path("done").asBoolean())
                .isPresent();
    }

    @Override
    public Verdict checkHistory(HistoryRecorder recorder) throws IOException {
        List<Hold> holds = new ArrayList<>();
        for (Member member : members) {
            Path journal = Hold.journal(member.dataDirectory(), endpoint);
            if (Files.exists(journal)) {
                holds.addAll(Hold.read(journal));
            }
        }
        checker = new HoldChecker(holds);
        Verdict verdict = super.checkHistory(recorder);
        return verdict.isLinearizable() ? checker.check() : verdict;
    }

    @Override
    public List<String> measurements() {
        return List.of(reportedFailures(), "store-" + endpoint + ": " + checker.summary());
    }

    @Override
    public String checkedPropertyName() {
        return "one holder at a time, with increasing tokens";
    }

    @Override
    public Set<String> requiredOperations() {
        return Set.of("write");
    }

    @Override
    public Map<String, Long> judgedCases(HistoryRecorder recorder) {
        Map<String, Long> cases = super.judgedCases(recorder);
        cases.put("handovers", checker.handoverCount());
        return cases;
    }
}
