package io.fairlead.dist;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.cli.kvctl.Kvctl;
import io.fairlead.server.DocumentationShell;
import io.fairlead.server.FreePort;
import io.fairlead.server.TestMember;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of the manual pages that need one member, in the order in which a reader would type them. */
@Tag("extended")
class ManualsTest {
    private static final String ETCD_PAGE = "compatibility/etcd.md";

    /** The block with this command needs a running etcd, so it has a separate test. */
    private static final String MIRROR = "make-mirror";

    @TempDir
    Path directory;

    @Test
    void environments_page_compares_clones_exports_and_imports() throws Exception {
        assertThat(runCommandsFromPages("config/environments.md", "config/git.md"))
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
        assertThat(runCommandsFromPages(
                        "config/publishing.md",
                        "config/canary-releases.md",
                        "config/watching.md",
                        "config/spring-boot.md",
                        "config/resilience-rules.md"))
                .contains("greeting: hello\nport: 8080\n")
                .contains("invalid yaml: line 3, column 1")
                .contains("\"comment\":\"more polite\"")
                .contains("-greeting: hello\n+greeting: good morning\n")
                .contains("\"comment\":\"rolled back to version 1\"")
                .contains("greeting: hi\n")
                .contains("\"comment\":\"promoted version 4\"")
                .contains("HTTP/1.1 304 Not Modified")
                .contains("event: ready\n")
                .contains("greeting: hi\nport: 8080\n")
                .contains("\"document\":\"orders-resilience.json\"");
    }

    @Test
    void discovery_pages_register_drain_override_and_release_instances() throws Exception {
        assertThat(runCommandsFromPages(
                        "discovery/registration.md",
                        "discovery/lookup.md",
                        "discovery/overrides.md",
                        "discovery/events.md",
                        "config/atomic-releases.md",
                        "discovery/self-preservation.md"))
                .contains("HTTP/1.1 204 No Content")
                .contains("\"metadata\":{\"version\":\"2.0\"}")
                .contains("\"status\":\"DRAINING\"")
                .contains("\"reported\":{\"status\":\"UP\",\"weight\":4.0")
                .contains("\"kind\":\"left\",\"why\":\"upgraded\"")
                .contains("event: left\n")
                .contains("\"why\":\"orders 2.1\"")
                .contains("\"name\":\"orders.yml\",\"version\":1")
                .contains("{\"held\":0}")
                .doesNotContain("\"error\"");
    }

    @Test
    void etcd_page_registers_a_service_and_restores_a_snapshot_for_etcd() throws Exception {
        assertThat(runScriptAgainstMember(extractEtcdPageCommands(block -> !block.contains(MIRROR))))
                .contains("keepalived with TTL(10)")
                .contains("\"value\":\"MTI3LjAuMC4xOjgwODE=\"")
                .contains("\"created\":true")
                .contains("Snapshot saved at fairlead.db")
                .contains("added member");
    }

    @Test
    void etcd_page_mirrors_existing_keys_and_later_changes_from_etcd() throws Exception {
        DocumentationShell.assumeInstalled("etcd");
        String script = """
                old=http://127.0.0.1:32379 peer=http://127.0.0.1:%d
                etcd --data-dir old --listen-client-urls $old --advertise-client-urls $old --listen-peer-urls $peer \\
                  --initial-cluster default=$peer --initial-advertise-peer-urls $peer 2> old.log &
                until ETCDCTL_ENDPOINTS=$old etcdctl put moved first; do sleep 0.2; done
                %s
                until etcdctl get moved | grep first; do sleep 0.2; done
                ETCDCTL_ENDPOINTS=$old etcdctl put moved again
                until etcdctl get moved | grep again; do sleep 0.2; done
                """.formatted(FreePort.next(), extractEtcdPageCommands(block -> block.contains(MIRROR)));

        assertThat(runScriptAgainstMember(script.replace(":32379", ":" + FreePort.next())))
                .containsSubsequence("first\n", "again\n");
    }

    @Test
    void eureka_page_registers_and_lists_an_instance() throws Exception {
        assertThat(runCommandsFromPages("compatibility/eureka.md"))
                .contains("\"apps__hashcode\":\"UP_1_\"")
                .contains("<status>UP</status>")
                .doesNotContain("error");
    }

    @Test
    void consul_page_registers_a_service_and_imports_keys() throws Exception {
        assertThat(runCommandsFromPages("compatibility/consul.md"))
                .contains("\"Address\":\"10.0.0.1\"", "new      app/limit", "Nothing was written", "Imported.");
    }

    @Test
    void nacos_page_registers_a_service_and_imports_documents() throws Exception {
        DocumentationShell.assumeInstalled("jar");
        assertThat(runCommandsFromPages("compatibility/nacos.md"))
                .contains(
                        "\"ip\":\"10.0.0.1\"",
                        "limit: 5",
                        "changed  DEFAULT_GROUP/orders.yaml",
                        "Imported.",
                        "\"succCount\":1");
    }

    @Test
    void zookeeper_page_creates_and_reads_znodes_over_http() throws Exception {
        assertThat(runCommandsFromPages("compatibility/zookeeper.md"))
                .contains("[\"users-service\"]", "\"data\":\"http://10.0.0.2:8080\"", "/jobs/job-0000000000")
                .doesNotContain("error");
    }

    @Test
    void dns_page_resolves_a_service() throws Exception {
        DocumentationShell.assumeInstalled("dig");
        assertThat(runCommandsFromPages("discovery/dns.md")).contains("10.0.0.1\n", "8080 0a000001.addr.fairlead.");
    }

    @Test
    void etcd_v2_page_writes_keys_that_v3_reads() throws Exception {
        assertThat(runCommandsFromPages("compatibility/etcd-v2.md"))
                .contains("compareAndSwap", "/services/orders/a\n10.0.0.2:8080")
                .doesNotContain("errorCode");
    }

    private static String extractEtcdPageCommands(Predicate<String> includesBlock) throws IOException {
        return DocumentationShell.readShellBlocks(ETCD_PAGE).stream()
                .filter(includesBlock)
                .collect(Collectors.joining());
    }

    /** Runs the commands of all pages in one shell, and returns the output. */
    @Test
    void library_page_creates_a_certificate_for_a_member() throws Exception {
        DocumentationShell.assumeInstalled("openssl");
        String script = String.join("", DocumentationShell.readShellBlocks("library/transport-and-storage.md"))
                + "openssl verify -CAfile ca.pem -purpose sslclient -verify_ip 127.0.0.1 1.pem\nhead -n 1 1.key\n";

        assertThat(new DocumentationShell(directory, Map.of()).runScript(script))
                .contains("1.pem: OK", "BEGIN PRIVATE KEY");
    }

    private String runCommandsFromPages(String... pages) throws Exception {
        StringBuilder commands = new StringBuilder();
        for (String page : pages) {
            DocumentationShell.readShellBlocks(page).forEach(commands::append);
        }
        return runScriptAgainstMember(commands.toString());
    }

    private String runScriptAgainstMember(String commands) throws Exception {
        DocumentationShell.assumeInstalled("curl", "etcdctl");
        int dns = FreePort.next();
        try (TestMember member =
                new TestMember("--enable-v2", "--dns-port=" + dns, "--zookeeper-port=" + FreePort.next())) {
            return new DocumentationShell(directory, Map.of("kvctl", Kvctl.class.getName()))
                    .runScript("export ETCDCTL_API=3 ETCDCTL_ENDPOINTS=127.0.0.1:2379\n"
                            .concat(commands)
                            .replaceAll("\\b2379\\b", String.valueOf(member.port()))
                            .replace("-p 8600", "-p " + dns));
        }
    }
}
