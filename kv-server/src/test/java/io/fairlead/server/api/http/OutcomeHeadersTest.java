package io.fairlead.server.api.http;

import static io.fairlead.server.AdapterSupport.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.server.AdapterSupport;
import io.fairlead.server.HttpTester;
import io.fairlead.server.HttpTester.HttpResult;
import io.fairlead.server.TestFlags;
import io.fairlead.server.TestMember;
import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.EmbeddedMember;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.ReplicaException;
import io.fairlead.server.replica.StoreOps;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the error response headers that tell a client whether a request is safe to retry. */
class OutcomeHeadersTest {

    private static void assertStatusAndOutcomeHeader(HttpResult response, int status, String outcome) {
        assertThat(response.status()).as(response.body()).isEqualTo(status);
        assertThat(response.headers().firstValue("fairlead-outcome")).contains(outcome);
        assertThat(response.headers().firstValue("retry-after").isPresent()).isEqualTo(outcome.equals("not-applied"));
    }

    @Test
    void immediate_refusal_is_not_reported_as_a_timeout() throws IOException {
        try (EmbeddedKv kv = EmbeddedKv.start()) {
            Replica replica = kv.members().get(0).server().replica();
            TestMember.routesOf(kv.members().get(0).server())
                    .add("GET", "/config/refuse", request -> CompletableFuture.failedFuture(replica.incomplete()));

            HttpResult rejected = new HttpTester(kv.endpoints().get(0).getPort()).send("GET", "/config/refuse");

            assertStatusAndOutcomeHeader(rejected, 503, "not-applied");
            assertThat(rejected.json().path("error").asText()).startsWith("this member has not caught up");
        }
    }

    @Test
    void failure_of_a_later_step_is_safe_to_retry_only_if_no_step_has_changed_anything() throws IOException {
        try (EmbeddedKv kv = EmbeddedKv.start()) {
            Replica replica = kv.members().get(0).server().replica();
            TestMember.routesOf(kv.members().get(0).server())
                    .add(
                            "PUT",
                            "/config/create-then-fail",
                            request -> StoreOps.transact(replica, request.caller(), putIfAbsentTxn())
                                    .thenCompose(done -> CompletableFuture.failedFuture(
                                            ReplicaException.readTimedOut("the registry"))));
            HttpTester http = new HttpTester(kv.endpoints().get(0).getPort());

            assertStatusAndOutcomeHeader(http.send("PUT", "/config/create-then-fail"), 500, "unknown");
            assertStatusAndOutcomeHeader(http.send("PUT", "/config/create-then-fail"), 503, "not-applied");
        }
    }

    @Test
    @Tag("extended")
    void partitioned_leader_reports_an_appended_write_as_unknown_and_later_requests_as_not_applied() {
        try (EmbeddedKv kv = TestFlags.cluster(3, "--heartbeat-interval=100").start()) {
            for (EmbeddedMember member : kv.members()) {
                Replica replica = member.server().replica();
                for (String method : List.of("GET", "PUT")) {
                    TestMember.routesOf(member.server())
                            .add(
                                    method,
                                    "/config/create",
                                    request -> StoreOps.transact(replica, request.caller(), putIfAbsentTxn())
                                            .thenApply(done -> WebResponse.empty(200)));
                }
            }

            HttpTester http = partitionLeaderAndAssertUnknownWrite(kv);

            var consul = CompletableFuture.supplyAsync(() -> http.send("PUT", "/v1/kv/key", "value"));
            var others = List.of(
                            "GET /config/v1/documents/a.txt",
                            "PUT /config/v1/documents/a.txt",
                            "POST /nacos/v1/cs/configs?dataId=a&group=g&content=c",
                            "PUT /v2/keys/a?value=b")
                    .stream()
                    .map(line -> line.split(" ", 2))
                    .map(line -> CompletableFuture.supplyAsync(
                            () -> http.send(line[0], line[1]), task -> new Thread(task).start()))
                    .toList();
            others.forEach(response -> assertStatusAndOutcomeHeader(response.join(), 503, "not-applied"));
            assertStatusAndOutcomeHeader(consul.join(), 500, "not-applied");
        }
    }

    /** Returns a client of the partitioned leader. Retries if the leader steps down before it appends the write. */
    private static HttpTester partitionLeaderAndAssertUnknownWrite(EmbeddedKv kv) {
        for (int attempt = 1; ; attempt++) {
            EmbeddedMember leader = AdapterSupport.awaitLeader(kv);
            HttpTester http = AdapterSupport.httpClientFor(leader);
            eventually(() ->
                    assertThat(http.send("PUT", "/v1/kv/warm", "up").status()).isEqualTo(200));

            kv.partition(leader);
            var read = CompletableFuture.supplyAsync(() -> http.send("GET", "/config/create"));
            HttpResult write = http.send("PUT", "/config/create");
            assertStatusAndOutcomeHeader(read.join(), 503, "not-applied");
            if (write.status() != 503 || attempt == 5) {
                assertStatusAndOutcomeHeader(write, 500, "unknown");
                return http;
            }
            kv.heal();
        }
    }

    private static TxnRequest.Builder putIfAbsentTxn() {
        return TxnRequest.newBuilder()
                .addCompare(StoreOps.unchanged("key", 0))
                .addSuccess(StoreOps.put("key", ByteString.EMPTY, 0));
    }
}
