package io.fairlead.chaos.real;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.awaitility.Awaitility;

/** Registry, config and ZooKeeper clients that keep writing, and remember what was acknowledged. */
final class UpgradeLoad {
    private static final String SERVICES = "/registry/v1/services/";
    private static final int FLEET = 6;
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private final List<Member> members;
    private final ZooKeeper zooKeeper;
    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(4);
    private final AtomicInteger turn = new AtomicInteger();
    private final Queue<String> instances = new ConcurrentLinkedQueue<>();
    private final Queue<String> documents = new ConcurrentLinkedQueue<>();
    private final Queue<String> znodes = new ConcurrentLinkedQueue<>();
    private final Queue<String> errors = new ConcurrentLinkedQueue<>();

    private interface Step {
        void run(int number) throws IOException, InterruptedException, KeeperException;
    }

    UpgradeLoad(List<Member> members, String zooKeeperServers) throws Exception {
        this.members = members;
        for (int i = 0; i < FLEET; i++) {
            sendExpectingSuccess(
                    members.get(0), "PUT", SERVICES + "fleet/instances/" + i, "{'host':'192.0.2.1','ttlSeconds':60}");
        }
        zooKeeper = new ZooKeeper(zooKeeperServers, 40_000, event -> {});
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .until(() -> zooKeeper.getState().isConnected());
        zooKeeper.create("/session", new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
        runPeriodically(number -> {
            if (send(nextMember(), "POST", SERVICES + "fleet/instances/" + number % FLEET + "/heartbeat", "")
                            .statusCode()
                    == 404) {
                errors.add("instance " + number % FLEET + " was dropped");
            }
        });
        runPeriodically(number -> putAndRecordIfAcknowledged(
                instances, SERVICES + "new/instances/" + number, "{'host':'192.0.2.1','ttlSeconds':3600}"));
        runPeriodically(number ->
                putAndRecordIfAcknowledged(documents, "/config/v1/documents/d" + number + ".txt", "text " + number));
        runPeriodically(number ->
                znodes.add(zooKeeper.create("/n" + number, new byte[1], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT)));
    }

    private void runPeriodically(Step step) {
        AtomicInteger numbers = new AtomicInteger();
        var unused = threads.scheduleWithFixedDelay(
                () -> {
                    try {
                        step.run(numbers.getAndIncrement());
                    } catch (IOException | KeeperException.ConnectionLossException memberIsRestarting) {
                        // The write was not acknowledged, so it is not verified later.
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    } catch (KeeperException | RuntimeException e) {
                        errors.add(e.toString());
                    }
                },
                0,
                150,
                TimeUnit.MILLISECONDS);
    }

    private Member nextMember() {
        return members.get(turn.getAndIncrement() % members.size());
    }

    private void putAndRecordIfAcknowledged(Queue<String> acknowledged, String path, String body)
            throws IOException, InterruptedException {
        HttpResponse<String> response = send(nextMember(), "PUT", path, body);
        if (response.statusCode() < 300) {
            acknowledged.add(path);
        } else if (response.statusCode() < 500) {
            errors.add(path + ": " + response.body());
        }
    }

    /** Waits until each kind of client has had more writes acknowledged. */
    void awaitMoreAcknowledgedWrites() {
        for (Queue<String> acknowledged : List.of(instances, documents, znodes)) {
            int wanted = acknowledged.size() + 3;
            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> acknowledged.size() >= wanted || !errors.isEmpty());
        }
        assertThat(errors).isEmpty();
    }

    /** Stops the clients, and asserts that every member has everything that was acknowledged. */
    void stopAndVerify() throws Exception {
        threads.shutdown();
        assertThat(threads.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
        assertThat(errors).isEmpty();
        for (Member member : members) {
            assertThat(sendExpectingSuccess(member, "GET", SERVICES + "fleet?consistent", "")
                            .split("\"available\":true", -1))
                    .hasSize(FLEET + 1);
            String registered = sendExpectingSuccess(member, "GET", SERVICES + "new?consistent", "");
            instances.forEach(path ->
                    assertThat(registered).contains("\"id\":\"" + path.substring(path.lastIndexOf('/') + 1) + "\""));
            for (String path : documents) {
                sendExpectingSuccess(member, "GET", path, "");
            }
        }
        assertThat(zooKeeper.getChildren("/", false).stream().map(name -> "/" + name))
                .containsAll(znodes)
                .contains("/session");
    }

    void close() throws InterruptedException {
        threads.shutdownNow();
        zooKeeper.close();
    }

    /** Sends a request that must succeed. JSON is written with single quotes. */
    static String sendExpectingSuccess(Member member, String method, String path, String body)
            throws IOException, InterruptedException {
        HttpResponse<String> response = send(member, method, path, body);
        assertThat(response.statusCode())
                .as("%s %s at %s: %s", method, path, member, response.body())
                .isLessThan(300);
        return response.body();
    }

    private static HttpResponse<String> send(Member member, String method, String path, String body)
            throws IOException, InterruptedException {
        return HTTP.send(
                HttpRequest.newBuilder(URI.create(member.clientUrl() + path))
                        .timeout(Duration.ofSeconds(30))
                        .method(method, HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }
}
