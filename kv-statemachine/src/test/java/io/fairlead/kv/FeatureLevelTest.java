package io.fairlead.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.kv.KvCommand.Kind;
import io.fairlead.kv.proto.AtomicWriteRequest;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.RaiseFeatureLevelRequest;
import io.fairlead.raft.spi.Command;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the store's feature level, and how a member handles commands from a newer release. */
class FeatureLevelTest {
    @TempDir
    Path directory;

    static RaiseFeatureLevelRequest raiseLevelRequest(int level) {
        return RaiseFeatureLevelRequest.newBuilder().setLevel(level).build();
    }

    private static PutRequest putRequest(String key) {
        return PutRequest.newBuilder().setKey(TestStore.bytes(key)).build();
    }

    @ParameterizedTest
    @CsvSource({"0, 3, command format 3", "1, 15, command kind 15", "1, -1, command kind 255"})
    void unknown_command_stops_the_batch_after_the_commands_before_it(int position, byte value, String reason) {
        try (TestStore store = new TestStore(directory)) {
            ByteBuffer unknown = KvCommand.encode(Kind.PUT, KvCommand.Origin.NONE, putRequest("b"))
                    .put(position, value);
            List<Command> batch = List.of(
                    store.nextCommand(Kind.PUT, putRequest("a")),
                    new Command(2, 1, unknown, false),
                    new Command(3, 1, KvCommand.encode(Kind.PUT, KvCommand.Origin.NONE, putRequest("c")), false));

            assertThatThrownBy(() -> store.applyAll(batch))
                    .isInstanceOf(UnsupportedFeatureException.class)
                    .hasMessageContaining(reason)
                    .hasMessageContaining("upgrade this member");

            store.reopen();
            assertThat(store.store().appliedIndex()).isEqualTo(1);
            assertThat(store.get("a").getCount()).isEqualTo(1);
            assertThat(store.get("c").getCount()).isZero();
        }
    }

    @Test
    void unsupported_feature_level_stops_the_member() {
        try (TestStore store = new TestStore(directory)) {
            assertThatThrownBy(
                            () -> store.apply(Kind.RAISE_FEATURE_LEVEL, raiseLevelRequest(FeatureLevel.SUPPORTED + 1)))
                    .isInstanceOf(UnsupportedFeatureException.class);
            assertThat(store.store().appliedIndex()).isZero();
            assertThat(store.store().featureLevel()).isEqualTo(FeatureLevel.INITIAL);
        }
    }

    @Test
    void command_above_the_cluster_feature_level_is_rejected() {
        try (TestStore store = new TestStore(directory)) {
            AtomicWriteRequest.Builder write = AtomicWriteRequest.newBuilder();
            write.getTxnBuilder().addSuccessBuilder().setRequestPut(putRequest("a"));

            assertThat(store.apply(Kind.ATOMIC_WRITE, write.build()).error()).isEqualTo(KvError.NOT_CAPABLE);
            assertThat(store.get("a").getCount()).isZero();
        }
    }

    @Test
    void feature_level_never_decreases_and_survives_restarts_and_snapshots(@TempDir Path other) throws IOException {
        try (TestStore store = new TestStore(directory);
                TestStore follower = new TestStore(other)) {
            store.apply(Kind.RAISE_FEATURE_LEVEL, raiseLevelRequest(2));
            store.apply(Kind.RAISE_FEATURE_LEVEL, raiseLevelRequest(1));
            store.reopen();
            List<Integer> reported = new ArrayList<>();
            follower.store().onFeatureLevel(reported::add);
            follower.restore(store.snapshot(), store.lastLogIndex());

            assertThat(store.store().featureLevel()).isEqualTo(2);
            assertThat(follower.store().featureLevel()).isEqualTo(2);
            assertThat(reported).containsExactly(2);
        }
    }
}
