package io.fairlead.server.service.sso;

import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.oauth2.sdk.http.HTTPRequest;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.fairlead.server.tls.OptionFile;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProviderHttpTest {
    @Test
    void provider_that_the_proxy_refuses_is_called_directly(@TempDir Path directory) throws Exception {
        X509Bundle identity = new CertificateBuilder()
                .subject("CN=provider")
                .addSanIpAddress("127.0.0.1")
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(identity.toKeyManagerFactory().getKeyManagers(), null, null);
        InetSocketAddress anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        HttpsServer provider = HttpsServer.create(anyPort, 0);
        provider.setHttpsConfigurator(new HttpsConfigurator(tls));
        provider.createContext("/", exchange -> {
            exchange.sendResponseHeaders(
                    exchange.getRequestHeaders().containsKey("Proxy-Authorization") ? 400 : 200, -1);
            exchange.close();
        });
        HttpServer proxy = HttpServer.create(anyPort, 0);
        provider.start();
        proxy.start();
        try {
            Path ca = Files.writeString(directory.resolve("ca.pem"), identity.getCertificatePEM());
            Map<String, String> environment = Map.of(
                    "HTTPS_PROXY",
                    "http://user:password@127.0.0.1:" + proxy.getAddress().getPort());
            ProviderHttp http = new ProviderHttp(new OptionFile("oidc-ca-file", ca.toString()), environment);
            // The usual spellings of the loopback address never use the proxy.
            URI uri = URI.create(
                    "https://[::ffff:127.0.0.1]:" + provider.getAddress().getPort() + "/");
            assertThat(EnvironmentProxy.of(environment).orElseThrow().appliesTo(uri))
                    .isTrue();
            // The first handshake of a JVM can outlast the timeout of a GET on a busy machine.
            HTTPRequest post = new HTTPRequest(HTTPRequest.Method.POST, uri);
            new ProviderHttp(new OptionFile("oidc-ca-file", ca.toString()), Map.of()).send(post, 60);

            assertThat(http.get(uri)).isEmpty();
            assertThat(http.send(post, 60).getStatusCode()).isEqualTo(200);
        } finally {
            provider.stop(0);
            proxy.stop(0);
        }
    }
}
