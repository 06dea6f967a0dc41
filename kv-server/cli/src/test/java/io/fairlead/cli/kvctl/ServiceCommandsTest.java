package io.fairlead.cli.kvctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.cli.kvctl.output.Terminal;
import io.fairlead.server.HttpTester;
import io.fairlead.server.TestMember;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the {@code kvctl service} commands. */
@Tag("extended")
class ServiceCommandsTest {
    private static CommandRun runKvctl(TestMember member, String command) {
        return CommandRun.runKvctl(Map.of("KVCTL_ENDPOINTS", "127.0.0.1:" + member.port()), "", command.split(" ", -1));
    }

    private static String runServiceCommand(TestMember member, String command) {
        CommandRun run = runKvctl(member, "service " + command);
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run.out();
    }

    @Test
    void instances_are_registered_changed_found_and_removed() throws IOException {
        try (TestMember member = new TestMember()) {
            runServiceCommand(member, "register orders 10.0.0.1:80 --id a --zone east --metadata version=2 -n prod");
            runServiceCommand(member, "register orders [fd00::1]:80 --id b/1 -n prod");
            runServiceCommand(member, "register cart 10.0.0.3:80");

            assertThat(runServiceCommand(member, "drain orders a b/1 -n prod")).contains("Drained a", "Drained b/1");
            assertThat(runServiceCommand(member, "list -A --unhealthy"))
                    .contains("orders, 0 of 2")
                    .doesNotContain("cart");
            runServiceCommand(member, "undrain orders a -n prod");
            runServiceCommand(member, "weight orders a --to 0.5 -n prod");
            assertThat(runServiceCommand(member, "get orders -n prod"))
                    .contains("a, 10.0.0.1:80, UP, 0.5, east, 2", "[fd00::1]:80, DRAINING");
            assertThat(runServiceCommand(member, "weight orders a --reset -n prod"))
                    .contains("weight 1.0");
            assertThat(runServiceCommand(member, "list -A 10.0.0.3 -w table"))
                    .contains("cart", "AVAILABLE")
                    .doesNotContain("orders");

            assertThat(runKvctl(member, "put @sys/limits/prefix/@sys/registry/ requests=0")
                            .exitCode())
                    .isZero();
            runServiceCommand(member, "deregister orders a b/1 --reason retired -n prod");
            assertThat(runKvctl(member, "del @sys/limits/prefix/@sys/registry/").exitCode())
                    .isZero();
            assertThat(runServiceCommand(member, "events orders -n prod")
                            .lines()
                            .filter(line -> line.contains("retired")))
                    .hasSize(2);
            assertThat(runServiceCommand(member, "list -n prod")).contains("orders");
            assertThat(runKvctl(member, "namespace list").out()).contains("public");
        }
    }

    @Test
    void host_is_drained_with_a_reason_and_the_last_instance_gets_a_warning() throws IOException {
        try (TestMember member = new TestMember()) {
            runServiceCommand(member, "register Orders [::1]:80 --id a -n prod");
            runServiceCommand(member, "register cart [::1]:81 --id a");
            runServiceCommand(member, "register cart 127.0.0.2:81 --id b");

            CommandRun drain = runKvctl(member, "service drain --host 0:0:0:0:0:0:0:1 --reason kernel&co");
            assertThat(drain.exitCode()).as(drain.err()).isZero();
            assertThat(drain.err()).isEqualTo("Warning: no instance of orders in namespace prod will be available\n");
            runServiceCommand(member, "metadata cart a --set version=7");
            assertThat(runServiceCommand(member, "get cart")).contains("7, metadata changed, kernel&co");
            assertThat(runServiceCommand(member, "list -A --unhealthy"))
                    .contains("Orders")
                    .doesNotContain("cart");

            for (String command :
                    List.of("drain", "out-of-service", "deregister", "weight --to 0", "metadata --set weight=0")) {
                assertThat(declineOnTerminal(member, command + " cart b"))
                        .contains("no instance of cart", "nothing was changed");
            }
            assertThat(declineOnTerminal(member, "out-of-service cart b --yes")).contains("OUT_OF_SERVICE");
            runServiceCommand(member, "deregister cart b");
            assertThat(runServiceCommand(member, "register cart 127.0.0.2:81 --id b"))
                    .contains("OUT_OF_SERVICE");
            assertThat(runServiceCommand(member, "in-service cart b")).contains("It is UP");

            runServiceCommand(member, "undrain --host ::1 -n prod");
            assertThat(runServiceCommand(member, "host [::1]")).contains(":80, UP", ":81, DRAINING, kernel&co");
            runServiceCommand(member, "deregister orders a -n prod");
            assertThat(runServiceCommand(member, "dismiss orders -n prod")).contains("Dismissed");
            assertThat(runServiceCommand(member, "list -A --unhealthy")).isEmpty();
        }
    }

    @Test
    void drain_names_the_callers_that_it_does_not_reach() throws IOException {
        try (TestMember peer = new TestMember();
                TestMember member = new TestMember("--eureka-peers=http://127.0.0.1:" + peer.port() + "/eureka")) {
            String instance =
                    "{'instance':{'instanceId':'a','app':'CART','hostName':'h','ipAddr':'127.0.0.1','dataCenterInfo':{'name':'MyOwn'}}}";
            assertThat(new HttpTester(member.port())
                            .send(
                                    "POST",
                                    "/eureka/apps/CART",
                                    instance.replace('\'', '"'),
                                    "Content-Type",
                                    "application/json")
                            .status())
                    .isEqualTo(204);

            assertThat(runKvctl(member, "service weight cart a --to 2").err()).isEmpty();
            for (String selection : List.of("cart a", "--host 127.0.0.1")) {
                assertThat(runKvctl(member, "service drain " + selection).err())
                        .contains("callers of the peered Eureka servers", "this change reaches")
                        .doesNotContain("will be available");
                runServiceCommand(member, "undrain cart a");
            }
        }
    }

    private static String declineOnTerminal(TestMember member, String command) {
        ByteArrayOutputStream screen = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(screen, true, StandardCharsets.UTF_8);
        Kvctl.run(
                new Terminal(new ByteArrayInputStream(new byte[] {'n', '\n'}), out, out, true, true, false),
                CommandRun.withLongTimeouts(Map.of("KVCTL_ENDPOINTS", "127.0.0.1:" + member.port())),
                ("service " + command).split(" ", -1));
        return screen.toString(StandardCharsets.UTF_8);
    }

    @Test
    void service_commands_explain_errors_and_escape_control_characters() throws IOException {
        try (TestMember member = new TestMember()) {
            runKvctl(member, "service register cart 10.0.0.3:80 --id a --zone \u001b[2J");

            assertThat(runKvctl(member, "service get cart").out())
                    .contains("[2J")
                    .doesNotContain("\u001b");
            assertThat(runKvctl(member, "service get cart -n prod").err())
                    .contains("cart in namespace prod has no instances");
            assertThat(runKvctl(member, "service register cart http://10.0.0.3").err())
                    .contains("invalid address");
            assertThat(runKvctl(member, "service drain cart a typo").err()).contains("typo");
            assertThat(runKvctl(member, "service get cart").out())
                    .as("nothing was drained")
                    .contains("UP");
            assertThat(runKvctl(member, "completion bash").out()).contains("undrain", "canary");
        }
    }

    @Test
    void address_in_place_of_an_id_gets_a_hint_with_the_id() throws IOException {
        try (TestMember member = new TestMember()) {
            runServiceCommand(member, "register cart 127.0.0.3:80 --id cart-1 -n prod");
            runServiceCommand(member, "register cart 127.0.0.3:81 --id cart-2 -n prod");

            assertThat(runKvctl(member, "service drain cart 127.0.0.3:80 -n prod")
                            .err())
                    .contains("127.0.0.3:80 is an address: use the instance ID instead: cart-1\n");
            assertThat(runKvctl(member, "service drain cart cart-1 127.0.0.3 -n prod")
                            .err())
                    .contains("use the instance ID instead: cart-1, cart-2\n");
            assertThat(runKvctl(member, "service undrain cart typo -n prod").err())
                    .contains("run 'kvctl service get cart -n prod'");
            assertThat(runServiceCommand(member, "get cart -n prod")).doesNotContain("DRAINING");
        }
    }

    @Test
    void member_is_not_removed_for_a_replacement_with_an_invalid_url() throws IOException {
        try (TestMember member = new TestMember()) {
            String id = runKvctl(member, "member list").out().split(",", -1)[0];

            assertThat(runKvctl(member, "member replace " + id + " n2 --peer-urls 127.0.0.1:2380")
                            .err())
                    .contains("nothing was changed", "http://");
            assertThat(runKvctl(member, "member list").out()).contains(id);
        }
    }
}
