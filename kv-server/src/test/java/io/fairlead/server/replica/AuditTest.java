package io.fairlead.server.replica;

import static io.fairlead.server.TestMember.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.RangeRequest;
import io.fairlead.kv.KvCommand;
import io.fairlead.kv.proto.AuthEnableRequest;
import io.fairlead.kv.proto.AuthEnableResponse;
import io.fairlead.kv.proto.AuthUserAddRequest;
import io.fairlead.kv.proto.AuthUserAddResponse;
import io.fairlead.kv.proto.AuthUserGrantRoleRequest;
import io.fairlead.kv.proto.AuthUserGrantRoleResponse;
import io.fairlead.kv.proto.AuthenticateRequest;
import io.fairlead.kv.proto.AuthenticateResponse;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.PutResponse;
import io.fairlead.kv.proto.WatchCreateRequest;
import io.fairlead.kv.proto.WatchRequest;
import io.fairlead.kv.proto.WatchResponse;
import io.fairlead.server.TestMember;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which client requests the audit log records, and with which fields. */
class AuditTest {
    private static final String SECRET = "pa55word";

    @TempDir
    Path directory;

    private Path auditLogPath() {
        return directory.resolve("audit.log");
    }

    private List<JsonObject> readAuditRecords() throws Exception {
        String text = Files.readString(auditLogPath());
        assertThat(text).doesNotContain(SECRET);
        return text.lines()
                .map(line -> JsonParser.parseString(line).getAsJsonObject())
                .toList();
    }

    private static String summarizeAuditRecord(JsonObject line) {
        return line.get("call").getAsString() + " " + line.get("objects") + " "
                + line.get("outcome").getAsString();
    }

    private static void putSecretValue(TestMember member, String key) {
        member.callUnary(
                "etcdserverpb.KV/Put",
                PutRequest.newBuilder().setKey(utf8(key)).setValue(utf8(SECRET)).build(),
                PutResponse.getDefaultInstance());
    }

    @Test
    void writes_are_audited_with_client_and_target_but_without_secrets() throws Exception {
        try (TestMember member = new TestMember("--audit-log-path=" + auditLogPath())) {
            putSecretValue(member, "a \"<b>\"\n");
            member.callUnary(
                    "etcdserverpb.Auth/UserAdd",
                    AuthUserAddRequest.newBuilder()
                            .setName("ann")
                            .setPassword(SECRET)
                            .build(),
                    AuthUserAddResponse.getDefaultInstance());
            member.readKeysWithPrefix("a");
        }

        assertThat(readAuditRecords())
                .extracting(AuditTest::summarizeAuditRecord)
                .containsExactly(
                        "etcdserverpb.KV/Put [\"put a \\\"<b>\\\"\\n\"] ok",
                        "etcdserverpb.Auth/UserAdd [\"user ann\"] ok");
        assertThat(readAuditRecords().get(0).get("from").getAsString()).contains("127.0.0.1:");
        assertThat(readAuditRecords().get(0).get("ts").getAsString())
                .startsWith("20")
                .endsWith("Z");
    }

    @Test
    void denied_requests_are_audited() throws Exception {
        try (TestMember member = new TestMember("--audit-log-path=" + auditLogPath())) {
            for (AuthSetupStep step : AuthSetupStep.values()) {
                member.callUnary(step.method, step.request, step.response);
            }
            assertThatThrownBy(() -> member.callUnary(
                            "etcdserverpb.Auth/Authenticate",
                            AuthenticateRequest.newBuilder()
                                    .setName("root")
                                    .setPassword("guessed")
                                    .build(),
                            AuthenticateResponse.getDefaultInstance()))
                    .hasMessageContaining("authentication failed");
            assertThatThrownBy(() -> member.readKeysWithPrefix("a")).hasMessageContaining("user name is empty");
            try (TestMember.Stream<WatchRequest, WatchResponse> watch = member.openStream(
                    "etcdserverpb.Watch/Watch",
                    WatchRequest.getDefaultInstance(),
                    WatchResponse.getDefaultInstance())) {
                watch.send(WatchRequest.newBuilder()
                        .setCreateRequest(WatchCreateRequest.newBuilder().setKey(utf8("a")))
                        .build());
                assertThat(watch.next().getCanceled()).isTrue();
            }
        }

        assertThat(readAuditRecords()
                        .subList(
                                AuthSetupStep.values().length,
                                readAuditRecords().size()))
                .extracting(AuditTest::summarizeAuditRecord)
                .containsExactly(
                        "etcdserverpb.Auth/Authenticate [\"user root\"] etcdserver: authentication failed, invalid user ID or"
                                + " password",
                        "etcdserverpb.KV/Range [\"get a to a\uffff\"] etcdserver: user name is empty",
                        "etcdserverpb.Watch/Watch [\"watch a\"] etcdserver: user name is empty");
    }

    /** The requests that create the root user and enable authentication, in order. */
    private enum AuthSetupStep {
        ADD(
                "UserAdd",
                AuthUserAddRequest.newBuilder()
                        .setName("root")
                        .setPassword(SECRET)
                        .build(),
                AuthUserAddResponse.getDefaultInstance()),
        GRANT(
                "UserGrantRole",
                AuthUserGrantRoleRequest.newBuilder()
                        .setUser("root")
                        .setRole("root")
                        .build(),
                AuthUserGrantRoleResponse.getDefaultInstance()),
        ENABLE("AuthEnable", AuthEnableRequest.getDefaultInstance(), AuthEnableResponse.getDefaultInstance());

        private final String method;
        private final Message request;
        private final Message response;

        AuthSetupStep(String method, Message request, Message response) {
            this.method = "etcdserverpb.Auth/" + method;
            this.request = request;
            this.response = response;
        }
    }

    @Test
    void internal_writes_are_audited_as_the_server_user() throws Exception {
        try (TestMember member = new TestMember("--audit-log-path=" + auditLogPath())) {
            PutRequest put = PutRequest.newBuilder().setKey(utf8("a")).build();
            member.replica()
                    .write(Caller.SERVER, KvCommand.Kind.PUT, put)
                    .toCompletableFuture()
                    .join();
        }

        assertThat(readAuditRecords())
                .extracting(AuditTest::summarizeAuditRecord)
                .containsExactly("internal [\"put a\"] ok");
        assertThat(readAuditRecords().get(0).get("user").getAsString()).isEqualTo("fairlead:server");
    }

    @Test
    void reads_are_audited_when_enabled() throws Exception {
        try (TestMember member = new TestMember("--audit-log-path=" + auditLogPath(), "--audit-log-reads")) {
            member.newGrpcStub(KVGrpc::newBlockingStub)
                    .range(RangeRequest.newBuilder()
                            .setKey(utf8("a"))
                            .setRangeEnd(ByteString.copyFrom(new byte[1]))
                            .build());
        }

        assertThat(readAuditRecords())
                .extracting(AuditTest::summarizeAuditRecord)
                .containsExactly("etcdserverpb.KV/Range [\"get a and all keys after it\"] ok");
    }

    @Test
    @Tag("extended")
    void audit_log_is_rotated_at_its_size_limit() throws Exception {
        String key = "k".repeat(900);
        try (TestMember member = new TestMember(
                "--audit-log-path=" + auditLogPath(), "--audit-log-maxsize=1", "--audit-log-maxbackup=1")) {
            for (int i = 0; i < 1500; i++) {
                putSecretValue(member, key + i);
            }
        }

        assertThat(directory.resolve("audit.log.1")).exists();
    }
}
