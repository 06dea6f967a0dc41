package io.fairlead.chaos.real;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.chaos.check.Verdict;
import io.fairlead.chaos.real.workload.Workloads;
import org.junit.jupiter.api.Test;

/** Tests the progress check on made-up calls. */
class ProgressCheckerTest {
    private static final Workloads LOOKUPS = Workloads.NACOS_CLIENT_REGISTRATION;

    private final CallStatistics statistics = new CallStatistics();

    private void record(Phase phase, String operation, int successes, int failures) {
        statistics.enter(phase, 0);
        for (int i = 0; i < successes + failures; i++) {
            statistics.end(statistics.start("w", operation, true, 0), i < successes ? null : "refused", 0);
        }
    }

    private void recordRecovery() {
        record(Phase.AFTER_FAULTS, "register", 1, 1);
        record(Phase.AFTER_FAULTS, "deregister", 1, 0);
        record(Phase.AFTER_FAULTS, "lookup", 30, 3);
    }

    private ProgressChecker check(Workloads workload) {
        ProgressChecker checker = new ProgressChecker();
        checker.add("w", workload.create(), statistics.operationsOf("w"));
        return checker;
    }

    private String failure(Workloads workload) {
        return ((Verdict.NotLinearizable) check(workload).verdict()).explanation();
    }

    @Test
    void few_calls_pass_however_many_failed_during_faults() {
        record(Phase.FAULT, "lookup", 0, 5_000);
        record(Phase.BETWEEN_FAULTS, "register", 0, 10);
        recordRecovery();

        assertThat(check(LOOKUPS).verdict()).isEqualTo(new Verdict.Linearizable(46));
        assertThat(check(LOOKUPS).hasRecovered()).isTrue();
    }

    @Test
    void eleven_successes_in_654_calls_fail_although_the_clients_recover() {
        record(Phase.BETWEEN_FAULTS, "lookup", 11, 643);
        recordRecovery();

        assertThat(failure(LOOKUPS)).isEqualTo("w lookup: only 11 of 654 calls succeeded while there was no fault");
    }

    @Test
    void successes_before_the_last_fault_do_not_replace_a_recovery() {
        record(Phase.BETWEEN_FAULTS, "lookup", 10_000, 0);
        record(Phase.AFTER_FAULTS, "lookup", 11, 643);

        assertThat(failure(LOOKUPS))
                .contains("only 11 of 654 calls succeeded after the last fault", "w: only 11 calls succeeded");
        assertThat(check(LOOKUPS).hasRecovered()).isFalse();
    }

    @Test
    void successful_lookups_do_not_hide_failing_registrations() {
        recordRecovery();
        record(Phase.AFTER_FAULTS, "lookup", 10_000, 0);
        record(Phase.AFTER_FAULTS, "register", 0, 8);

        assertThat(failure(LOOKUPS)).isEqualTo("w register: only 1 of 10 calls succeeded after the last fault");
    }

    @Test
    void operation_that_failed_while_its_client_reconnected_must_succeed_in_a_later_attempt() {
        recordRecovery();
        record(Phase.AFTER_FAULTS, "register", 0, 100);
        statistics.restartFailingOperations();
        assertThat(check(LOOKUPS).hasRecovered()).isFalse();

        record(Phase.AFTER_FAULTS, "register", 1, 0);
        assertThat(check(LOOKUPS).verdict().isLinearizable()).isTrue();
        assertThat(statistics.operationsOf("w").get(2).failuresOutsideFaults()).isEqualTo(101);
    }

    @Test
    void operation_that_was_not_called_after_the_last_fault_is_undecided() {
        record(Phase.AFTER_FAULTS, "lookup", 100, 0);

        assertThat(check(LOOKUPS).verdict())
                .isEqualTo(new Verdict.Unknown("w completed no call of deregister, register after the last fault"));
        assertThat(check(LOOKUPS).hasRecovered()).isFalse();
    }

    @Test
    void contended_lock_must_be_acquired_once() {
        record(Phase.AFTER_FAULTS, "write", 20, 0);
        record(Phase.AFTER_FAULTS, "write as a former holder", 1, 0);
        record(Phase.AFTER_FAULTS, "acquire", 0, 500);
        assertThat(failure(Workloads.LOCK)).contains("acquire: only 0 of 500");

        record(Phase.AFTER_FAULTS, "acquire", 1, 0);
        assertThat(check(Workloads.LOCK).verdict().isLinearizable()).isTrue();
    }

    @Test
    void call_that_overlaps_a_fault_is_attributed_to_it() {
        statistics.enter(Phase.BETWEEN_FAULTS, 0);
        CallStatistics.Call call = statistics.start("w", "lookup", true, 0);
        statistics.enter(Phase.FAULT, 1);
        statistics.enter(Phase.BETWEEN_FAULTS, 2);
        statistics.end(call, "timeout", 3);

        OperationCounts counts = statistics.operationsOf("w").get(0);
        assertThat(counts.failures()).isOne();
        assertThat(counts.failuresOutsideFaults()).isZero();
    }
}
