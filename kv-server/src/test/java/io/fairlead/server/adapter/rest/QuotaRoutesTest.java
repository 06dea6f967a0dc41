package io.fairlead.server.adapter.rest;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.server.AuthFixture;
import io.fairlead.server.HttpTester;
import io.fairlead.server.HttpTester.HttpResult;
import io.fairlead.server.TestMember;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.StoreOps;
import java.io.IOException;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests quotas and default shares with two teams: ann has the namespace public, and bob has other. */
class QuotaRoutesTest {
    private static final String QUOTAS = "/config/v1/quotas";
    private static final String DOCUMENTS = "/config/v1/documents/";
    private static final String INSTANCES = "/registry/v1/services/s/instances/";
    private static final String INSTANCE = "{'host':'h','ttlSeconds':600}";

    private final TestMember member;
    private final HttpTester http;
    private final AuthFixture auth;

    QuotaRoutesTest() throws IOException {
        member = new TestMember("--quota-backend-bytes=4000000");
        http = new HttpTester(member.port());
        auth = AuthFixture.enableAuth(http)
                .addUser("ann", "write namespace public")
                .addUser("bob", "write namespace other");
    }

    @AfterEach
    void close() throws IOException {
        member.close();
    }

    private HttpResult send(String user, String method, String path, String body) {
        return http.send(method, path, body.replace('\'', '"'), AuthFixture.basicAuthHeader(user));
    }

    private HttpResult succeed(String user, String method, String path, String body) {
        HttpResult result = send(user, method, path, body);
        assertThat(result.status()).as("%s: %s", path, result.body()).isLessThan(300);
        return result;
    }

    private static HttpResult firstRefusal(IntFunction<HttpResult> request) {
        return IntStream.range(0, 100)
                .mapToObj(request)
                .filter(result -> result.status() >= 300)
                .findFirst()
                .orElseThrow();
    }

    @Test
    void full_namespace_refuses_additions_in_every_protocol_and_keeps_its_instances_working() {
        succeed("ann", "PUT", INSTANCES + "1", INSTANCE);
        succeed("ann", "PUT", DOCUMENTS + "a", "text");
        succeed("root", "PUT", QUOTAS + "/public", "{'instances':1,'documents':1}");

        assertThat(List.of(
                        send("ann", "PUT", INSTANCES + "2", INSTANCE),
                        send("ann", "PUT", "/v1/agent/service/register", "{'Name':'c'}"),
                        send("ann", "POST", "/nacos/v1/ns/instance?serviceName=n&ip=192.0.2.1&port=80", ""),
                        send(
                                "ann",
                                "POST",
                                "/eureka/apps/e",
                                "{'instance':{'instanceId':'e','app':'E','hostName':'h','ipAddr':'192.0.2.1','dataCenterInfo':{'name':'MyOwn'}}}"),
                        send("ann", "PUT", DOCUMENTS + "b", "text"),
                        send("ann", "POST", "/nacos/v1/cs/configs?dataId=n&group=g&content=x", "")))
                .allSatisfy(result -> assertThat(result.status() + result.body())
                        .startsWith("507")
                        .contains("quota of 1 ", "in namespace public"));
        succeed("bob", "PUT", INSTANCES + "2?namespace=other", INSTANCE);
        succeed("ann", "PUT", DOCUMENTS + "a", "changed");

        succeed("root", "PUT", QUOTAS + "/public", "{'bytes':1}");
        assertThat(send("ann", "PUT", DOCUMENTS + "a", "more").body()).contains("quota of 1 bytes");
        assertThat(succeed("ann", "GET", DOCUMENTS + "a/history", "").json().findValues("action"))
                .hasSize(2);
        succeed("ann", "PUT", INSTANCES + "1", "{'host':'longer','ttlSeconds':500}");
        succeed("ann", "POST", INSTANCES + "1/heartbeat", "");
        succeed("ann", "POST", INSTANCES + "1/drain", "");
        succeed("ann", "DELETE", INSTANCES + "1", "");
        succeed("ann", "DELETE", DOCUMENTS + "a", "");
        assertThat(succeed("ann", "GET", QUOTAS, "").body())
                .contains("\"used\":{\"instances\":0,\"documents\":0", "{\"bytes\":1,\"instances\":1,")
                .doesNotContain("other");
        assertThat(send("ann", "DELETE", QUOTAS + "/public", "").status()).isEqualTo(403);
        assertThat(send("bob", "GET", QUOTAS + "?namespace=public", "").status())
                .isEqualTo(403);
    }

    @Test
    void old_versions_give_way_in_a_full_namespace() {
        succeed("root", "PUT", QUOTAS + "/public", "{'bytes':100000}");
        for (int i = 0; i < 20; i++) {
            succeed("ann", "PUT", DOCUMENTS + "large", i + "x".repeat(10_000));
            succeed("ann", "PUT", DOCUMENTS + "small", "v" + i);
        }
        assertThat(succeed("ann", "GET", DOCUMENTS + "small/history", "").json().findValues("action"))
                .hasSize(20);

        succeed("ann", "DELETE", DOCUMENTS + "large", "");
        succeed("ann", "PUT", DOCUMENTS + "larger", "x".repeat(45_000));
    }

    @Test
    @Tag("extended")
    void documents_are_refused_only_to_leave_space_for_registrations() {
        String text = "x".repeat(100_000);
        // With their histories, these take 80% of the store.
        for (int i = 0; i < 16; i++) {
            succeed("ann", "PUT", DOCUMENTS + i, text);
        }
        assertThat(firstRefusal(i -> send("ann", "PUT", DOCUMENTS + "more" + i, text))
                        .body())
                .contains("reserved for registrations");
        succeed("root", "PUT", QUOTAS + "/other", "{'bytes':10000000}");
        assertThat(firstRefusal(i -> send("bob", "PUT", DOCUMENTS + i + "?namespace=other", text))
                        .body())
                .contains("reserved for registrations");

        succeed("ann", "PUT", INSTANCES + "1", INSTANCE);
        assertThat(member.replica().alarms()).isEmpty();
        succeed("ann", "DELETE", DOCUMENTS + "0", "");
        succeed("ann", "DELETE", DOCUMENTS + "1", "");
        succeed("bob", "PUT", DOCUMENTS + "b?namespace=other", "x".repeat(50_000));
    }

    @Test
    void leases_leave_room_for_other_users_and_for_registrations() {
        StoreOps.transact(
                        member.replica(),
                        Caller.SERVER,
                        TxnRequest.newBuilder()
                                .addSuccess(
                                        StoreOps.put("@sys/limits/cluster", ByteString.copyFromUtf8("leases=20"), 0)))
                .toCompletableFuture()
                .join();

        assertThat(takeAllLeases(auth.createToken("one", "bob"))).contains("15 leases of user bob");
        assertThat(takeAllLeases(auth.createToken("two", "bob"))).contains("15 leases of user bob");
        assertThat(takeAllLeases(auth.createToken("three", "ann"))).contains("reserved for registrations");
        succeed("ann", "PUT", INSTANCES + "1", INSTANCE);
    }

    private String takeAllLeases(String token) {
        return firstRefusal(i -> http.send("POST", "/v3/lease/grant", "{\"TTL\":600}", "Authorization", token))
                .body();
    }
}
