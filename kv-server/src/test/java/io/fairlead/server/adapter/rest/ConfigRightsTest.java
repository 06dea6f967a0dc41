package io.fairlead.server.adapter.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.etcd.jetcd.Auth;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.auth.Permission;
import io.fairlead.server.HttpTester;
import io.fairlead.server.HttpTester.HttpResult;
import io.fairlead.server.TestMember;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Tests config center permissions with the key-range roles that the manual describes. Each user's password is its name.
 */
class ConfigRightsTest {
    private static final String ORDERS = "/config/v1/documents/orders.yml";

    private static TestMember member;
    private static HttpTester http;

    @BeforeAll
    static void startMemberWithAuth() throws Exception {
        member = new TestMember();
        http = new HttpTester(member.port());
        try (Client client =
                Client.builder().endpoints("http://127.0.0.1:" + member.port()).build()) {
            Auth auth = client.getAuthClient();
            addUserWithRole(auth, "root");
            addUserWithRole(auth, "application");
            addUserWithRole(auth, "editor");
            addUserWithRole(auth, "auditor");
            grantPrefixPermission(auth, "auditor", "@sys/config/prod/", Permission.Type.READ);
            grantPrefixPermission(auth, "application", "@sys/config/prod/doc/", Permission.Type.READ);
            grantPrefixPermission(auth, "editor", "@sys/config/prod/", Permission.Type.READWRITE);
            awaitResult(auth.authEnable());
        }
    }

    private static void addUserWithRole(Auth auth, String name) throws Exception {
        awaitResult(auth.userAdd(bytes(name), bytes(name)));
        awaitResult(auth.roleAdd(bytes(name)));
        awaitResult(auth.userGrantRole(bytes(name), bytes(name)));
    }

    private static void grantPrefixPermission(Auth auth, String role, String prefix, Permission.Type type)
            throws Exception {
        String end = prefix.substring(0, prefix.length() - 1) + "0"; // '0' follows '/' in ASCII.
        awaitResult(auth.roleGrantPermission(bytes(role), bytes(prefix), bytes(end), type));
    }

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, StandardCharsets.UTF_8);
    }

    private static <T> T awaitResult(CompletableFuture<T> future) throws Exception {
        return future.get(60, TimeUnit.SECONDS);
    }

    @AfterAll
    static void stopMember() throws IOException {
        member.close();
    }

    @Test
    void permission_and_size_are_checked_before_syntax() {
        String path = "/config/v1/documents/unparsed.yml?namespace=prod";
        String release = "{\"documents\":[{\"namespace\":\"prod\",\"name\":\"unparsed.yml\",\"content\":\"[\"}]}";

        assertThat(sendAs("auditor", "PUT", path, "[").status()).isEqualTo(403);
        assertThat(sendAs("auditor", "POST", "/registry/v1/releases", release).status())
                .isEqualTo(403);
        String withInstance = "{\"instances\":[{\"service\":\"x\",\"id\":\"x\"}]," + release.substring(1);
        assertThat(sendAs("editor", "POST", "/registry/v1/releases", withInstance)
                        .status())
                .isEqualTo(403);
        assertThat(sendAs("auditor", "PUT", "/registry/v1/services/x/instances/x", "[")
                        .status())
                .isEqualTo(403);
        assertThat(sendAs("editor", "PUT", path, "]".repeat(3_000_000)).body()).contains("config_document_bytes");
    }

    private static HttpResult sendAs(String user, String method, String path, String body) {
        String password = Base64.getEncoder().encodeToString((user + ":" + user).getBytes(StandardCharsets.UTF_8));
        return http.send(method, path, body, "authorization", "Basic " + password);
    }

    @Test
    void publication_records_its_author_and_is_readable_by_the_application_role() {
        assertThat(sendAs("editor", "PUT", ORDERS + "?namespace=prod", "a: 1\n").status())
                .isEqualTo(200);

        assertThat(sendAs("application", "GET", ORDERS + "?namespace=prod", "").body())
                .isEqualTo("a: 1\n");
        assertThat(sendAs("application", "GET", "/config/v1/documents?namespace=prod", "")
                        .status())
                .isEqualTo(200);
        assertThat(sendAs("application", "GET", "/spring/orders/default/prod", "")
                        .status())
                .isEqualTo(200);
        assertThat(sendAs("editor", "GET", ORDERS + "/history?namespace=prod", "")
                        .json()
                        .findValuesAsText("user"))
                .containsOnly("editor");
    }

    @Test
    void requests_outside_the_users_roles_are_denied() {
        assertThat(http.send("GET", ORDERS + "?namespace=prod").status()).isEqualTo(401);
        assertThat(sendAs("application", "PUT", ORDERS + "?namespace=prod", "a: 2\n")
                        .status())
                .isEqualTo(403);
        assertThat(sendAs("application", "GET", ORDERS + "/history?namespace=prod", "")
                        .status())
                .isEqualTo(403);
        assertThat(sendAs("application", "GET", ORDERS + "?namespace=test", "").status())
                .isEqualTo(403);
        assertThat(sendAs("application", "GET", ORDERS + "/events?namespace=test", "")
                        .status())
                .isEqualTo(403);
        assertThat(sendAs("editor", "PUT", ORDERS, "a: 2\n").status()).isEqualTo(403);
        assertThat(sendAs("root", "GET", "/config/v1/namespaces", "").status()).isEqualTo(200);
    }

    @Test
    void unchanged_publication_needs_write_permission() {
        String path = "/config/v1/documents/unchanged.yml?namespace=prod";
        assertThat(sendAs("editor", "PUT", path, "a: 1").status()).isEqualTo(200);
        assertThat(sendAs("auditor", "PUT", path, "a: 1").status()).isEqualTo(403);
        assertThat(sendAs("editor", "PUT", path, "a: 1").json().path("version").asLong())
                .isEqualTo(1);
    }
}
