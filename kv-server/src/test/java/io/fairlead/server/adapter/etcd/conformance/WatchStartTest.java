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
    void a_watcher_of_the_past_is_told_everything_once_and_goes_on() throws Exception {
        put("a", "0");
        long first = put("a", "1");
        put("b", "2");
        etcd.delete(deleting("a"));
        try (var stream = etcd.watch()) {
            stream.send(create(watchingAll().setStartRevision(first)));
            assertThat(stream.next().getCreated()).isTrue();
            put("c", "3");

            List<Event> events = events(stream, 4);

            assertThat(events).extracting(event -> name(event.getKv())).containsExactly("a", "b", "a", "c");
            assertThat(events.get(0).getKv().getModRevision()).isEqualTo(first);
            assertThat(events.get(2).getType()).isEqualTo(EventType.DELETE);
            assertThat(events)
                    .extracting(event -> event.getKv().getModRevision())
                    .isSorted();
        }
    }

    @Test
    void a_watcher_of_the_future_waits_for_its_revision() throws Exception {
        long start = put("a", "0") + 3;
        try (var stream = etcd.watch()) {
            stream.send(create(watching("a").setStartRevision(start)));
            assertThat(stream.next().getCreated()).isTrue();

            long revision = 0;
            while (revision < start) {
                revision = put("a", "1");
            }

            assertThat(stream.next().getEvents(0).getKv().getModRevision()).isEqualTo(revision);
        }
    }

    @Test
    void a_revision_below_zero_is_compacted() throws Exception {
        assumeTrue(etcd.release().has("3.7.0", "3.6.6", "3.5.24"), "older etcd versions accept a negative revision");
        try (var stream = etcd.watch()) {
            stream.send(create(watching("a").setStartRevision(-1)));

            WatchResponse refused = stream.next();

            assertThat(refused.getCreated()).isTrue();
            assertThat(refused.getCanceled()).isTrue();
            assertThat(refused.getWatchId()).isEqualTo(-1);
            assertThat(refused.getCancelReason()).isEqualTo("etcdserver: mvcc: required revision has been compacted");
        }
    }
}
