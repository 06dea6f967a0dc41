package io.fairlead.server.service.registry;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.fairlead.kv.proto.Event;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.WatchResponse;
import io.fairlead.kv.watch.WatchEvents;
import io.fairlead.server.AdapterSupport;
import io.fairlead.server.RegistryRules;
import io.fairlead.server.TestMember;
import java.io.IOException;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Passes batches of watch events directly to the registry cache, so that the test decides where a batch ends. */
class RegistryCacheBatchTest {
    private final TestMember member;
    private final RegistryCache cache;

    RegistryCacheBatchTest() throws IOException {
        member = new TestMember();
        cache = new RegistryCache(
                member.replica(),
                Clock.systemUTC(),
                new ManualWorker(),
                new SelfPreservation(RegistryRules.DEFAULTS, new ManualWorker(), lease -> null));
        AdapterSupport.eventually(() -> assertThat(cache.snapshot()).isNotNull());
    }

    @AfterEach
    void stopMember() throws IOException {
        member.close();
    }

    @Test
    void each_change_in_a_batch_sees_the_previous_change_of_the_same_instance() {
        List<RegistryEvent> events = new ArrayList<>();
        cache.addListener(events::addAll);

        cache.changed(
                0,
                new Batch(
                        106,
                        false,
                        List.of(
                                newPutEvent(101, "a", "first"),
                                newPutEvent(102, "a", "second"),
                                newDeleteEvent(103, "a"),
                                newPutEvent(104, "b", "temporary"),
                                newPutEvent(105, "a", "third"),
                                newDeleteEvent(106, "b"))));

        assertThat(events.stream().map(RegistryCacheBatchTest::describe))
                .containsExactly(
                        "101 REGISTERED none -> first",
                        "102 CHANGED first -> second",
                        "103 LEFT second -> second",
                        "104 REGISTERED none -> temporary",
                        "105 REGISTERED none -> third",
                        "106 LEFT temporary -> temporary");
        assertThat(cache.latest()
                        .instances()
                        .map(registered -> registered.instance().host()))
                .containsExactly("third");
        assertThat(cache.latest().size()).isOne();
        assertThat(cache.latest().revision()).isEqualTo(106);
    }

    @Test
    void reader_waits_for_last_fragment_of_its_revision() {
        cache.changed(0, new Batch(100, false, List.of(newPutEvent(100, "a", "h"))));
        CompletableFuture<RegistrySnapshot> read = cache.awaitRevision(101).toCompletableFuture();

        cache.changed(0, new Batch(101, true, List.of(newPutEvent(101, "b", "h"))));
        assertThat(read).isNotDone();

        cache.changed(0, new Batch(101, false, List.of(newPutEvent(101, "c", "h"))));
        assertThat(read.join().instances()).hasSize(3);
    }

    private static String describe(RegistryEvent event) {
        RegisteredInstance before = event.before();
        return "%d %s %s -> %s"
                .formatted(
                        event.revision(),
                        event.kind(),
                        before == null ? "none" : before.instance().host(),
                        event.instance().instance().host());
    }

    private static Event newPutEvent(long revision, String id, String host) {
        Instance instance =
                new InstanceBuilder().service("orders").id(id).host(host).build();
        return Event.newBuilder()
                .setKv(instanceKeyValueBuilder(revision, id).setValue(InstanceJson.write(instance)))
                .build();
    }

    private static Event newDeleteEvent(long revision, String id) {
        return Event.newBuilder()
                .setType(Event.EventType.DELETE)
                .setKv(instanceKeyValueBuilder(revision, id))
                .build();
    }

    private static KeyValue.Builder instanceKeyValueBuilder(long revision, String id) {
        return KeyValue.newBuilder()
                .setKey(ByteString.copyFrom(InstanceKey.of("orders", id).storeKeyBytes()))
                .setModRevision(revision);
    }

    private record Batch(long revision, boolean hasMoreFragments, List<Event> events) implements WatchEvents {
        @Override
        public boolean isFragment() {
            return hasMoreFragments;
        }

        @Override
        public byte[] encoded() {
            return WatchResponse.newBuilder().addAllEvents(events).build().toByteArray();
        }
    }
}
