package io.fairlead.raft.runtime;

import static io.fairlead.raft.runtime.TestCluster.awaitResult;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.Codec;
import io.fairlead.raft.Membership;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.RaftNode;
import io.fairlead.raft.TypedClient;
import io.fairlead.raft.message.Member;
import io.fairlead.raft.session.SessionConfig;
import io.fairlead.raft.session.SessionGroup;
import io.fairlead.raft.spi.TypedStateMachine;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Tests the typed client with an application whose commands and results are Java records. */
class TypedClientTest {
    private record Deposit(String account, long cents) {
        static final Codec<Deposit> CODEC = new Codec<>() {
            @Override
            public void write(Deposit deposit, DataOutput out) throws IOException {
                out.writeUTF(deposit.account);
                out.writeLong(deposit.cents);
            }

            @Override
            public Deposit read(DataInput in) throws IOException {
                return new Deposit(in.readUTF(), in.readLong());
            }
        };
    }

    private record Balance(long cents) {
        /** A codec built from two byte array conversions, as an application would do with a JSON mapper. */
        static final Codec<Balance> CODEC = Codec.of(
                balance -> Long.toString(balance.cents).getBytes(UTF_8),
                bytes -> new Balance(Long.parseLong(new String(bytes, UTF_8))));
    }

    private static final class Bank implements TypedStateMachine<Deposit, Balance> {
        private final SortedMap<String, Long> accounts = new TreeMap<>();

        @Override
        public Codec<Deposit> commands() {
            return Deposit.CODEC;
        }

        @Override
        public Balance execute(Deposit deposit) {
            return new Balance(accounts.merge(deposit.account(), deposit.cents(), Long::sum));
        }

        @Override
        public Snapshot snapshot() {
            SortedMap<String, Long> frozen = new TreeMap<>(accounts);
            return out -> {
                DataOutputStream data = new DataOutputStream(out);
                data.writeInt(frozen.size());
                for (var account : frozen.entrySet()) {
                    Deposit.CODEC.write(new Deposit(account.getKey(), account.getValue()), data);
                }
            };
        }

        @Override
        public void restore(InputStream snapshot, long lastIncludedIndex) throws IOException {
            accounts.clear();
            DataInputStream data = new DataInputStream(snapshot);
            for (int left = data.readInt(); left > 0; left--) {
                execute(Deposit.CODEC.read(data));
            }
        }
    }

    private final Membership singleVoter = Membership.of(Member.of(1, "one"));

    private static RaftNode node() {
        return RaftNode.builder()
                .clusterId(7)
                .memberId(1)
                .transport(new MemoryNetwork().newTransport(1))
                .config(TestCluster.testConfigBuilder().build())
                .disk(new MemoryDisk())
                .stores(new MemoryStores())
                .build();
    }

    @Test
    void typed_command_returns_a_typed_result() {
        try (RaftNode node = node()) {
            RaftGroup<Balance> group = node.openGroup(1, singleVoter, new Bank());
            node.start();
            TypedClient<Deposit, Balance> bank = TypedClient.of(group, Deposit.CODEC);

            awaitResult(bank.propose(new Deposit("ann", 500)));

            assertThat(awaitResult(bank.propose(new Deposit("ann", 20)))).isEqualTo(new Balance(520));
        }
    }

    @Test
    void typed_results_work_with_sessions_and_snapshots() {
        try (RaftNode node = node()) {
            SessionGroup<Balance> group = node.openGroup(1, singleVoter, new Bank(), SessionConfig.of(Balance.CODEC));
            node.start();
            TypedClient<Deposit, Balance> bank = TypedClient.of(awaitResult(group.openSession()), Deposit.CODEC);
            awaitResult(bank.propose(new Deposit("ann", 500)));

            awaitResult(group.takeSnapshot());

            assertThat(awaitResult(bank.propose(new Deposit("ann", 20)))).isEqualTo(new Balance(520));
        }
    }
}
