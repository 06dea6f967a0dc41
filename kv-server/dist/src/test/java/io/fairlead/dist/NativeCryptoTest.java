package io.fairlead.dist;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.tls.CipherOrder;
import io.fairlead.server.tls.Encryption;
import io.fairlead.server.tls.NativeCrypto;
import io.fairlead.server.tls.TlsPort;
import io.fairlead.server.tls.TlsRules;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.File;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests which ciphers a member without the optimizing compiler uses. Each test needs its own process. */
@EnabledOnOs(value = OS.LINUX, architectures = "amd64")
@Tag("extended")
class NativeCryptoTest {
    private static final String JAR = "AmazonCorrettoCryptoProvider";

    @TempDir
    private Path natives;

    @Test
    void member_uses_native_aes_unless_the_client_prefers_another_cipher() throws Exception {
        unpackProvider();

        assertThat(runMember()).contains("native=true", "default=TLS_AES_", "preferred=TLS_CHACHA20_");
    }

    @Test
    void member_uses_chacha20_if_the_library_cannot_be_loaded() throws Exception {
        Files.delete(
                unpackProvider().resolve("com/amazon/corretto/crypto/provider/libamazonCorrettoCryptoProvider.so"));

        assertThat(runMember()).contains("native=false", "default=TLS_CHACHA20_");
    }

    private static Stream<String> classPath() {
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator));
    }

    private Path unpackProvider() throws IOException {
        Path target = natives.resolve("crypto-amd64");
        String jar = classPath()
                .filter(entry -> entry.contains(JAR) && entry.contains("x86_64"))
                .findFirst()
                .orElseThrow();
        try (FileSystem zip = FileSystems.newFileSystem(Path.of(jar));
                Stream<Path> files = Files.walk(zip.getPath("com"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Path copy = target.resolve(file.toString());
                Files.createDirectories(copy.getParent());
                Files.copy(file, copy);
            }
        }
        return target;
    }

    private String runMember() throws Exception {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Djava.library.path=" + natives,
                        "-cp",
                        classPath()
                                .filter(entry -> !entry.contains(JAR))
                                .collect(Collectors.joining(File.pathSeparator)),
                        Member.class.getName(),
                        natives.toString())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }

    /** Sends a message from two clients to a TLS port, and prints the cipher suites. */
    static final class Member {
        private Member() {}

        public static void main(String[] arguments) throws Exception {
            SslContextBuilder likeKvctl = client();
            CipherOrder.putFastestFirst(likeKvctl);
            TlsPort port = TlsPort.open(
                    TlsRules.NONE, Encryption.DEFAULTS, Path.of(arguments[0], "tls"), List.of("localhost"));
            System.out.println("native=" + NativeCrypto.isInstalled());
            List<String> aesFirst = List.of("TLS_AES_128_GCM_SHA256", "TLS_CHACHA20_POLY1305_SHA256");
            System.out.println("default=" + connect(client().ciphers(aesFirst), port));
            System.out.println("preferred=" + connect(likeKvctl, port));
            System.exit(0);
        }

        private static SslContextBuilder client() {
            return SslContextBuilder.forClient()
                    .sslProvider(SslProvider.JDK)
                    .trustManager(InsecureTrustManagerFactory.INSTANCE);
        }

        private static String connect(SslContextBuilder builder, TlsPort port) throws IOException {
            SslHandler handler = builder.build().newHandler(ByteBufAllocator.DEFAULT);
            EmbeddedChannel client = new EmbeddedChannel(handler);
            EmbeddedChannel server =
                    new EmbeddedChannel(new SslHandler(port.forClients().newEngine(ByteBufAllocator.DEFAULT)));
            var unused = client.writeAndFlush(Unpooled.copiedBuffer("hello", UTF_8));
            for (int flight = 0; flight < 5; flight++) {
                deliver(client, server);
                deliver(server, client);
            }
            assertThat(server.<ByteBuf>readInbound().toString(UTF_8)).isEqualTo("hello");
            return handler.engine().getSession().getCipherSuite();
        }

        private static void deliver(EmbeddedChannel from, EmbeddedChannel to) {
            for (Object bytes = from.readOutbound(); bytes != null; bytes = from.readOutbound()) {
                to.writeInbound(bytes);
            }
        }
    }
}
