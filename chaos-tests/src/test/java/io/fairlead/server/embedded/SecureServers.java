package io.fairlead.server.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fairlead.chaos.real.Tls;
import io.fairlead.server.Settings;
import io.fairlead.server.embedded.process.MemberFlags;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Three servers in this JVM, with TLS and authentication, which {@link EmbeddedKv} has no URLs for. */
public final class SecureServers implements AutoCloseable {
    public static final String PREFIX = "orders/";

    public final List<EmbeddedMember> members = new ArrayList<>();
    public final Tls tls;
    private final PortBlock ports = PortBlock.take(6);
    private final Network network = new Network();
    private final HttpClient http;
    private String rootToken = "";

    public SecureServers(Path directory) throws Exception {
        X509Bundle bundle = new CertificateBuilder()
                .subject("CN=member")
                .setIsCertificateAuthority(true)
                .addSanIpAddress("127.0.0.1")
                .buildSelfSigned();
        tls = new Tls(
                Files.writeString(directory.resolve("member.crt"), bundle.getCertificatePEM()),
                Files.writeString(directory.resolve("member.key"), bundle.getPrivateKeyPEM()));
        http = HttpClient.newBuilder()
                .sslContext(tls.clientSslContext())
                .version(HttpClient.Version.HTTP_1_1)
                .build();
        String cluster =
                IntStream.range(0, 3).mapToObj(i -> "n" + i + "=" + peerUrl(i)).collect(Collectors.joining(","));
        for (int i = 0; i < 3; i++) {
            MemberFlags flags = new MemberFlags(
                            "n" + i,
                            directory.resolve("n" + i),
                            "https://127.0.0.1:" + ports.get(i),
                            peerUrl(i),
                            cluster)
                    .set("--cert-file", tls.certificate().toString())
                    .set("--key-file", tls.key().toString())
                    .set("--election-timeout", "500")
                    .set("--heartbeat-interval", "100"); // Those of the embedded store.
            members.add(new EmbeddedMember(Settings.parse(flags.toArguments().toArray(String[]::new)), network));
        }
        heal();
        post("/v3/auth/user/add", "{'name':'root','password':'secret'}");
        post("/v3/auth/role/add", "{'name':'root'}");
        post("/v3/auth/user/grant", "{'user':'root','role':'root'}");
        post("/v3/auth/role/add", "{'name':'orders'}");
        post(
                "/v3/auth/role/grant",
                "{'name':'orders','perm':{'permType':'READWRITE','key':'" + base64(PREFIX) + "','range_end':'"
                        + base64("orders0") + "'}}");
        post("/v3/auth/enable", "{}");
        rootToken = post("/v3/auth/authenticate", "{'name':'root','password':'secret'}")
                .path("token")
                .asText();
        rootToken = post("/auth/v1/tokens", "{'name':'admin','user':'root'}")
                .path("token")
                .asText();
    }

    private String peerUrl(int member) {
        return "http://127.0.0.1:" + ports.get(3 + member);
    }

    public static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    public List<String> endpoints() {
        return members.stream().map(member -> member.endpoint().toString()).toList();
    }

    /** Creates a token that has only the keys below {@link #PREFIX}. */
    public String createToken(String name) throws Exception {
        return post("/auth/v1/tokens", "{'name':'" + name + "','role':'orders'}")
                .path("token")
                .asText();
    }

    public JsonNode post(String path, String json) throws Exception {
        return send("POST", path, json);
    }

    /** Sends a request as root. Single quotes stand for double ones. */
    public JsonNode send(String method, String path, String json) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        members.get(0).endpoint().resolve(path))
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(json.replace('\'', '"')));
        if (!rootToken.isEmpty()) {
            request.header("Authorization", "Bearer " + rootToken);
        }
        HttpResponse<String> response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isLessThan(300);
        return new ObjectMapper().readTree(response.body());
    }

    public void isolate(EmbeddedMember member) {
        network.partition(Set.of(member.id()));
    }

    /** Ends all faults, and waits until every server has a leader. */
    public void heal() {
        network.partition(Set.of());
        members.forEach(EmbeddedMember::resume);
        allAtOnce(EmbeddedMember::start);
        members.forEach(EmbeddedMember::awaitLeader);
        members.forEach(EmbeddedMember::awaitFeatureLevel);
    }

    private void allAtOnce(Consumer<EmbeddedMember> action) {
        members.stream()
                .map(member ->
                        CompletableFuture.runAsync(() -> action.accept(member), task -> new Thread(task).start()))
                .toList()
                .forEach(CompletableFuture::join);
    }

    /** Returns addresses for three embedded members, which stay reserved until the action that is added has run. */
    public static List<String> reserveAddresses(List<Runnable> closeActions) throws IOException {
        PortBlock block = PortBlock.take(3);
        closeActions.add(block::close);
        return IntStream.range(0, 3).mapToObj(i -> "127.0.0.1:" + block.get(i)).toList();
    }

    @Override
    public void close() {
        allAtOnce(EmbeddedMember::kill);
        ports.close();
    }
}
