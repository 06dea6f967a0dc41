package io.fairlead.kv.watch;

import static io.fairlead.kv.watch.WatchedStore.put;
import static io.fairlead.kv.watch.WatchedStore.putRequest;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.kv.KeyRange;
import io.fairlead.kv.proto.RequestOp;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the basic behavior of watchers, one rule per test. */
class WatchTest {
    private static final long PROGRESS_NANOS = WatchedStore.PROGRESS.toNanos();
    private static final int CROWD = Limits.USUAL.crowdMessages();

    @TempDir
    Path directory;

    private final SeededWorkers workers = new SeededWorkers(1);
    private final RecordedWatch watch = new RecordedWatch();
    private WatchedStore store;
    private WatchStream stream;

    @BeforeEach
    void open() {
        store = new WatchedStore(directory.resolve("kv"), workers, Limits.USUAL);
        stream = store.open(watch);
    }

    @AfterEach
    void close() {
        store.close();
    }

    private List<String> heard() {
        workers.settle();
        return watch.heard();
    }

    private static KeyRange key(String key) {
        return KeyRange.of(key.getBytes(StandardCharsets.US_ASCII));
    }

    private static KeyRange prefix(String prefix) {
        return KeyRange.ofPrefix(prefix.getBytes(StandardCharsets.US_ASCII));
    }

    @Test
    void a_watcher_hears_what_happens_to_its_key_from_now_on() {
        store.put("a", "1");
        stream.create(WatchSpec.of(key("a"), 0));
        assertThat(heard()).containsExactly("created 0 at 2");

        store.put("a", "2");
        store.put("b", "3");
        assertThat(heard()).containsExactly("0: 3+a=2 at 3");
        store.delete("a");

        assertThat(heard()).containsExactly("0: 5-a at 5");
    }

    @Test
    void a_crowd_hears_of_the_first_change_at_once_and_of_those_that_follow_closely_together() {
        gatherCrowd("a");

        store.put("a", "1");
        assertThat(heard()).hasSize(CROWD).contains("0: 2+a=1 at 2");
        store.put("a", "2");
        assertThat(heard()).isEmpty();
        store.put("a", "3");
        workers.pass(WatchLoop.REST_NANOS);
        assertThat(heard()).hasSize(CROWD).contains("0: 3+a=2 4+a=3 at 4");

        workers.pass(WatchLoop.REST_NANOS);
        store.put("a", "4");
        assertThat(heard()).hasSize(CROWD).contains("0: 5+a=4 at 5");
    }

    @Test
    void events_for_many_watchers_are_not_delayed_until_the_member_is_busy() {
        for (int i = 0; i < 100; i++) {
            stream.create(WatchSpec.of(key("a"), 0));
        }
        assertThat(heard()).hasSize(100);

        for (int sent = 0; sent < CROWD; sent += 100) {
            store.put("a", "1");
            assertThat(heard()).hasSize(100);
        }
        store.put("a", "2");
        assertThat(heard()).isEmpty();
        workers.pass(WatchLoop.REST_NANOS);
        assertThat(heard()).hasSize(100);
    }

    @Test
    void nobody_waits_because_a_crowd_does() {
        gatherCrowd("a");
        RecordedWatch alone = new RecordedWatch();
        store.open(alone).create(WatchSpec.of(key("lock"), 0));
        store.put("a", "1");
        workers.settle();

        store.put("lock", "free");
        workers.settle();

        assertThat(alone.heard()).endsWith("0: 3+lock=free at 3");
    }

    @Test
    void progress_does_not_overtake_what_has_gathered_for_a_crowd() {
        gatherCrowd("a");
        store.put("a", "1");
        assertThat(heard()).hasSize(CROWD);
        store.put("a", "2");

        stream.requestProgress();

        assertThat(heard()).hasSize(CROWD + 1).endsWith("progress -1 at 3");
    }

    private void gatherCrowd(String key) {
        for (int i = 0; i < CROWD; i++) {
            stream.create(WatchSpec.of(key(key), 0));
        }
        assertThat(heard()).hasSize(CROWD);
    }

    @Test
    void a_watcher_that_begins_in_the_past_hears_all_since_and_goes_on() {
        store.put("a", "1");
        store.put("b", "2");
        store.put("a", "3");
        stream.create(WatchSpec.of(key("a"), 2));
        assertThat(heard()).containsExactly("created 0 at 4", "0: 2+a=1 4+a=3 at 4");

        store.put("a", "4");

        assertThat(heard()).containsExactly("0: 5+a=4 at 5");
    }

    @Test
    void a_watcher_of_the_future_is_silent_until_then() {
        stream.create(WatchSpec.of(key("a"), 4));
        workers.settle();
        store.put("a", "1");
        store.put("a", "2");
        assertThat(heard()).containsExactly("created 0 at 1");

        store.put("a", "3");

        assertThat(heard()).containsExactly("0: 4+a=3 at 4");
    }

    @Test
    void changes_of_one_transaction_come_in_one_message_in_its_order() {
        stream.create(WatchSpec.of(prefix("k"), 0));
        workers.settle();
        store.txn(put(putRequest("k2", "1")), put(putRequest("k1", "2")));
        store.deleteAll("k", "l");

        assertThat(heard()).containsExactly("created 0 at 1", "0: 2+k2=1 2+k1=2 3-k1 3-k2 at 3");
    }

    @Test
    void previous_versions_come_with_live_and_with_old_events() {
        store.put("a", "1");
        store.put("a", "2");
        stream.create(new WatchSpec(key("a"), 2, true, true, true, 0, false));
        assertThat(heard()).containsExactly("created 0 at 3", "0: 2+a=1 3+a=2(1) at 3");

        store.delete("a");
        store.compact(4); // The event must include the previous value despite this compaction.

        assertThat(heard()).containsExactly("0: 4-a(2) at 4");
    }

    @Test
    void filters_leave_out_puts_or_deletions() {
        stream.create(new WatchSpec(key("a"), 0, false, false, true, 0, false));
        stream.create(new WatchSpec(key("a"), 0, false, true, false, 0, false));
        workers.settle();
        store.put("a", "1");
        store.delete("a");

        assertThat(heard()).containsExactly("created 0 at 1", "created 1 at 1", "1: 2+a=1 at 2", "0: 3-a at 3");
    }

    @Test
    void a_watcher_of_a_compacted_revision_is_made_and_ended() {
        store.put("a", "1");
        store.put("a", "2");
        store.compact(3);
        stream.create(WatchSpec.of(key("a"), 2));
        stream.create(WatchSpec.of(key("a"), 3));

        assertThat(heard()).containsExactly("created 0 at 3", "compacted 0 at 3", "created 1 at 3", "1: 3+a=2 at 3");
    }

    @Test
    void numbers_are_free_or_given_and_never_given_twice() {
        stream.create(1, WatchSpec.of(key("a"), 0));
        stream.create(WatchSpec.of(key("a"), 0));
        stream.create(WatchSpec.of(key("a"), 0));
        stream.create(1, WatchSpec.of(key("a"), 0));
        stream.cancel(2);
        stream.cancel(2);
        stream.create(WatchSpec.of(key("a"), 0));

        assertThat(heard())
                .containsExactly(
                        "created 1 at 1",
                        "created 0 at 1",
                        "created 2 at 1",
                        "refused DUPLICATE_ID at 1",
                        "cancelled 2 at 1",
                        "created 3 at 1");
    }

    @Test
    void what_cannot_be_watched_is_refused() {
        stream.create(WatchSpec.of(key("a"), -1));
        stream.create(WatchSpec.of(KeyRange.of(new byte[] {2}, new byte[] {1}), 0));

        assertThat(heard()).containsExactly("refused NEGATIVE_REVISION at 1", "refused EMPTY_RANGE at 1");
    }

    @Test
    void a_cancelled_watcher_hears_no_more() {
        stream.create(WatchSpec.of(key("a"), 0));
        stream.cancel(0);
        workers.settle();
        store.put("a", "1");

        assertThat(heard()).containsExactly("created 0 at 1", "cancelled 0 at 1");
    }

    @Test
    void a_hearer_that_is_slow_gets_the_rest_when_it_can_take_it() {
        watch.takeOnly(2);
        stream.create(WatchSpec.of(key("a"), 0));
        workers.settle();
        for (int i = 2; i < 5; i++) {
            store.put("a", "" + i);
            workers.settle();
        }
        assertThat(heard()).containsExactly("created 0 at 1", "0: 2+a=2 at 2");

        watch.takeOnly(10);
        stream.resume();

        assertThat(heard()).containsExactly("0: 3+a=3 4+a=4 at 4");
    }

    @Test
    void a_snapshot_that_takes_the_stores_place_loses_nothing() throws IOException {
        store.put("a", "1");
        stream.create(WatchSpec.of(key("a"), 0));
        workers.settle();
        try (WatchedStore other = new WatchedStore(directory.resolve("other"), workers, Limits.USUAL)) {
            for (int i = 1; i < 6; i++) {
                other.put("a", "" + i);
            }
            store.restore(other.snapshot(), other.index());
        }
        store.put("a", "6");

        assertThat(heard()).containsExactly("created 0 at 2", "0: 3+a=2 4+a=3 5+a=4 6+a=5 7+a=6 at 7");
    }

    @Test
    void progress_is_told_on_request_if_all_watchers_know_everything() {
        stream.requestProgress();
        stream.create(WatchSpec.of(key("a"), 0));
        stream.requestProgress();
        store.put("b", "1");
        workers.settle();
        stream.requestProgress();
        workers.settle();
        stream.create(WatchSpec.of(key("a"), 4));
        stream.requestProgress();

        assertThat(heard()).containsExactly("created 0 at 2", "progress -1 at 2", "progress -1 at 2", "created 1 at 2");
    }

    @Test
    void progress_is_reported_now_and_then_unless_something_was_told() {
        stream.create(new WatchSpec(key("a"), 0, false, true, true, 0, true));
        stream.create(WatchSpec.of(key("a"), 0));
        store.put("b", "1");
        workers.pass(PROGRESS_NANOS);
        store.put("a", "1");
        workers.pass(PROGRESS_NANOS);
        workers.pass(PROGRESS_NANOS);

        assertThat(heard())
                .containsExactly(
                        "created 0 at 2",
                        "created 1 at 2",
                        "progress 0 at 2",
                        "1: 3+a=1 at 3",
                        "0: 3+a=1 at 3",
                        "progress 0 at 3");
    }

    @Test
    void a_slow_hearer_holds_up_nobody_else() {
        RecordedWatch slow = new RecordedWatch();
        slow.takeOnly(1);
        store.open(slow).create(WatchSpec.of(key("a"), 0));
        stream.create(WatchSpec.of(key("a"), 0));
        workers.settle();
        store.put("a", "1");
        store.put("a", "2");

        assertThat(heard()).containsExactly("created 0 at 1", "0: 2+a=1 3+a=2 at 3");
        assertThat(slow.heard()).containsExactly("created 0 at 1");
        assertThat(store.counts()).isEqualTo(new WatchCounts(2, 2, 1, 2));
    }

    @Test
    void one_who_lags_behind_far_does_not_keep_others_waiting() {
        for (int i = 0; i < 300; i++) {
            store.put("a", "" + i);
        }
        store.close();
        store = new WatchedStore(directory.resolve("kv"), workers, new Limits(10, 4000));
        store.compact(1);
        for (int i = (int) store.index(); i < 301; i++) {
            store.put("a", "" + i);
        }
        stream = store.open(watch);
        stream.create(WatchSpec.of(key("a"), 2));
        stream.create(WatchSpec.of(key("a"), 300));

        List<String> heard = heard();

        String first =
                heard.stream().filter(line -> line.startsWith("1:")).findFirst().orElseThrow();
        assertThat(heard.indexOf(first) - heard.indexOf("created 1 at 301")).isLessThan(10);
        assertThat(heard).hasSizeGreaterThan(30);
    }

    @Test
    void a_revision_that_is_too_large_for_memory_comes_in_parts() {
        int megabyte = 1 << 20;
        stream.create(WatchSpec.of(prefix("k"), 0));
        stream.create(new WatchSpec(prefix("k"), 0, false, true, true, 2 * megabyte + 1000, false));
        workers.settle();
        RequestOp[] puts = new RequestOp[18];
        for (int i = 0; i < puts.length; i++) {
            puts[i] = put(putRequest("k" + i, "x".repeat(megabyte)));
        }
        store.txn(puts);
        store.compact(2); // A compaction must not cancel watchers whose listener keeps up.

        List<String> heard =
                heard().stream().map(line -> line.replaceAll("=x+", "")).toList();

        assertThat(heard).hasSize(2 + 2 + 9);
        assertThat(heard)
                .filteredOn(line -> line.startsWith("0:"))
                .satisfiesExactly(
                        part -> assertThat(part).startsWith("0: 2+k0 2+k1 ").endsWith(" ... at 2"),
                        part -> assertThat(part).endsWith(" 2+k17 at 2"));
        assertThat(heard).filteredOn(line -> line.startsWith("1:")).first().isEqualTo("1: 2+k0 2+k1 ... at 2");
        assertThat(heard).filteredOn(line -> line.startsWith("1:")).last().isEqualTo("1: 2+k16 2+k17 at 2");
    }

    @Test
    void a_stream_that_is_closed_leaves_nothing_behind() {
        for (int i = 0; i < 2500; i++) {
            stream.create(WatchSpec.of(key("k" + i), i % 2));
        }
        workers.settle();
        assertThat(store.counts()).isEqualTo(new WatchCounts(1, 2500, 0, 0));

        stream.close();
        stream.create(WatchSpec.of(key("a"), 0));
        workers.settle();
        watch.takeOnly(0);
        store.put("k1", "1");

        assertThat(workers.step()).as("the write wakes a worker").isFalse();
        assertThat(store.counts()).isEqualTo(new WatchCounts(0, 0, 0, 0));
    }

    @Test
    void changes_that_nobody_watches_wake_nobody() {
        stream.create(WatchSpec.of(key("b"), 0));
        stream.create(WatchSpec.of(KeyRange.between(new byte[] {'c'}, new byte[] {'d'}), 0));
        workers.settle();

        store.put("a", "1");
        store.put("b2", "1");
        store.put("d", "1");

        assertThat(workers.step()).isFalse();
    }

    @Test
    void a_hearer_that_fails_ends_its_own_stream_alone() {
        RecordedWatch other = new RecordedWatch();
        store.open(other).create(WatchSpec.of(key("a"), 0));
        stream.create(WatchSpec.of(key("a"), 0));
        workers.settle();
        watch.failOnce();
        store.put("a", "1");

        assertThat(heard()).containsExactly("created 0 at 1", "abandoned");
        assertThat(other.heard()).containsExactly("created 0 at 1", "0: 2+a=1 at 2");
    }

    @Test
    void a_client_that_asks_without_end_and_reads_no_answer_is_given_up() {
        watch.takeOnly(0);
        for (int i = 0; i < 10_001; i++) {
            stream.create(WatchSpec.of(key("a"), 0));
        }

        assertThat(heard()).containsExactly("abandoned");
        assertThat(store.counts()).isEqualTo(new WatchCounts(0, 0, 0, 0));
    }

    @Test
    void a_slow_hearer_who_is_further_behind_than_memory_reaches_is_served_from_disk() {
        store.close();
        store = new WatchedStore(directory.resolve("kv"), workers, new Limits(3, 500));
        stream = store.open(watch);
        watch.takeOnly(1);
        stream.create(WatchSpec.of(key("a"), 0));
        for (int i = 1; i <= 7; i++) {
            workers.settle();
            store.put("a", "" + i);
        }
        workers.settle();
        watch.takeOnly(10);
        stream.resume();

        String told = String.join(" ", heard()).replaceAll("( at \\d+)? 0:", "");
        assertThat(told).isEqualTo("created 0 2+a=1 3+a=2 4+a=3 5+a=4 6+a=5 7+a=6 8+a=7 at 8");
    }
}
