package io.fairlead.server.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KvCommand;
import io.fairlead.kv.local.KeyMap;
import io.fairlead.kv.local.LocalMember;
import io.fairlead.kv.proto.CompactionRequest;
import io.fairlead.server.replica.RefusedException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** Tests the watches, leased entries and threads of an embedded member's map. */
@KvCluster
class KvMapTest {
    private final BlockingQueue<Object> received = new LinkedBlockingQueue<>();
    private final KvListener<String> listener = new KvListener<>() {
        @Override
        public void put(KvEntry<String> entry) {
            if (entry.value().equals("bad")) {
                throw new UnsupportedOperationException("from the listener");
            }
            received.add(entry.value());
        }

        @Override
        public void ended(RuntimeException why) {
            received.add(why);
        }
    };
    private LocalMember member;
    private LocalKv store;
    private KvMap<String> map;

    @BeforeEach
    void openMap(EmbeddedKv kv, TestInfo test) {
        member = kv.members().get(0).server().localMember();
        store = kv.members().get(0).store();
        map = store.map(test.getDisplayName() + "/", ValueCodec.TEXT);
    }

    private static <T> T await(CompletionStage<T> stage) {
        return stage.toCompletableFuture().orTimeout(60, TimeUnit.SECONDS).join();
    }

    private Object next() throws InterruptedException {
        return Objects.requireNonNull(received.poll(60, TimeUnit.SECONDS), "the listener was not called");
    }

    private void compactAfterOtherWrites() {
        KvMap<String> other = store.map("other/", ValueCodec.TEXT);
        await(other.put("a", ""));
        long revision = await(other.put("a", ""));
        await(member.write(
                KvCommand.Kind.COMPACTION,
                CompactionRequest.newBuilder().setRevision(revision).build()));
    }

    private void assertNextWriteArrives(KvWatch watch, String value) throws InterruptedException {
        try (watch) {
            await(map.put("a", value));
            assertThat(next()).isEqualTo(value);
        }
    }

    @Test
    void write_after_watch_has_returned_is_never_missed() throws Exception {
        for (int round = 0; round < 200; round++) {
            assertNextWriteArrives(map.watch(listener), "round " + round);
        }
    }

    @Test
    void quiet_map_can_be_watched_from_its_newest_entry_after_a_compaction() throws Exception {
        await(map.put("a", "old"));
        compactAfterOtherWrites();

        assertNextWriteArrives(map.watch(await(map.all()).get(0).revision(), listener), "new");
    }

    @Test
    void compacted_removal_ends_an_older_watch_but_not_one_from_a_listing() throws Exception {
        long known = await(map.put("a", "old"));
        await(map.remove("a"));
        compactAfterOtherWrites();

        var unused = map.watch(known, listener);
        assertThat(next()).isInstanceOf(RefusedException.class);
        assertNextWriteArrives(map.watch(await(map.listing()).revision(), listener), "new");
    }

    @Test
    void throwing_listener_ends_its_watch() throws Exception {
        var unused = map.watch(listener);
        await(map.put("a", "bad"));

        assertThat((Throwable) next())
                .isInstanceOf(IllegalStateException.class)
                .hasRootCauseMessage("from the listener");
    }

    @Test
    void replace_keeps_the_lease() {
        try (KvLease lease = await(store.lease(Duration.ofMinutes(10)))) {
            KvMap<String> leased = store.map("leased/", ValueCodec.TEXT);
            await(leased.put("a", "1", lease));
            assertThat(await(leased.replace(await(leased.get("a")).orElseThrow(), "2")))
                    .isTrue();

            KeyMap stored = new KeyMap(member, ByteString.EMPTY, Integer.MAX_VALUE, true);
            assertThat(await(stored.get("leased/a")).orElseThrow().getLease()).isEqualTo(lease.id());
        }
    }

    @Test
    void codec_decodes_on_a_callback_thread() {
        KvMap<String> threads = store.map(
                "threads/",
                ValueCodec.of(
                        ValueCodec.TEXT::encode, bytes -> Thread.currentThread().getName()));
        await(threads.put("a", ""));

        assertThat(await(threads.get("a")).orElseThrow().value()).contains("callback");
        assertThat(await(threads.all()).get(0).value()).contains("callback");
    }
}
