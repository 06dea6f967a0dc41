package io.fairlead.shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fairlead.server.embedded.process.FreePort;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/** A proxy that terminates TLS, with a plain {@code proxy_pass}. */
final class Nginx {
    private static final String PROGRAM = "/usr/sbin/nginx";

    private final Path directory;
    private final int port = FreePort.next();
    private Process process;

    Nginx(Path directory) throws IOException, InterruptedException {
        this.directory = directory;
        Process openssl = run(
                "openssl",
                "req",
                "-x509",
                "-newkey",
                "rsa:2048",
                "-nodes",
                "-subj",
                "/CN=proxy",
                "-addext",
                "subjectAltName=IP:127.0.0.1",
                "-keyout",
                "proxy.key",
                "-out",
                "proxy.crt");
        assertThat(openssl.waitFor()).isZero();
    }

    static boolean isInstalled() {
        return Files.isExecutable(Path.of(PROGRAM));
    }

    private Process run(String... command) throws IOException {
        return new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    String url() {
        return "https://127.0.0.1:" + port;
    }

    void start(List<URI> members) throws IOException {
        String servers = members.stream()
                .map(member -> "server " + member.getAuthority() + ";")
                .collect(Collectors.joining(" "));
        Files.writeString(directory.resolve("nginx.conf"), """
                daemon off;
                master_process off;
                pid nginx.pid;
                events {}
                http {
                  access_log off;
                  client_body_temp_path temp;
                  proxy_temp_path temp;
                  fastcgi_temp_path temp;
                  uwsgi_temp_path temp;
                  scgi_temp_path temp;
                  upstream members { %s }
                  server {
                    listen 127.0.0.1:%d ssl;
                    ssl_certificate proxy.crt;
                    ssl_certificate_key proxy.key;
                    location / { proxy_pass http://members; }
                  }
                }
                """.formatted(servers, port));
        process = run(PROGRAM, "-p", directory.toString(), "-c", "nginx.conf", "-e", "stderr");
        await().atMost(Duration.ofSeconds(60))
                .ignoreExceptions()
                .untilAsserted(() -> new Socket("127.0.0.1", port).close());
    }

    void stop() throws InterruptedException {
        if (process != null) {
            process.destroyForcibly().waitFor();
        }
    }
}
