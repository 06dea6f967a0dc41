package io.fairlead.server.adapter.etcd.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fairlead.kv.proto.Event;
import io.fairlead.kv.proto.Event.EventType;
import io.fairlead.kv.proto.WatchResponse;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests watchers that start at past, future and negative revisions. */
class WatchStartTest extends ConformanceTest {
    WatchStartTest(Endpoint etcd) {
        super(etcd);
    }

    @Test
    void watcher_from_a_past_revision_receives_history_and_then_new_events() throws Exception {
        put("a", "0");
        long first = put("a", "1");
        put("b", "2");
        etcd.delete(deleteRequest("a"));
        try (var stream = etcd.openWatchStream()) {
            stream.send(toWatchRequest(watchAllRequest().setStartRevision(first)));
            assertThat(stream.next().getCreated()).isTrue();
            put("c", "3");

            List<Event> events = awaitEvents(stream, 4);

            assertThat(events)
                    .extracting(event -> keyWithoutPrefix(event.getKv()))
                    .containsExactly("a", "b", "a", "c");
            assertThat(events.get(0).getKv().getModRevision()).isEqualTo(first);
            assertThat(events.get(2).getType()).isEqualTo(EventType.DELETE);
            assertThat(events)
                    .extracting(event -> event.getKv().getModRevision())
                    .isSorted();
        }
    }

    @Test
    void watcher_from_a_future_revision_receives_no_earlier_events() throws Exception {
        long start = put("a", "0") + 3;
        try (var stream = etcd.openWatchStream()) {
            stream.send(toWatchRequest(watchRequest("a").setStartRevision(start)));
            assertThat(stream.next().getCreated()).isTrue();

            long revision = 0;
            while (revision < start) {
                revision = put("a", "1");
            }

            assertThat(stream.next().getEvents(0).getKv().getModRevision()).isEqualTo(revision);
        }
    }

    @Test
    void negative_start_revision_is_rejected_as_compacted() throws Exception {
        assumeTrue(
                etcd.serverVersion().isAtLeast("3.7.0", "3.6.6", "3.5.24"),
                "older etcd versions accept a negative revision");
        try (var stream = etcd.openWatchStream()) {
            stream.send(toWatchRequest(watchRequest("a").setStartRevision(-1)));

            WatchResponse rejected = stream.next();

            assertThat(rejected.getCreated()).isTrue();
            assertThat(rejected.getCanceled()).isTrue();
            assertThat(rejected.getWatchId()).isEqualTo(-1);
            assertThat(rejected.getCancelReason()).isEqualTo("etcdserver: mvcc: required revision has been compacted");
        }
    }
}
