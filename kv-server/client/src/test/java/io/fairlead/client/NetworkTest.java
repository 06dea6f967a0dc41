package io.fairlead.client;

import static io.fairlead.client.Cluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fairlead.server.embedded.process.FreePort;
import io.fairlead.server.tls.Certificates;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The client works through a reverse proxy, and with one name for all members. */
@Tag("extended")
class NetworkTest {
    @TempDir
    Path directory;

    @Test
    void streams_pass_nginx_with_its_defaults() throws Exception {
        assumeTrue(Files.isExecutable(Path.of("/usr/sbin/nginx")), "nginx is not installed");
        try (Cluster cluster = new Cluster(1)) {
            String proxy = "127.0.0.1:" + FreePort.next();
            Files.writeString(directory.resolve("nginx.conf"), """
                    daemon off; master_process off; pid pid; events {}
                    http {
                      access_log off; client_body_temp_path t; proxy_temp_path t;
                      fastcgi_temp_path t; uwsgi_temp_path t; scgi_temp_path t;
                      server { listen %s; location / { proxy_pass %s; } }
                    }
                    """.formatted(
                            proxy, cluster.kv.endpoints().get(0)));
            Process nginx = new ProcessBuilder(
                            "/usr/sbin/nginx", "-p", directory.toString(), "-e", "log", "-c", "nginx.conf")
                    .start();
            try {
                FairleadClient client = cluster.client(cluster.builder().endpoints(proxy));
                assertThat(client.findDocument("a.yml")).isEmpty();
                cluster.publish("a.yml", "v: 1");
                eventually(() -> assertThat(client.findDocument("a.yml")).isPresent());
            } finally {
                nginx.destroyForcibly().waitFor();
            }
        }
    }

    @Test
    void every_address_of_a_name_is_tried_and_verified_against_the_name() throws Exception {
        Certificates certificates = new Certificates(directory, "authority");
        certificates.issueCertificate(
                "member", builder -> builder.addSanDnsName("members.test").addSanIpAddress("127.0.0.1"));
        Path hosts = Files.writeString(
                directory.resolve("hosts"), "127.0.0.2 members.test other.test\n127.0.0.1 members.test other.test\n");
        int port = FreePort.next();
        try (Cluster cluster = new Cluster(
                1,
                "--listen-client-urls=https://127.0.0.1:" + port,
                "--advertise-client-urls=https://127.0.0.1:" + port,
                "--cert-file=" + certificates.certificateFile("member"),
                "--key-file=" + certificates.keyFile("member"))) {
            Process lookup = new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-Djdk.net.hosts.file=" + hosts,
                            "-cp",
                            System.getProperty("java.class.path"),
                            Lookup.class.getName(),
                            certificates.certificateFile("authority").toString(),
                            String.valueOf(cluster.kv.endpoints().get(0).getPort()))
                    .redirectErrorStream(true)
                    .start();

            assertThat(new String(lookup.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                    .contains("members.test: []")
                    .containsPattern("other.test: .*TLS failed");
        }
    }

    /** Runs in its own JVM, which reads the hosts file. */
    static final class Lookup {
        private Lookup() {}

        public static void main(String[] arguments) {
            for (String name : List.of("members.test", "other.test")) {
                try (FairleadClient client = FairleadClient.builder("test")
                        .endpoints(name + ":" + arguments[1])
                        .trustedCa(Path.of(arguments[0]))
                        .cacheDirectory(null)
                        .build()) {
                    System.out.println(name + ": "
                            + (name.equals("members.test") ? client.instances("orders") : client.serviceNames()));
                } catch (FairleadException e) {
                    System.out.println(name + ": " + e.getMessage());
                }
            }
        }
    }
}
