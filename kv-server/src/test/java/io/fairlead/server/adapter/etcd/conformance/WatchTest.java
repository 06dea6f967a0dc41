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
    void a_watcher_is_told_of_what_happens_after_it_was_made() throws Exception {
        long before = put("a", "1");
        try (var stream = etcd.watch()) {
            stream.send(create(watchingAll()));
            WatchResponse created = stream.next();
            assertThat(created.getCreated()).isTrue();
            assertThat(created.getEventsList()).isEmpty();
            assertThat(created.getHeader().getRevision()).isGreaterThanOrEqualTo(before);

            long changed = put("a", "2");

            WatchResponse response = stream.next();
            assertThat(response.getWatchId()).isEqualTo(created.getWatchId());
            assertThat(response.getHeader().getRevision()).isEqualTo(changed);
            assertThat(response.getEventsList())
                    .containsExactly(Event.newBuilder().setKv(get("a")).build());
        }
    }

    @Test
    void a_deletion_has_a_key_and_a_revision_only() throws Exception {
        put("a", "1");
        try (var stream = etcd.watch()) {
            stream.send(create(watching("a")));
            stream.next();

            long revision = etcd.delete(deleting("a")).getHeader().getRevision();

            Event event = stream.next().getEvents(0);
            assertThat(event.getType()).isEqualTo(EventType.DELETE);
            assertThat(event.getKv())
                    .isEqualTo(KeyValue.newBuilder()
                            .setKey(key("a"))
                            .setModRevision(revision)
                            .build());
        }
    }

    @Test
    void what_was_there_before_comes_along_if_asked_for() throws Exception {
        try (var stream = etcd.watch()) {
            stream.send(create(watching("a").setPrevKv(true)));
            stream.next();
            put("a", "1");
            KeyValue first = get("a");
            put("a", "2");
            KeyValue second = get("a");
            etcd.delete(deleting("a"));

            List<Event> events = events(stream, 3);
            assertThat(events.get(0).hasPrevKv()).isFalse();
            assertThat(events.get(1).getPrevKv()).isEqualTo(first);
            assertThat(events.get(2).getPrevKv()).isEqualTo(second);
        }
    }

    @Test
    void what_is_filtered_is_not_told() throws Exception {
        try (var stream = etcd.watch()) {
            stream.send(create(watching("a").setWatchId(1).addFilters(FilterType.NOPUT)));
            stream.next();
            stream.send(create(watching("a").setWatchId(2).addFilters(FilterType.NODELETE)));
            stream.next();
            put("a", "1");
            assertTold(stream.next(), 2, EventType.PUT);

            etcd.delete(deleting("a"));
            assertTold(stream.next(), 1, EventType.DELETE);

            put("a", "1");
            assertTold(stream.next(), 2, EventType.PUT);
        }
    }

    private static void assertTold(WatchResponse response, long watcher, EventType type) {
        assertThat(response.getWatchId()).isEqualTo(watcher);
        assertThat(response.getEventsList()).extracting(Event::getType).containsExactly(type);
    }

    @Test
    void changes_of_one_revision_come_together_in_their_order() throws Exception {
        put("c", "0");
        try (var stream = etcd.watch()) {
            stream.send(create(watchingAll()));
            stream.next();

            etcd.txn(TxnRequest.newBuilder()
                    .addSuccess(TxnTest.op(putting("b", "1")))
                    .addSuccess(TxnTest.op(deleting("c")))
                    .addSuccess(TxnTest.op(putting("a", "1"))));

            assertThat(stream.next().getEventsList())
                    .extracting(event -> name(event.getKv()))
                    .containsExactly("b", "c", "a");
        }
    }

    @Test
    void a_long_message_comes_in_parts_to_who_allows_it() throws Exception {
        String large = "x".repeat(1 << 20);
        for (String name : List.of("a", "b", "c")) {
            put(name, large);
        }
        try (var stream = etcd.watch()) {
            stream.send(create(watchingAll().setPrevKv(true).setFragment(true)));
            stream.next();
            long revision =
                    etcd.delete(deleting("").setRangeEnd(end())).getHeader().getRevision();

            List<String> names = new ArrayList<>();
            WatchResponse part = stream.next();
            assertThat(part.getFragment()).isTrue();
            while (part.getFragment()) {
                assertThat(part.getHeader().getRevision()).isEqualTo(revision);
                part.getEventsList().forEach(event -> names.add(name(event.getKv())));
                part = stream.next();
            }
            part.getEventsList().forEach(event -> names.add(name(event.getKv())));
            assertThat(names).containsExactly("a", "b", "c");
        }
    }
}
