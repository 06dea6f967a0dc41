package io.fairlead.server.adapter.etcd.conformance;

import static io.fairlead.server.TestMember.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.fairlead.kv.proto.DeleteRangeRequest;
import io.fairlead.kv.proto.Event;
import io.fairlead.kv.proto.Event.EventType;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.WatchCreateRequest;
import io.fairlead.kv.proto.WatchCreateRequest.FilterType;
import io.fairlead.kv.proto.WatchRequest;
import io.fairlead.kv.proto.WatchResponse;
import io.fairlead.server.TestMember;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ArgumentsSource;

/** The base class of the conformance tests. It provides the server under test and a unique key prefix for each test. */
@ParameterizedClass(name = "{0}", autoCloseArguments = false)
@ArgumentsSource(Endpoints.class)
@ExtendWith(ServerNameFailureHandler.class)
abstract class ConformanceTest {
    final Endpoint etcd;
    private final String prefix;

    ConformanceTest(Endpoint etcd) {
        this.etcd = etcd;
        prefix = etcd.nextPrefix();
    }

    /** Revokes this test's leases, because their expiry would change the revision during a later test. */
    @AfterEach
    final void revokeLeases() {
        etcd.revokeGrantedLeases();
    }

    /**
     * Skips the test unless the cluster is dedicated to testing. Use it for tests that affect, or are affected by,
     * other clients.
     */
    final void assumeDedicatedCluster() {
        assumeTrue(etcd.isDisposable(), "requires a dedicated test cluster: -Ddestructive=true");
    }

    final ByteString prefixedKey(String name) {
        return utf8(prefix + name);
    }

    /** Returns the exclusive end of the range that contains all keys of this test. */
    final ByteString prefixEnd() {
        return Endpoint.prefixEnd(prefix);
    }

    /** Returns the key without this test's prefix. */
    final String keyWithoutPrefix(KeyValue pair) {
        String key = pair.getKey().toStringUtf8();
        return key.startsWith(prefix) ? key.substring(prefix.length()) : key;
    }

    final List<String> keysWithoutPrefix(List<KeyValue> pairs) {
        return pairs.stream().map(this::keyWithoutPrefix).toList();
    }

    /** Puts a value and returns the revision of the write. */
    final long put(String name, String value) {
        return etcd.put(putRequest(name, value)).getHeader().getRevision();
    }

    final PutRequest.Builder putRequest(String name, String value) {
        return PutRequest.newBuilder().setKey(prefixedKey(name)).setValue(utf8(value));
    }

    final DeleteRangeRequest.Builder deleteRequest(String name) {
        return DeleteRangeRequest.newBuilder().setKey(prefixedKey(name));
    }

    /** Builds a range request for one key. */
    final RangeRequest.Builder rangeRequest(String name) {
        return RangeRequest.newBuilder().setKey(prefixedKey(name));
    }

    /** Builds a range request for all keys of this test. */
    final RangeRequest.Builder allKeysRequest() {
        return rangeRequest("").setRangeEnd(prefixEnd());
    }

    /** Reads the current key-value pair of a key. */
    final KeyValue fetchKeyValue(String name) {
        return etcd.range(rangeRequest(name)).getKvs(0);
    }

    /** Builds a watch request for one key. */
    final WatchCreateRequest.Builder watchRequest(String name) {
        return WatchCreateRequest.newBuilder().setKey(prefixedKey(name));
    }

    /** Builds a watch request for all keys of this test. */
    final WatchCreateRequest.Builder watchAllRequest() {
        return watchRequest("").setRangeEnd(prefixEnd());
    }

    static WatchRequest toWatchRequest(WatchCreateRequest.Builder watcher) {
        return WatchRequest.newBuilder().setCreateRequest(watcher).build();
    }

    /** Reads messages until {@code count} events have arrived, and asserts that they contain no additional events. */
    static List<Event> awaitEvents(TestMember.Stream<WatchRequest, WatchResponse> stream, int count)
            throws InterruptedException {
        List<Event> events = new ArrayList<>();
        while (events.size() < count) {
            events.addAll(stream.next().getEventsList());
        }
        assertThat(events).hasSize(count);
        return events;
    }

    /** Waits for a put or delete event on a key after {@code revision}. The event may precede this call. */
    final void awaitChange(String name, EventType type, long revision) throws InterruptedException {
        try (var stream = etcd.openWatchStream()) {
            stream.send(toWatchRequest(watchRequest(name)
                    .setStartRevision(revision + 1)
                    .addFilters(type == EventType.PUT ? FilterType.NODELETE : FilterType.NOPUT)));
            assertThat(stream.next().getCreated()).isTrue();
            assertThat(stream.next().getEventsList()).isNotEmpty();
        }
    }
}
