package io.fairlead.server.adapter.etcd.conformance;

import static io.fairlead.server.TestMember.assertFails;
import static io.fairlead.server.TestMember.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.kv.proto.Event;
import io.fairlead.kv.proto.WatchResponse;
import io.grpc.Status;
import org.junit.jupiter.api.Test;

/** Tests reads and watches of past revisions after a compaction. */
class CompactionTest extends ConformanceTest {
    private static final String COMPACTED = "etcdserver: mvcc: required revision has been compacted";

    CompactionTest(Endpoint etcd) {
        super(etcd);
        assumeDedicatedCluster();
    }

    @Test
    void compacted_revision_is_the_oldest_that_can_be_read() {
        long gone = put("a", "1");
        long kept = put("a", "2");
        put("a", "3");

        etcd.compact(kept);

        assertFails(() -> etcd.range(allKeysRequest().setRevision(gone)), Status.Code.OUT_OF_RANGE, COMPACTED);
        assertThat(etcd.range(allKeysRequest().setRevision(kept)).getKvs(0).getValue())
                .isEqualTo(utf8("2"));
        assertThat(fetchKeyValue("a").getVersion()).isEqualTo(3);
    }

    @Test
    void compacting_a_compacted_or_future_revision_is_rejected() {
        long revision = put("a", "1");
        etcd.compact(revision);

        assertFails(() -> etcd.compact(revision), Status.Code.OUT_OF_RANGE, COMPACTED);
        assertFails(
                () -> etcd.compact(revision + 1),
                Status.Code.OUT_OF_RANGE,
                "etcdserver: mvcc: required revision is a future revision");
    }

    @Test
    void watcher_of_a_compacted_revision_is_cancelled_with_the_compact_revision() throws Exception {
        long gone = put("a", "1");
        long kept = put("a", "2");
        etcd.compact(kept);
        try (var stream = etcd.openWatchStream()) {
            stream.send(toWatchRequest(watchRequest("a").setStartRevision(gone)));

            WatchResponse created = stream.next();
            WatchResponse cancelled = stream.next();

            assertThat(created.getCreated()).isTrue();
            assertThat(created.getCanceled()).isFalse();
            assertThat(cancelled.getCanceled()).isTrue();
            assertThat(cancelled.getWatchId()).isEqualTo(created.getWatchId());
            assertThat(cancelled.getCompactRevision()).isEqualTo(kept);
            assertThat(cancelled.getCancelReason()).isEmpty();

            stream.send(toWatchRequest(watchRequest("a").setStartRevision(cancelled.getCompactRevision())));
            assertThat(stream.next().getCreated()).isTrue();
            assertThat(stream.next().getEvents(0).getKv().getValue()).isEqualTo(utf8("2"));
        }
    }

    @Test
    void event_omits_a_compacted_previous_value() throws Exception {
        put("a", "1");
        long second = put("a", "2");
        etcd.compact(second);
        try (var stream = etcd.openWatchStream()) {
            stream.send(
                    toWatchRequest(watchRequest("a").setStartRevision(second).setPrevKv(true)));
            stream.next();

            Event event = stream.next().getEvents(0);

            assertThat(event.getKv().getModRevision()).isEqualTo(second);
            assertThat(event.hasPrevKv()).isFalse();
        }
    }
}
