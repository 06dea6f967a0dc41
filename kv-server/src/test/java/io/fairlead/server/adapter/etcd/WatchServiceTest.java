package io.fairlead.server.adapter.etcd;

import static io.fairlead.server.TestMember.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.PutRequest;
import io.fairlead.kv.proto.Event;
import io.fairlead.kv.proto.WatchCancelRequest;
import io.fairlead.kv.proto.WatchCreateRequest;
import io.fairlead.kv.proto.WatchProgressRequest;
import io.fairlead.kv.proto.WatchRequest;
import io.fairlead.kv.proto.WatchResponse;
import io.fairlead.server.TestMember;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that the gRPC Watch service sends the same sequence of messages as etcd. */
class WatchServiceTest {
    private static final int MAX_REQUEST_BYTES = 64 << 10;

    private static TestMember member;

    @BeforeAll
    static void start() throws Exception {
        member = new TestMember("--watch-progress-notify-interval=100ms", "--max-request-bytes=" + MAX_REQUEST_BYTES);
    }

    @AfterAll
    static void stop() throws Exception {
        member.close();
    }

    private static TestMember.Stream<WatchRequest, WatchResponse> openWatchStream() {
        return member.openStream(
                "etcdserverpb.Watch/Watch", WatchRequest.getDefaultInstance(), WatchResponse.getDefaultInstance());
    }

    private static WatchRequest toWatchRequest(WatchCreateRequest.Builder watch) {
        return WatchRequest.newBuilder().setCreateRequest(watch).build();
    }

    private static WatchCreateRequest.Builder keyWatchRequest(String key) {
        return WatchCreateRequest.newBuilder().setKey(utf8(key));
    }

    private static WatchCreateRequest.Builder prefixWatchRequest(String prefix) {
        return keyWatchRequest(prefix).setRangeEnd(utf8(prefix + "\uffff"));
    }

    @Test
    void watcher_receives_events_after_its_creation_revision() throws Exception {
        long before = member.put("w1/a", 0).getHeader().getRevision();
        try (var stream = openWatchStream()) {
            stream.send(toWatchRequest(prefixWatchRequest("w1/").setPrevKv(true)));
            WatchResponse created = stream.next();
            assertThat(created.getCreated()).isTrue();
            assertThat(created.getWatchId()).isZero();
            assertThat(created.getHeader().getRevision()).isGreaterThanOrEqualTo(before);

            long put = member.put("w1/a", 0).getHeader().getRevision();
            // Read the event before the next write, or both events could arrive in one message.
            WatchResponse changed = stream.next();
            member.kvStub()
                    .deleteRange(
                            DeleteRangeRequest.newBuilder().setKey(utf8("w1/a")).build());
            assertThat(changed.getHeader().getRevision()).isEqualTo(put);
            assertThat(changed.getEvents(0).getKv().getVersion()).isEqualTo(2);
            assertThat(changed.getEvents(0).getPrevKv().getModRevision()).isEqualTo(before);
            Event deleted = stream.next().getEvents(0);
            assertThat(deleted.getType()).isEqualTo(Event.EventType.DELETE);
            assertThat(deleted.getKv().getModRevision()).isEqualTo(put + 1);
            assertThat(deleted.getPrevKv().getValue()).isEqualTo(utf8("w1/a"));
        }
    }

    @Test
    void watcher_can_start_at_a_past_revision() throws Exception {
        long first = member.put("w2/a", 0).getHeader().getRevision();
        member.put("w2/b", 0);
        member.put("w2/a", 0);
        try (var stream = openWatchStream()) {
            stream.send(toWatchRequest(prefixWatchRequest("w2/").setStartRevision(first + 1)));
            assertThat(stream.next().getCreated()).isTrue();
            member.put("w2/c", 0);

            List<ByteString> keys = new ArrayList<>();
            while (keys.size() < 3) {
                stream.next()
                        .getEventsList()
                        .forEach(event -> keys.add(event.getKv().getKey()));
            }
            assertThat(keys).containsExactly(utf8("w2/b"), utf8("w2/a"), utf8("w2/c"));
        }
    }

    @Test
    void watcher_of_a_compacted_revision_is_cancelled_with_the_compact_revision() throws Exception {
        long oldRevision = member.put("w3", 0).getHeader().getRevision();
        long compacted = member.put("w3", 0).getHeader().getRevision();
        member.kvStub()
                .compact(CompactionRequest.newBuilder().setRevision(compacted).build());
        try (var stream = openWatchStream()) {
            stream.send(toWatchRequest(keyWatchRequest("w3").setStartRevision(oldRevision)));

            assertThat(stream.next().getCreated()).isTrue();
            WatchResponse cancelled = stream.next();
            assertThat(cancelled.getCanceled()).isTrue();
            assertThat(cancelled.getCompactRevision()).isEqualTo(compacted);
            assertThat(cancelled.getHeader().getRevision()).isZero();
            assertThat(cancelled.getCancelReason()).isEmpty();
        }
    }

    @Test
    void invalid_watch_is_reported_as_created_and_cancelled() throws Exception {
        try (var stream = openWatchStream()) {
            stream.send(toWatchRequest(keyWatchRequest("w4").setWatchId(5)));
            stream.send(toWatchRequest(keyWatchRequest("w4").setWatchId(5)));
            stream.send(toWatchRequest(keyWatchRequest("b").setRangeEnd(utf8("a"))));
            stream.send(toWatchRequest(keyWatchRequest("w4").setStartRevision(-1)));

            assertThat(stream.next().getWatchId()).isEqualTo(5);
            for (String reason : List.of(
                    "mvcc: duplicate watch ID provided on the WatchStream",
                    "mvcc: watcher range is empty",
                    "etcdserver: mvcc: required revision has been compacted")) {
                WatchResponse rejected = stream.next();
                assertThat(rejected.getWatchId()).isEqualTo(-1);
                assertThat(rejected.getCreated()).isTrue();
                assertThat(rejected.getCanceled()).isTrue();
                assertThat(rejected.getCancelReason()).isEqualTo(reason);
            }
        }
    }

    @Test
    void cancelled_watcher_receives_no_events() throws Exception {
        try (var stream = openWatchStream()) {
            stream.send(toWatchRequest(keyWatchRequest("w5")));
            stream.send(toWatchRequest(keyWatchRequest("w5")));
            assertThat(stream.next().getWatchId()).isZero();
            assertThat(stream.next().getWatchId()).isEqualTo(1);

            stream.send(WatchRequest.newBuilder()
                    .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(0))
                    .build());
            WatchResponse cancelled = stream.next();
            member.put("w5", 0);

            assertThat(cancelled.getCanceled()).isTrue();
            assertThat(cancelled.getWatchId()).isZero();
            assertThat(stream.next().getWatchId()).isEqualTo(1);
        }
    }

    @Test
    @Tag("extended")
    void watchers_are_removed_when_the_client_closes_its_stream() throws Exception {
        try (var stream = openWatchStream()) {
            for (int i = 0; i < 100; i++) {
                stream.send(toWatchRequest(keyWatchRequest("w8")));
                stream.next();
            }
            assertThat(member.fetchMetric("fairlead_watchers")).isGreaterThanOrEqualTo(100);
        }

        Awaitility.await("all watchers are gone")
                .atMost(Duration.ofSeconds(60))
                .pollInterval(Duration.ofMillis(20))
                .until(() -> member.fetchMetric("fairlead_watchers") == 0
                        && member.fetchMetric("fairlead_watch_streams") == 0);
    }

    @Test
    void progress_is_sent_on_request_and_periodically() throws Exception {
        long revision = member.put("w6/elsewhere", 0).getHeader().getRevision();
        try (var stream = openWatchStream()) {
            stream.send(toWatchRequest(keyWatchRequest("w6")));
            stream.next();
            stream.send(WatchRequest.newBuilder()
                    .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                    .build());
            WatchResponse requested = stream.next();
            assertThat(requested.getWatchId()).isEqualTo(-1);
            assertThat(requested.getHeader().getRevision()).isGreaterThanOrEqualTo(revision);
            assertThat(requested.getEventsList()).isEmpty();

            stream.send(toWatchRequest(keyWatchRequest("w6").setProgressNotify(true)));
            assertThat(stream.next().getCreated()).isTrue();
            WatchResponse later = stream.next();
            assertThat(later.getWatchId()).isEqualTo(1);
            assertThat(later.getEventsList()).isEmpty();
            assertThat(later.getHeader().getRevision()).isGreaterThanOrEqualTo(revision);
        }
    }

    @Test
    void large_revision_is_fragmented_if_the_watcher_allows_it() throws Exception {
        String large = "x".repeat(MAX_REQUEST_BYTES - 200);
        int count = 20;
        try (var stream = openWatchStream()) {
            for (int i = 0; i < count; i++) {
                member.kvStub()
                        .put(PutRequest.newBuilder()
                                .setKey(utf8("w7/" + i))
                                .setValue(utf8(large))
                                .build());
            }
            stream.send(toWatchRequest(prefixWatchRequest("w7/").setPrevKv(true).setFragment(true)));
            stream.next();

            member.kvStub()
                    .deleteRange(DeleteRangeRequest.newBuilder()
                            .setKey(utf8("w7/"))
                            .setRangeEnd(utf8("w70"))
                            .build());

            int events = 0;
            int parts = 0;
            boolean isFragment = true;
            while (isFragment) {
                WatchResponse part = stream.next();
                events += part.getEventsCount();
                parts++;
                isFragment = part.getFragment();
            }
            assertThat(events).isEqualTo(count);
            assertThat(parts).isGreaterThan(1);
        }
    }
}
