package io.fairlead.server.adapter.etcd.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.kv.proto.Event;
import io.fairlead.kv.proto.Event.EventType;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.proto.WatchCreateRequest.FilterType;
import io.fairlead.kv.proto.WatchResponse;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the events that watchers receive. */
class WatchTest extends ConformanceTest {
    WatchTest(Endpoint etcd) {
        super(etcd);
    }

    @Test
    void watcher_receives_events_after_its_creation() throws Exception {
        long before = put("a", "1");
        try (var stream = etcd.openWatchStream()) {
            stream.send(toWatchRequest(watchAllRequest()));
            WatchResponse created = stream.next();
            assertThat(created.getCreated()).isTrue();
            assertThat(created.getEventsList()).isEmpty();
            assertThat(created.getHeader().getRevision()).isGreaterThanOrEqualTo(before);

            long changed = put("a", "2");

            WatchResponse response = stream.next();
            assertThat(response.getWatchId()).isEqualTo(created.getWatchId());
            assertThat(response.getHeader().getRevision()).isEqualTo(changed);
            assertThat(response.getEventsList())
                    .containsExactly(
                            Event.newBuilder().setKv(fetchKeyValue("a")).build());
        }
    }

    @Test
    void delete_event_contains_only_the_key_and_revision() throws Exception {
        put("a", "1");
        try (var stream = etcd.openWatchStream()) {
            stream.send(toWatchRequest(watchRequest("a")));
            stream.next();

            long revision = etcd.delete(deleteRequest("a")).getHeader().getRevision();

            Event event = stream.next().getEvents(0);
            assertThat(event.getType()).isEqualTo(EventType.DELETE);
            assertThat(event.getKv())
                    .isEqualTo(KeyValue.newBuilder()
                            .setKey(prefixedKey("a"))
                            .setModRevision(revision)
                            .build());
        }
    }

    @Test
    void watch_with_prev_kv_includes_previous_values() throws Exception {
        try (var stream = etcd.openWatchStream()) {
            stream.send(toWatchRequest(watchRequest("a").setPrevKv(true)));
            stream.next();
            put("a", "1");
            KeyValue first = fetchKeyValue("a");
            put("a", "2");
            KeyValue second = fetchKeyValue("a");
            etcd.delete(deleteRequest("a"));

            List<Event> events = awaitEvents(stream, 3);
            assertThat(events.get(0).hasPrevKv()).isFalse();
            assertThat(events.get(1).getPrevKv()).isEqualTo(first);
            assertThat(events.get(2).getPrevKv()).isEqualTo(second);
        }
    }

    @Test
    void filtered_event_types_are_not_delivered() throws Exception {
        try (var stream = etcd.openWatchStream()) {
            stream.send(toWatchRequest(watchRequest("a").setWatchId(1).addFilters(FilterType.NOPUT)));
            stream.next();
            stream.send(toWatchRequest(watchRequest("a").setWatchId(2).addFilters(FilterType.NODELETE)));
            stream.next();
            put("a", "1");
            assertSingleEvent(stream.next(), 2, EventType.PUT);

            etcd.delete(deleteRequest("a"));
            assertSingleEvent(stream.next(), 1, EventType.DELETE);

            put("a", "1");
            assertSingleEvent(stream.next(), 2, EventType.PUT);
        }
    }

    private static void assertSingleEvent(WatchResponse response, long watcher, EventType type) {
        assertThat(response.getWatchId()).isEqualTo(watcher);
        assertThat(response.getEventsList()).extracting(Event::getType).containsExactly(type);
    }

    @Test
    void events_of_one_revision_arrive_in_order_in_one_message() throws Exception {
        put("c", "0");
        try (var stream = etcd.openWatchStream()) {
            stream.send(toWatchRequest(watchAllRequest()));
            stream.next();

            etcd.txn(TxnRequest.newBuilder()
                    .addSuccess(TxnTest.toRequestOp(putRequest("b", "1")))
                    .addSuccess(TxnTest.toRequestOp(deleteRequest("c")))
                    .addSuccess(TxnTest.toRequestOp(putRequest("a", "1"))));

            assertThat(stream.next().getEventsList())
                    .extracting(event -> keyWithoutPrefix(event.getKv()))
                    .containsExactly("b", "c", "a");
        }
    }

    @Test
    void large_watch_response_is_fragmented_if_the_watcher_allows_it() throws Exception {
        String large = "x".repeat(1 << 20);
        for (String name : List.of("a", "b", "c")) {
            put(name, large);
        }
        try (var stream = etcd.openWatchStream()) {
            stream.send(toWatchRequest(watchAllRequest().setPrevKv(true).setFragment(true)));
            stream.next();
            long revision = etcd.delete(deleteRequest("").setRangeEnd(prefixEnd()))
                    .getHeader()
                    .getRevision();

            List<String> names = new ArrayList<>();
            WatchResponse part = stream.next();
            assertThat(part.getFragment()).isTrue();
            while (part.getFragment()) {
                assertThat(part.getHeader().getRevision()).isEqualTo(revision);
                part.getEventsList().forEach(event -> names.add(keyWithoutPrefix(event.getKv())));
                part = stream.next();
            }
            part.getEventsList().forEach(event -> names.add(keyWithoutPrefix(event.getKv())));
            assertThat(names).containsExactly("a", "b", "c");
        }
    }
}
