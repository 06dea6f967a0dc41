package io.fairlead.chaos.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.chaos.check.KvModel;
import io.fairlead.chaos.check.KvModel.Input;
import io.fairlead.chaos.check.KvModel.Output;
import io.fairlead.chaos.check.LinearizabilityChecker;
import io.fairlead.chaos.check.Operation;
import io.fairlead.chaos.check.Operation.Outcome;
import io.fairlead.chaos.check.Verdict;
import io.fairlead.chaos.check.WrongHistory;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HistoryPageTest {
    private final List<Operation<Input, Output>> calls = new ArrayList<>();

    @Test
    void report_shows_all_calls_and_valid_order_up_to_the_violation() {
        addCall(1, Input.put(0, 7), 1, 0, 5);
        addCall(2, Input.get(0), 7, 3, 6);
        addCall(3, Input.get(0), 0, 7, 8);

        String page = renderPage();

        assertThat(page.split("<rect class=\"wrong\"", -1)).hasSize(2);
        assertThat(page.split("<rect ", -1)).hasSize(4);
        assertThat(page.split("<circle ", -1)).hasSize(3);
        assertThat(page).contains("<li class=\"wrong\">p3 [7..8] get(0) -&gt; Output[value=0]</li>");
    }

    @Test
    void report_of_long_history_shows_only_calls_just_before_the_violation() {
        for (long i = 1; i <= 5_000; i++) {
            addCall(1, Input.put(0, i), 1, 2 * i, 2 * i + 1);
        }
        addCall(2, Input.get(0), 2_999, 6_002, 6_003);

        String page = renderPage();

        assertThat(page.length()).isLessThan(200_000);
        assertThat(page)
                .contains("150 calls of 5001", "put(0, 3000)", "<li class=\"wrong\">p2")
                .doesNotContain("put(0, 2000)", "put(0, 4000)");
    }

    private void addCall(long process, Input input, long response, long from, long to) {
        calls.add(new Operation<>(process, input, new Output(response), Outcome.OK, from, to));
    }

    private String renderPage() {
        Verdict verdict = new LinearizabilityChecker<>(new KvModel()).check(calls);
        WrongHistory evidence = verdict instanceof Verdict.NotLinearizable violation
                ? violation.evidence().orElseThrow()
                : new WrongHistory(List.of(), List.of(), calls.get(0));
        return new HistoryPage("stale", evidence).renderHtml();
    }
}
