package io.fairlead.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.kv.proto.AddRequest;
import io.fairlead.kv.proto.RaiseFeatureLevelRequest;
import io.fairlead.kv.remote.WriteNumber;
import io.fairlead.kv.table.WriteSessionTable;
import io.fairlead.raft.spi.Command;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NumberedWriteTest {
    private static final AddRequest INCREMENT =
            AddRequest.newBuilder().setKey(TestStore.bytes("n")).setDelta(1).build();

    @TempDir
    Path directory;

    private TestStore store;

    @BeforeEach
    void open() {
        store = new TestStore(directory);
        store.apply(
                KvCommand.Kind.RAISE_FEATURE_LEVEL,
                RaiseFeatureLevelRequest.newBuilder()
                        .setLevel(Feature.NUMBERED_WRITES.level())
                        .build());
    }

    @AfterEach
    void close() {
        store.close();
    }

    private static WriteNumber.Builder number(long session, long number) {
        return WriteNumber.newBuilder().setSession(session).setNumber(number).setOldestPending(1);
    }

    private Command command(WriteNumber.Builder number) {
        Command plain = store.nextCommand(KvCommand.Kind.ADD, INCREMENT);
        return new Command(plain.index(), 1, KvCommand.withNumber(number.build(), plain.payload()), true);
    }

    /** Returns the sum or the error. */
    private Object increment(WriteNumber.Builder number) {
        KvResult result = store.stateMachine().apply(command(number));
        return result.isError()
                ? result.error()
                : ByteBuffer.wrap(result.body()).getLong();
    }

    @Test
    void reordered_and_repeated_writes_are_applied_once_and_in_order_across_restarts_and_snapshots()
            throws IOException {
        Random random = new Random(95);
        long applied = 0;
        for (int step = 1; step <= 600; step++) {
            long next = Math.max(1, applied + random.nextInt(-3, 4));

            assertThat(increment(number(7, next).setPrevious(next - 1)))
                    .isEqualTo(next > applied + 1 ? KvError.LEADER_CHANGED : next);

            applied += next == applied + 1 ? 1 : 0;
            if (step == 200) {
                store.reopen();
            } else if (step == 400) {
                store.restore(store.snapshot(), store.lastLogIndex());
            }
        }
        assertThat(store.get("n").getKvs(0).getVersion()).isEqualTo(applied);
    }

    @Test
    void cancelled_or_overtaken_write_is_never_applied() {
        assertThat(increment(number(7, 1))).isEqualTo(1L);
        assertThat(increment(number(7, 1).setIsCancelled(true))).isEqualTo(1L);
        assertThat(increment(number(7, 2).setIsCancelled(true))).isEqualTo(KvError.WRITE_SKIPPED);
        assertThat(increment(number(7, 2))).isEqualTo(KvError.WRITE_SKIPPED);
        assertThat(increment(number(7, 4).setOldestPending(4))).isEqualTo(2L);
        assertThat(increment(number(7, 3))).isEqualTo(KvError.WRITE_SKIPPED);
        assertThat(increment(number(7, 1))).isEqualTo(KvError.RESULT_DROPPED);
    }

    @Test
    void dropped_session_refuses_its_old_writes_and_accepts_new_ones() {
        int count = WriteSessionTable.MAX_SESSIONS + 1;
        store.applyAll(IntStream.rangeClosed(1, count)
                .mapToObj(session -> command(number(session, 1)))
                .toList());
        store.reopen();

        assertThat(increment(number(1, 1))).isEqualTo(KvError.RESULT_DROPPED);
        assertThat(increment(number(2, 1))).isEqualTo(2L);
        assertThat(increment(
                        number(1, 2).setSentAfter(store.store().clientState().numberedWrites())))
                .isEqualTo(count + 1L);
        assertThat(increment(number(1, 1))).isEqualTo(KvError.RESULT_DROPPED);
    }

    @Test
    void client_that_acknowledges_nothing_loses_only_its_own_oldest_results() {
        increment(number(1, 1));
        store.applyAll(IntStream.rangeClosed(1, 3_000)
                .mapToObj(each -> command(number(2, each)))
                .toList());

        assertThat(increment(number(2, 1))).isEqualTo(KvError.RESULT_DROPPED);
        assertThat(increment(number(2, 3_000))).isEqualTo(3_001L);
        assertThat(increment(number(1, 1))).isEqualTo(1L);
    }
}
