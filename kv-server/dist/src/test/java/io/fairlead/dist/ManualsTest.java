package io.fairlead.dist;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.cli.kvctl.Kvctl;
import io.fairlead.server.DocumentationShell;
import io.fairlead.server.TestMember;
import io.fairlead.server.embedded.process.FreePort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of the manual pages that need one member, in the order in which a reader would type them. */
@Tag("extended")
class ManualsTest {
    private static final String TWO_INSTANCES = """
            instances=http://127.0.0.1:2379/registry/v1/services/orders/instances
            curl -so /dev/null -X PUT $instances/orders-1 -d '{"host":"10.1.0.7","port":8080,"ttlSeconds":0}'
            curl -so /dev/null -X PUT $instances/orders-2 -d '{"host":"10.1.0.8","port":8080,"ttlSeconds":0,"zone":"east"}'
            """;

    @TempDir
    Path directory;

    @Test
    void quick_start_registers_a_service_and_stores_a_document_and_a_key() throws Exception {
        assertThat(runAgainstMember(page("start/quick-start.md")))
                .containsSubsequence(
                        "<status>UP</status>",
                        "\"Address\":\"10.1.0.7\"",
                        "greeting: hello",
                        "hello, fleet",
                        "IS LEADER");
    }

    @Test
    void environments_page_compares_clones_exports_and_imports() throws Exception {
        String documents = """
                api=http://127.0.0.1:2379/config/v1
                curl -X PUT "$api/documents/shop.yml?namespace=test&tags=payments,eu" -d 'timeout: 5s'
                curl -X PUT "$api/documents/mail.yml?namespace=test" -d 'host: smtp.internal'
                curl -X PUT "$api/documents/shop.yml?namespace=prod" -d 'timeout: 2s'
                """;
        String importOverHttp = "curl -s \"$api/import?namespace=qa&apply\" --data-binary @test.zip";

        assertThat(runAgainstMember(documents, page("config/environments.md"), importOverHttp, page("config/git.md")))
                .containsSubsequence(
                        "only-source DEFAULT_GROUP/mail.yml",
                        "-timeout: 2s\n+timeout: 5s",
                        "Cloned 1 document.",
                        "Imported 2 documents.",
                        "test/DEFAULT_GROUP/mail.yml:1: host: smtp.internal",
                        "Deleted namespace staging with 2 documents.",
                        "\"applied\":true",
                        "exit code 6",
                        "Changed 1 document in namespace live");
    }

    @Test
    void config_pages_publish_roll_back_promote_and_watch_a_document() throws Exception {
        Path rules = Path.of("../../docs/examples/resilience/orders-resilience.json");
        Files.copy(rules, Files.createDirectories(directory.resolve("work")).resolve(rules.getFileName()));
        String checks = """
                config=http://127.0.0.1:2379/config/v1/documents
                curl -s $config/orders.yml/history $config/orders.yml/history/5
                printf 'greeting: hello\\nport: [80\\n' | curl -sT - $config/orders.yml
                curl -s $config/orders-resilience.json $instances/orders-2
                """;

        assertThat(runAgainstMember(
                        TWO_INSTANCES,
                        page("config/publishing.md"),
                        page("config/spring-boot.md"),
                        page("config/without-a-quorum.md"),
                        page("examples/resilience/README.md"),
                        checks))
                .containsSubsequence(
                        "greeting: hello\nport: 8080\n",
                        "-greeting: hello\n+greeting: good morning\n",
                        "HTTP/1.1 304 Not Modified",
                        "event: ready\n",
                        "\"name\":\"orders.yml\",\"version\":6",
                        "greeting: hello\n",
                        "greeting: hello\n",
                        "greeting: hello\n",
                        "greeting: hi\nport: 8080\n",
                        "invalid yaml: line 3, column 1",
                        "failurePercent",
                        "\"why\":\"orders 2.1\"")
                .contains("\"comment\":\"more polite\"")
                .contains("\"comment\":\"rolled back to version 1\"")
                .contains("\"comment\":\"promoted version 4\"");
    }

    @Test
    void discovery_pages_register_drain_override_and_check_instances() throws Exception {
        String registerAgain = """
                curl -s -X PUT $instances/orders-2 -d '{"host":"10.1.0.8","port":8080,"weight":4}'
                """;

        assertThat(runAgainstMember(
                        page("discovery/registration.md"),
                        TWO_INSTANCES,
                        page("discovery/lookup.md"),
                        page("discovery/overrides.md"),
                        registerAgain,
                        page("discovery/events.md"),
                        page("discovery/health-checks.md").replace(":8080", ":" + FreePort.next())))
                .contains("HTTP/1.1 204 No Content")
                .contains("\"metadata\":{\"version\":\"2.0\"}")
                .contains("\"status\":\"DRAINING\"")
                .contains("\"reported\":{\"status\":\"UP\",\"weight\":4.0")
                .contains("\"kind\":\"left\",\"why\":\"upgraded\"")
                .contains("event: left\n", "event: commit\n")
                .contains("{\"held\":0}")
                .doesNotContain("\"error\"");
    }

    @Test
    void eureka_page_lists_an_instance() throws Exception {
        String register = """
                app=http://127.0.0.1:2379/eureka/apps/ORDERS
                curl $app -H 'content-type: application/json' -d '{"instance":{"instanceId":"orders-1","app":"ORDERS",
                  "hostName":"10.0.0.7","ipAddr":"10.0.0.7","port":{"$":8080,"@enabled":"true"},"status":"UP",
                  "dataCenterInfo":{"name":"MyOwn"}}}'
                curl -X PUT "$app/orders-1/status?value=OUT_OF_SERVICE"
                curl -X DELETE "$app/orders-1/status?value=UP"
                curl $app
                """;

        assertThat(runAgainstMember(register, page("compatibility/eureka.md")))
                .contains("\"apps__hashcode\":\"UP_1_\"")
                .contains("<status>UP</status>")
                .doesNotContain("error");
    }

    @Test
    void consul_page_registers_a_service_and_imports_keys() throws Exception {
        String export = """
                echo '[{"key": "app/limit", "flags": 0, "value": "NQ=="}]' > keys.json
                """;

        assertThat(runAgainstMember(export, page("compatibility/consul.md")))
                .contains("\"Address\":\"10.0.0.1\"", "new      app/limit", "Nothing was written", "Imported.");
    }

    @Test
    void nacos_page_registers_a_service_and_imports_documents() throws Exception {
        DocumentationShell.assumeInstalled("jar");
        String export =
                "mkdir DEFAULT_GROUP; echo 'limit: 9' > DEFAULT_GROUP/orders.yaml; jar cMf export.zip DEFAULT_GROUP";
        String importOverHttp = """
                curl -s $nacos/v1/cs/configs -d 'dataId=orders.yaml&group=DEFAULT_GROUP&content=limit: 6'
                curl -s "$nacos/import?namespace=public&apply" --data-binary @export.zip
                curl -s "$nacos/v1/cs/configs?import=true&namespace=test" -F policy=SKIP -F file=@export.zip
                """;

        assertThat(runAgainstMember(export, page("compatibility/nacos.md"), importOverHttp))
                .contains(
                        "\"ip\":\"10.0.0.1\"",
                        "limit: 5",
                        "Imported 1 document.",
                        "changed  DEFAULT_GROUP/orders.yaml",
                        "Imported.",
                        "\"succCount\":1");
    }

    @Test
    void zookeeper_page_creates_and_reads_znodes_over_http() throws Exception {
        assertThat(runAgainstMember(page("compatibility/zookeeper.md")))
                .contains("[\"users-service\"]", "\"data\":\"http://10.0.0.2:8080\"", "/jobs/job-0000000000")
                .doesNotContain("error");
    }

    @Test
    void dns_page_resolves_a_service() throws Exception {
        DocumentationShell.assumeInstalled("dig");
        assertThat(runAgainstMember(page("discovery/dns.md"))).contains("10.0.0.1\n", "8080 0a000001.addr.fairlead.");
    }

    @Test
    void library_page_creates_a_certificate_for_a_member() throws Exception {
        DocumentationShell.assumeInstalled("openssl");
        String script = String.join("", DocumentationShell.readShellBlocks("library/transport-and-storage.md"))
                + "openssl verify -CAfile ca.pem -purpose sslclient -verify_ip 127.0.0.1 1.pem\nhead -n 1 1.key\n";

        assertThat(new DocumentationShell(directory, Map.of()).runScript(script))
                .contains("1.pem: OK", "BEGIN PRIVATE KEY");
    }

    private static String page(String name) throws IOException {
        return String.join("", DocumentationShell.readShellBlocks(name));
    }

    /** Runs the scripts in one shell, and returns the output. Every kvctl command must succeed, or report drift. */
    private String runAgainstMember(String... scripts) throws Exception {
        DocumentationShell.assumeInstalled("curl");
        String setup = """
                export KVCTL_ENDPOINTS=127.0.0.1:2379
                kvctl() { command kvctl "$@"; local code=$?; [[ $code == [06] ]] || echo "command failed: $*"; return $code; }
                """;
        int dns = FreePort.next();
        try (TestMember member = new TestMember("--dns-port=" + dns, "--zookeeper-port=" + FreePort.next())) {
            String output = new DocumentationShell(directory, Map.of("kvctl", Kvctl.class.getName()))
                    .runScript(setup.concat(String.join("\n", scripts))
                            .replaceAll("\\b2379\\b", String.valueOf(member.port()))
                            .replace("-p 8600", "-p " + dns));
            assertThat(output).doesNotContain("command failed: ");
            return output;
        }
    }
}
