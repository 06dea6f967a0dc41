package io.fairlead.chaos.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.chaos.check.Verdict;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.StringReader;
import java.util.List;
import org.junit.jupiter.api.Test;

class CounterAndSnapshotTest {
    private static String call(String request, String outcome, String response) {
        return "{'type':'invoke','process':1," + request + "}\n{'type':'" + outcome + "','process':1," + response
                + "}\n";
    }

    private static String increment(String outcome, long value) {
        return call("'f':'increment'", outcome, "'value':" + value);
    }

    private static String read(long value) {
        return call("'f':'read'", "ok", "'value':" + value);
    }

    private static Verdict check(HistoryModel model, String lines) throws IOException {
        return model.check(new BufferedReader(new StringReader(lines.replace('\'', '"'))))
                .verdict();
    }

    private static Verdict counter(String... calls) throws IOException {
        return check(HistoryModel.COUNTER, String.join("", calls));
    }

    private static Verdict snapshot(long from, long revision, String entries) throws IOException {
        return check(
                HistoryModel.WATCHES,
                call("'f':'put','key':'a','value':20", "ok", "'revision':2")
                        + call("'f':'put','key':'b','value':30", "ok", "'revision':3")
                        + call("'f':'put','key':'a','value':40", "ok", "'revision':4")
                        + call("'f':'put','key':'c','value':50", "fail", "'revision':0")
                        + call("'f':'watch','from':" + from, "ok", "'snapshot':" + revision + ",'events':" + entries));
    }

    @Test
    void an_increment_with_an_unknown_outcome_may_count_late() throws IOException {
        assertThat(counter(increment("info", 0), increment("ok", 1), read(1), read(2), increment("ok", 3)))
                .isInstanceOf(Verdict.Linearizable.class);
    }

    @Test
    void a_lost_repeated_or_rejected_increment_is_found() throws IOException {
        assertThat(List.of(
                        counter(increment("ok", 1), read(0)),
                        counter(increment("info", 0), read(2)),
                        counter(increment("fail", 0), read(1)),
                        counter(read(1), increment("info", 0))))
                .hasOnlyElementsOfType(Verdict.NotLinearizable.class);
    }

    @Test
    void concurrent_increments_must_have_different_results() throws IOException {
        assertThat(counter(
                        "{'type':'invoke','process':2,'f':'increment'}\n",
                        increment("ok", 1),
                        "{'type':'ok','process':2,'value':1}"))
                .isInstanceOf(Verdict.NotLinearizable.class);
    }

    @Test
    void a_snapshot_has_the_last_change_of_each_key() throws IOException {
        assertThat(List.of(snapshot(1, 4, "[[4,40],[3,30]]"), snapshot(1, 3, "[[2,20],[3,30]]")))
                .allMatch(Verdict::isLinearizable);
    }

    @Test
    void a_snapshot_with_a_missing_stale_future_or_rejected_entry_fails() throws IOException {
        assertThat(List.of(
                        snapshot(1, 4, "[[4,40]]"),
                        snapshot(1, 4, "[[2,20],[3,30]]"),
                        snapshot(1, 3, "[[4,40],[3,30]]"),
                        snapshot(1, 5, "[[4,40],[3,30],[5,50]]")))
                .hasOnlyElementsOfType(Verdict.NotLinearizable.class);
    }

    @Test
    void a_snapshot_must_not_go_back_in_time() throws IOException {
        assertThat(snapshot(5, 3, "[[2,20],[3,30]]")).isInstanceOf(Verdict.NotLinearizable.class);
    }
}
