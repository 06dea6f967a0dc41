package io.fairlead.cli.kvctl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.fairlead.server.AuthFixture;
import io.fairlead.server.HttpTester;
import io.fairlead.server.TestMember;
import io.fairlead.server.common.Json;
import io.fairlead.server.embedded.process.FreePort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the kvctl commands for grants, API tokens and anonymous roles. */
@Tag("extended")
@TestInstance(Lifecycle.PER_CLASS)
class AccessCommandsTest {
    private TestMember member;
    private HttpTester http;
    private AuthFixture teams;
    private Map<String, String> environment;

    /** Passes each request on to the member, and closes the connection instead of responding. */
    private HttpServer lossy;

    @BeforeAll
    void start() throws IOException {
        member = new TestMember();
        http = new HttpTester(member.port());
        teams = AuthFixture.enableAuth(http).addUser("reader", "read consul-key app/");
        environment = Map.of(
                "KVCTL_ENDPOINTS", "127.0.0.1:" + member.port(), "KVCTL_TOKEN", teams.createToken("tests", "root"));
        lossy = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        lossy.createContext("/", exchange -> {
            String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
            http.send(exchange.getRequestMethod(), exchange.getRequestURI().toString(), body, teams.rootHeader());
            exchange.close();
        });
        lossy.start();
    }

    @AfterAll
    void stop() throws IOException {
        lossy.stop(0);
        member.close();
    }

    private CommandRun runKvctl(String input, String command) {
        return CommandRun.runKvctl(environment, input, command.split(" ", -1));
    }

    private String runKvctlExpectingSuccess(String command) {
        CommandRun run = runKvctl("", command);
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run.out();
    }

    private String responseDroppingEndpointFlag() {
        return " --endpoints=127.0.0.1:" + lossy.getAddress().getPort();
    }

    @Test
    void login_is_saved_privately_for_one_cluster_until_it_ends(@TempDir Path home) throws IOException {
        teams.addUser("carol", "read consul-key app/");
        Map<String, String> own = Map.of("KVCTL_ENDPOINTS", "127.0.0.1:" + member.port(), "HOME", home + "/a b");
        Function<String, CommandRun> kvctl = command -> CommandRun.runKvctl(own, "carol\r\n", command.split(" ", -1));
        assertThat(kvctl.apply("login root").err()).contains("invalid name, password or token");
        CommandRun login = kvctl.apply("login carol");
        assertThat(login.out()).as(login.err()).startsWith("Signed in as carol until");
        assertThat(login.err()).doesNotContain("Note");
        Path file = home.resolve("a b/.config/fairlead/sessions/http_127.0.0.1_" + member.port());
        assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
        assertThat(kvctl.apply("whoami").out()).isEqualTo("User: carol\nRoles: carol\n");
        assertThat(kvctl.apply("get app/a").exitCode()).isZero();
        assertThat(kvctl.apply("whoami --user reader:reader").out()).contains("reader");
        assertThat(kvctl.apply("whoami --endpoints=127.0.0.1:" + member.port() + responseDroppingEndpointFlag())
                        .err())
                .contains("covers only some endpoints", "authentication required");

        assertThat(runKvctlExpectingSuccess("user sessions carol")).contains("127.0.0.1");
        runKvctlExpectingSuccess("user end-sessions carol");
        assertThat(kvctl.apply("get app/a").err()).contains("your session has ended: ended by administrator");
        assertThat(kvctl.apply("login --user carol -w json").out())
                .contains("expires")
                .doesNotContain("flt_");
        assertThat(kvctl.apply("logout").out()).isEqualTo("Signed out\n");
        assertThat(file).doesNotExist();
        assertThat(runKvctlExpectingSuccess("user sessions carol")).doesNotContain("127.0.0.1");
        assertThat(kvctl.apply("lo --help").out() + kvctl.apply("w --help").out())
                .contains("kvctl lock", "kvctl watch");
    }

    @Test
    void enabling_authentication_warns_if_root_cannot_sign_in() throws IOException {
        try (TestMember open = new TestMember()) {
            Map<String, String> endpoint = Map.of("KVCTL_ENDPOINTS", "127.0.0.1:" + open.port());
            CommandRun.runKvctl(endpoint, "", "user", "add", "root", "--no-password");

            CommandRun run = CommandRun.runKvctl(endpoint, "", "auth", "enable");

            assertThat(run.err()).contains("root has no password and no API token");
            assertThat(run.out()).isEqualTo("Authentication Enabled\n");
        }
    }

    @Test
    void changing_ones_own_missing_password_names_the_cause() {
        runKvctlExpectingSuccess("user add passwordless --no-password");
        String token = runKvctlExpectingSuccess("token create own --for-user passwordless")
                .strip();
        Map<String, String> own = Map.of("KVCTL_ENDPOINTS", "127.0.0.1:" + member.port(), "KVCTL_TOKEN", token);

        CommandRun run = CommandRun.runKvctl(own, "", "user", "passwd", "passwordless");
        runKvctlExpectingSuccess("user delete passwordless");

        assertThat(run.err()).contains("passwordless has no password in this cluster");
    }

    @Test
    void grants_are_added_listed_and_revoked() {
        teams.addRole("a/b+c");

        assertThat(runKvctlExpectingSuccess("role grant a/b+c write service Orders- --prefix --namespace prod"))
                .isEqualTo("Role a/b+c may write service orders-* (namespace prod, group DEFAULT_GROUP)\n");
        runKvctlExpectingSuccess("role grant-permission a/b+c read --prefix k/");
        assertThat(runKvctlExpectingSuccess("role grants a/b+c"))
                .isEqualTo(
                        "write service 'orders-*' --namespace prod --group DEFAULT_GROUP\nread etcd keys [k/, k0)\n");
        runKvctlExpectingSuccess("role revoke a/b+c service orders-* --namespace prod");
        assertThat(runKvctlExpectingSuccess("role grants a/b+c -w json"))
                .startsWith("{\"role\":\"a/b+c\",\"grants\":[],");
    }

    @Test
    void role_grant_and_revoke_accept_etcd_key_ranges() {
        teams.addRole("keys");

        runKvctlExpectingSuccess("role grant keys read foo");
        runKvctlExpectingSuccess("role grant keys readwrite --prefix k/");
        runKvctlExpectingSuccess("role grant keys write /a /b");
        runKvctlExpectingSuccess("role grant keys read z --from-key");
        assertThat(runKvctlExpectingSuccess("role grants keys").lines())
                .containsExactly(
                        "write etcd keys [/a, /b)",
                        "read etcd keys foo",
                        "readwrite etcd keys [k/, k0)",
                        "read etcd keys [z, <open ended>");

        List.of("foo", "--prefix k/", "/a /b", "z --from-key")
                .forEach(keys -> runKvctlExpectingSuccess("role revoke keys " + keys));
        assertThat(runKvctlExpectingSuccess("role grants keys")).doesNotContain("etcd keys");
    }

    @Test
    void role_grant_accepts_keys_that_look_like_resource_types() {
        teams.addRole("words");
        List<String> keys = List.of("a m", "node", "--prefix service");

        keys.forEach(item -> runKvctlExpectingSuccess("role grant words read " + item));
        assertThat(runKvctlExpectingSuccess("role grants words").lines())
                .containsExactly("read etcd keys [a, m)", "read etcd keys node", "read etcd keys [service, servicf)");

        keys.forEach(item -> runKvctlExpectingSuccess("role revoke words " + item));
        assertThat(runKvctlExpectingSuccess("role grants words")).doesNotContain("etcd keys");
    }

    @Test
    void token_is_printed_alone_and_authenticates_until_it_is_revoked() {
        String printed = runKvctlExpectingSuccess("token create ci --role reader");
        String token = " --token=" + printed.strip();

        assertThat(printed).matches("flt_\\p{XDigit}+\n");
        assertThat(runKvctlExpectingSuccess("get app/a" + token)).isEmpty();
        assertThat(runKvctl("", "put app/a 1" + token).err()).contains("permission denied", "--token");
        assertThat(runKvctlExpectingSuccess("role grants reader" + token)).startsWith("read consul-key 'app/*'\n");
        assertThat(runKvctlExpectingSuccess("token list"))
                .contains("ci, reader, , ")
                .containsPattern("ci, reader, , .*, .*, \\d{4}-.*Z")
                .doesNotContain(printed.strip());
        assertThat(runKvctl("new", "user passwd token:ci --interactive=false").err())
                .contains("have no password");
        runKvctlExpectingSuccess("token revoke ci");
        assertThat(runKvctl("", "get app/a" + token).err()).contains("invalid auth token", "revoked");
    }

    @Test
    void token_ttl_may_be_given_in_days() throws IOException {
        var token = Json.MAPPER.readTree(
                runKvctlExpectingSuccess("token create quarter --for-user reader --ttl 90d -w json"));

        assertThat(token.get("token").asText()).startsWith("flt_");
        assertThat(Instant.parse(token.get("expires").asText()))
                .isEqualTo(Instant.parse(token.get("created").asText()).plus(Duration.ofDays(90)));
    }

    @Test
    void imported_token_is_not_printed_and_only_the_same_import_can_be_repeated() {
        String value = "4f1c2b9e-7a35-4d08-9c61-0e5d8b3a7f42";
        String command = "token create legacy --from-file - --role ";

        assertThat(runKvctl(value + "\r\n", command + "reader").out()).isEqualTo("Token legacy imported\n");
        assertThat(http.send("GET", "/v1/kv/app/a", "", "X-Consul-Token", value).status())
                .isEqualTo(404);
        assertThat(runKvctl(value, command + "reader").exitCode()).isZero();
        assertThat(runKvctl(value, command + "root").err()).contains("already exists");
        assertThat(runKvctl(value, command + "reader --ttl 1h").err()).contains("already exists");
        assertThat(runKvctl(value + "0", command + "reader").err()).contains("already exists");
    }

    @Test
    void anonymous_roles_are_set_listed_and_removed() {
        assertThat(runKvctl("", "anonymous set xds eurka --role reader").err()).contains("invalid protocol 'eurka'");
        runKvctlExpectingSuccess("anonymous set dns consul --role reader");
        assertThat(runKvctlExpectingSuccess("anonymous list")).isEqualTo("consul, reader\ndns, reader\n");
        runKvctlExpectingSuccess("anonymous remove dns");
        assertThat(runKvctlExpectingSuccess("anonymous list -w json"))
                .isEqualTo("{\"roles\":{\"consul\":\"reader\"}}\n");
    }

    @Test
    void changes_succeed_at_the_next_endpoint_after_a_lost_response() {
        String both = responseDroppingEndpointFlag() + ",127.0.0.1:" + FreePort.next() + ",127.0.0.1:" + member.port();
        teams.addRole("retried");

        runKvctlExpectingSuccess("role grant retried read consul-key r/" + both);
        String token = runKvctlExpectingSuccess("token create retried --role retried --ttl 1h" + both)
                .strip();

        assertThat(runKvctlExpectingSuccess("get r/a --token " + token)).isEmpty();
        assertThat(runKvctl("", "token create retried --role retried" + both).err())
                .contains("already exists")
                .doesNotContain("may have been applied");
        assertThat(runKvctlExpectingSuccess("role revoke retried consul-key r/" + both))
                .contains("is revoked");
        assertThat(runKvctlExpectingSuccess("token revoke retried" + both)).isEqualTo("Token retried revoked\n");
    }

    @Test
    void token_is_not_printed_if_its_creation_was_never_confirmed() {
        CommandRun run = runKvctl("", "token create unconfirmed --role reader" + responseDroppingEndpointFlag());

        assertThat(run.out()).isEmpty();
        assertThat(run.err()).contains("may have been applied", "revoke it").doesNotContain("flt_");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "role grant reader read service a.txt b.txt | put the name in quotes",
                "role grant reader read service pom.xml --namespace * | is also a file here",
                "role grant reader read documents orders | role grant-permission",
                "role grant reader read /key --namespace prod | role grant-permission",
                "role grant reader read service a --from-key | only to etcd keys",
                "role grant reader read service --group g | NAME of the service is missing",
                "role grant reader fly service a | must be read or write",
                "role grant nobody read service a | the role does not exist",
                "role revoke reader service a | no grant of exactly this resource",
                "role revoke reader read service a | omit 'read'",
                "token create t | either --role",
                "token create t SECRET --role reader | use --from-file",
                "token create t --role reader --from-file SECRET | no such file",
                "token create t --role reader --from-file - | is empty",
                "token create t --role reader --ttl 90 | such as 90d",
                "token create t --role reader -w protobuf | unsupported output format",
                "token create t --for-user nobody | the user does not exist",
                "token revoke nothing | no token has this name",
                "anonymous list --user reader:reader | permission denied",
                "token list --user reader:reader --token SECRET | both a user and an API token",
                "anonymous set dns --role root | cannot have the root role"
            })
    void error_message_states_the_cause_without_leaking_secrets(String command, String cause) {
        CommandRun run = runKvctl("", command);

        assertThat(run.err()).contains(cause).doesNotContain("SECRET");
        assertThat(run.exitCode()).isNotZero();
    }
}
