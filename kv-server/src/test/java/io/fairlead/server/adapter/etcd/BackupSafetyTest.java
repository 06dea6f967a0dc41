package io.fairlead.server.adapter.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KvBackup;
import io.fairlead.kv.KvParts;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.PutResponse;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.server.AdapterSupport;
import io.fairlead.server.HttpTester;
import io.fairlead.server.TestMember;
import io.fairlead.server.embedded.process.FreePort;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that a backup is either complete or rejected, and never blocks writes. */
class BackupSafetyTest {
    private final List<String> peers =
            List.of("http://127.0.0.1:" + FreePort.next(), "http://127.0.0.1:" + FreePort.next());

    private TestMember startMember(int index) throws IOException {
        return new TestMember(
                "--name=m" + index,
                "--listen-peer-urls=" + peers.get(index),
                "--initial-advertise-peer-urls=" + peers.get(index),
                "--initial-cluster=m0=" + peers.get(0) + ",m1=" + peers.get(1));
    }

    private static String downloadBackup(TestMember member) {
        return new HttpTester(member.port(), Duration.ofMinutes(1))
                .send("POST", "/v3/maintenance/snapshot", "{}")
                .body();
    }

    @Test
    @Tag("extended")
    void member_without_a_quorum_serves_a_backup_only_after_it_has_joined() throws IOException {
        try (TestMember member = startMember(0)) {
            assertThat(downloadBackup(member)).contains("has not joined").doesNotContain("blob");

            try (TestMember other = startMember(1)) {
                await().atMost(Duration.ofMinutes(1))
                        .until(() -> other.replica().raftStatus().hasLeader());
                // The two members can lose their leader again on an overloaded machine.
                AdapterSupport.eventually(() -> member.put("a", 0));
            }
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> !member.replica().raftStatus().hasLeader());

            assertThat(downloadBackup(member)).contains("blob").doesNotContain("cannot take");
        }
    }

    @Test
    void corrupt_member_refuses_a_backup() throws IOException {
        try (TestMember member = new TestMember()) {
            new HttpTester(member.port())
                    .send(
                            "POST",
                            "/v3/maintenance/alarm",
                            "{\"action\":\"ACTIVATE\",\"alarm\":\"CORRUPT\",\"memberID\":\""
                                    + Long.toUnsignedString(member.replica().memberId()) + "\"}");
            assertThat(downloadBackup(member)).contains("cannot take a backup: the CORRUPT alarm");

            member.replica().fence();
            assertThat(downloadBackup(member)).contains("cannot take a backup", "unusable");
        }
    }

    @Test
    @Tag("extended")
    void stalled_readers_are_aborted_when_writes_need_the_space() throws IOException {
        try (TestMember member = new TestMember("--quota-backend-bytes=" + (16 << 20))) {
            putLargeValues(member, 4);
            KvStore store = member.replica()
                    .read(Caller.SERVER, Need.NOTHING, Replica.Freshness.LOCAL, Replica.Length.SHORT, same -> same)
                    .toCompletableFuture()
                    .join();
            RangeRequest all = RangeRequest.newBuilder()
                    .setKey(TestMember.utf8("k"))
                    .setRangeEnd(TestMember.utf8("l"))
                    .build();
            try (KvBackup backup = store.backup(List.of(), 1024);
                    KvParts range = store.range(all, 1024, () -> false)) {
                backup.measureAll();

                putLargeValues(member, 100);

                assertThatThrownBy(() -> backup.writeTo(OutputStream.nullOutputStream()))
                        .hasMessageContaining("writes needed the space");
                assertThatThrownBy(range::next).hasMessageContaining("writes needed the space");
            }
        }
    }

    private static void putLargeValues(TestMember member, int count) {
        for (int i = 0; i < count; i++) {
            member.callUnary(
                    "etcdserverpb.KV/Put",
                    PutRequest.newBuilder()
                            .setKey(TestMember.utf8("k" + i % 2))
                            .setValue(ByteString.copyFrom(new byte[500_000]))
                            .build(),
                    PutResponse.getDefaultInstance());
        }
    }
}
