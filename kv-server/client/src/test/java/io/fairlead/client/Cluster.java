package io.fairlead.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fairlead.client.FairleadException.Reason;
import io.fairlead.server.HttpTester;
import io.fairlead.server.TestFlags;
import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.EmbeddedMember;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.assertj.core.api.AbstractThrowableAssert;
import org.awaitility.core.ThrowingRunnable;

/** An embedded cluster, an operator's requests to it, and the clients of a test. */
final class Cluster implements AutoCloseable {
    final EmbeddedKv kv;
    private final List<FairleadClient> clients = new ArrayList<>();

    Cluster(int members, String... options) {
        kv = TestFlags.cluster(members, options).start();
    }

    HttpTester http() {
        EmbeddedMember member = kv.members().size() == 1
                ? kv.members().get(0)
                : await().atMost(Duration.ofSeconds(60))
                        .until(kv::leader, Optional::isPresent)
                        .orElseThrow();
        return new HttpTester(member.endpoint().getPort());
    }

    HttpTester.HttpResult send(String method, String path, String body) {
        HttpTester.HttpResult answer = http().send(method, path, body.replace('\'', '"'));
        assertThat(answer.status()).as(answer.body()).isLessThan(300);
        return answer;
    }

    void register(String service, String id) {
        send(
                "PUT",
                "/registry/v1/services/" + service + "/instances/" + id,
                "{'host':'10.0.0.1','port':80,'ttlSeconds':0}");
    }

    void publish(String name, String content) {
        send("PUT", "/config/v1/documents/" + name, content);
    }

    ClientBuilder builder() {
        return FairleadClient.builder("test").endpoints(kv.endpoints()).cacheDirectory(null);
    }

    FairleadClient client() {
        return client(builder());
    }

    FairleadClient client(ClientBuilder builder) {
        FairleadClient client = builder.build();
        clients.add(client);
        return client;
    }

    EmbeddedMember memberOf(FairleadClient client) {
        eventually(() -> assertThat(client.status().isStale()).isFalse());
        return kv.members().stream()
                .filter(member ->
                        member.endpoint().toString().equals(client.status().member()))
                .findFirst()
                .orElseThrow();
    }

    static List<String> ids(List<Instance> instances) {
        return instances.stream().map(Instance::id).toList();
    }

    static void eventually(ThrowingRunnable assertion) {
        await().pollInSameThread()
                .pollInterval(Duration.ofMillis(20))
                .atMost(Duration.ofSeconds(60))
                .untilAsserted(assertion);
    }

    static AbstractThrowableAssert<?, ? extends Throwable> assertFails(Reason reason, Runnable action) {
        return assertThatThrownBy(action::run)
                .isInstanceOfSatisfying(
                        FairleadException.class,
                        e -> assertThat(e.reason()).as(e.getMessage()).isEqualTo(reason));
    }

    @Override
    public void close() {
        clients.forEach(FairleadClient::close);
        kv.close();
    }
}
