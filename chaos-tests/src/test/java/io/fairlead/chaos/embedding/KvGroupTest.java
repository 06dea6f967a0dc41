package io.fairlead.chaos.embedding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KvCommand;
import io.fairlead.kv.KvOptions;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.KvStateMachine;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.rocks.Directories;
import io.fairlead.raft.ClusterSeed;
import io.fairlead.raft.Membership;
import io.fairlead.raft.RaftConfig;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.RaftNode;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.session.ResultCodec;
import io.fairlead.raft.session.SessionConfig;
import io.fairlead.raft.spi.Command;
import io.fairlead.raft.spi.StateMachine;
import io.fairlead.raft.spi.Transport;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the store as the state machine of real Raft nodes. */
class KvGroupTest {
    private static final Duration HANG_GUARD = Duration.ofSeconds(60);
    private static final Membership ALONE = Membership.at("a:1");
    private static final int VALUE_BYTES = 100_000;

    private final Map<Long, Transport.Receiver> receivers = new ConcurrentHashMap<>();
    private final Map<Long, RaftNode> nodes = new HashMap<>();
    private final Map<Long, KvStore> stores = new HashMap<>();

    @TempDir
    Path directory;

    @AfterEach
    void stopAll() {
        nodes.values().forEach(RaftNode::close);
    }

    @Test
    @Tag("extended")
    void transfer_leaves_no_copy_and_a_restart_restores_nothing() throws IOException {
        transferToLearner();
        String senderDatabase = databaseName(1);
        String receiverDatabase = databaseName(2);

        stopAll();
        start(1);
        start(2);

        assertThat(databaseName(1)).isEqualTo(senderDatabase);
        assertThat(databaseName(2)).isEqualTo(receiverDatabase);
        awaitValueWithoutCopy(1);
        awaitValueWithoutCopy(2);
    }

    @Test
    @Tag("extended")
    void member_that_loses_its_store_after_a_transfer_receives_it_again() throws IOException {
        transferToLearner();

        nodes.get(2L).close();
        Directories.delete(home(2).resolve("kv"));
        start(2);

        awaitValueWithoutCopy(2);
        awaitValueWithoutCopy(1);
    }

    @Test
    void sessions_are_refused_before_the_group_is_created() {
        ResultCodec<KvResult> codec = new ResultCodec<>() {
            @Override
            public void write(KvResult result, DataOutput out) throws IOException {
                out.writeLong(result.revision());
            }

            @Override
            public KvResult read(DataInput in) throws IOException {
                return KvResult.of(in.readLong());
            }
        };
        RaftNode node = createNode(1);
        try (KvStateMachine refused = openStore(1)) {
            assertThatThrownBy(() -> node.openGroup(ALONE, refused, SessionConfig.of(codec)))
                    .hasMessageContainingAll("KvStateMachine", "KeepsSessions", "without sessions");
        }

        assertThat(node.openGroup(ALONE, openStore(1)).configuration().voters()).containsExactly(1L);
    }

    /** Starts from a seed. Its value is in no log entry, so the learner needs a snapshot. */
    private void transferToLearner() throws IOException {
        try (KvStateMachine seed = KvStateMachine.open(directory.resolve("seed"), KvOptions.defaults())) {
            PutRequest put = PutRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8("key"))
                    .setValue(ByteString.copyFrom(new byte[VALUE_BYTES]))
                    .build();
            seed.apply(new Command(1, 1, KvCommand.encode(KvCommand.Kind.PUT, KvCommand.Origin.NONE, put), false));
            try (StateMachine.Snapshot state = seed.snapshot()) {
                new ClusterSeed(1, 1, ALONE.voters(), 0).initialize(home(1), 1, 1, state);
            }
        }
        RaftGroup<KvResult> leader = start(1);
        awaitValueWithoutCopy(1);
        await().atMost(HANG_GUARD).until(() -> leader.status().appliedIndex() > 1);
        start(2);
        Membership withLearner = new Membership(
                ALONE.voters(), Membership.of().withVoter(2, "b:1").voters());
        assertThat(leader.changeMembership(withLearner, leader.status().configurationIndex()))
                .succeedsWithin(HANG_GUARD);
        awaitValueWithoutCopy(2);
        awaitValueWithoutCopy(1);
    }

    private void awaitValueWithoutCopy(long id) {
        await().atMost(HANG_GUARD).until(() -> stores.get(id).currentRevision() == 2);
        await().atMost(HANG_GUARD)
                .ignoreException(UncheckedIOException.class) // A file was deleted during the listing.
                .until(() -> bytesOutsideDatabaseAndLog(id), bytes -> bytes < VALUE_BYTES);
    }

    private long bytesOutsideDatabaseAndLog(long id) throws IOException {
        Path database = home(id).resolve("kv").resolve(databaseName(id));
        try (Stream<Path> files = Files.walk(home(id))) {
            return files.filter(Files::isRegularFile)
                    .filter(file -> !file.startsWith(database) && !file.startsWith(home(id).resolve("raft/log")))
                    .mapToLong(file -> file.toFile().length())
                    .sum();
        }
    }

    /** Every restore changes this name. */
    private String databaseName(long id) throws IOException {
        return Files.readString(home(id).resolve("kv/CURRENT")).strip();
    }

    private Path home(long id) {
        return directory.resolve("member-" + id);
    }

    private KvStateMachine openStore(long id) {
        KvStateMachine machine = KvStateMachine.open(home(id).resolve("kv"), KvOptions.defaults());
        stores.put(id, machine.store());
        return machine;
    }

    private RaftGroup<KvResult> start(long id) {
        RaftNode node = createNode(id);
        RaftGroup<KvResult> group = node.openGroup(Membership.of(), openStore(id));
        node.start();
        return group;
    }

    private RaftNode createNode(long id) {
        RaftNode node = RaftNode.builder()
                .clusterId(1)
                .memberId(id)
                .dataDirectory(home(id))
                .transport(new DirectTransport(id, receivers))
                .config(RaftConfig.builder().requestTimeout(HANG_GUARD).build())
                .build();
        nodes.put(id, node);
        return node;
    }

    private record DirectTransport(long id, Map<Long, Receiver> receivers) implements Transport {
        @Override
        public void start(Receiver receiver) {
            receivers.put(id, receiver);
        }

        @Override
        public void send(long groupId, RaftMessage message) {
            Receiver receiver = receivers.get(message.to());
            if (receiver != null) {
                receiver.onMessage(groupId, message);
            }
        }

        @Override
        public void addPeer(long memberId, String address) {}

        @Override
        public void removePeer(long memberId) {}

        @Override
        public void close() {
            receivers.remove(id);
        }
    }
}
