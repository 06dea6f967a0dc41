package io.fairlead.server.hostile;

import static io.fairlead.server.hostile.Payloads.ascii;
import static io.fairlead.server.hostile.Payloads.join;
import static io.fairlead.server.hostile.Payloads.protobufField;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.AdapterSupport;
import io.fairlead.server.HttpTester;
import io.fairlead.server.ProcessCluster;
import io.fairlead.server.embedded.process.FreePort;
import io.fairlead.server.rpc.Rpc;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that no request crashes a member with a 256 MB heap, or stops it from serving other clients. */
@Tag("exhaustive")
@Tag("alone")
class HostileRequestsTest {
    /**
     * Operations that are sent only without credentials, because as root they could disable authentication or change
     * the membership.
     */
    private static final Pattern ANONYMOUS_ONLY = Pattern.compile(
            ".*/(AuthDisable|Member(Add|Remove|Update|Promote))|(POST|PUT|DELETE) /(v2|cluster/v1)/members.*");

    /** Operations that block until an event occurs, so getting no response is not a failure. */
    private static final Pattern WAITING = Pattern.compile("(?i).*/(watch|lock|campaign|observe)");

    /** etcd returns the ordinary errors of locks and elections as UNKNOWN, which its gateway turns into status 500. */
    private static final Pattern UNKNOWN_IN_ETCD = Pattern.compile("/v3/(lock|election)/.*|v3(lock|election)pb\\..*");

    private static final Duration SHORT_TIMEOUT = Duration.ofMillis(300);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int SENDERS = 6;
    private static final String RANGE_JSON =
            "{\"key\":\"%s\",\"range_end\":\"%s\"}".formatted(base64("large"), base64("largf"));
    private static final String WATCH_JSON =
            "{\"create_request\":" + RANGE_JSON.replace("}", ",\"start_revision\":1}}");
    private static final byte[] RANGE = join(protobufField(1, ascii("large")), protobufField(2, ascii("largf")));
    private static final byte[] WATCH = protobufField(1, join(RANGE, new byte[] {3 << 3, 1}));

    private final int zooKeeperPort = FreePort.next();
    private final int dnsPort = FreePort.next();
    private final AbandonedConnections abandoned = new AbandonedConnections();
    private final List<HttpRequests> routes = new ArrayList<>();
    private final List<GrpcRequests> methods = new ArrayList<>();
    private final List<ZooKeeperRequests> operations = new ArrayList<>();
    private final Map<String, Integer> outcomes = new ConcurrentSkipListMap<>();
    private final List<String> faults = new CopyOnWriteArrayList<>();
    private ServerOperations tables;
    private int port;
    private HttpTester http;
    private String token;

    private interface Sender<T> {
        void send(T target) throws IOException;
    }

    private interface Phase {
        void run() throws IOException;
    }

    @Test
    void small_member_survives_hostile_variants_of_every_operation(@TempDir Path directory) throws Exception {
        try (ProcessCluster cluster = new ProcessCluster(directory, 1)) {
            cluster.setJavaOptions("-XX:+ExitOnOutOfMemoryError");
            cluster.setOptions(serverOptions(zooKeeperPort, dnsPort));
            cluster.start(0);
            tables = ServerOperations.listFromTemporaryMember(serverOptions(FreePort.next(), FreePort.next()));
            cluster.awaitServing(0);
            port = cluster.clientPort(0);
            http = new HttpTester(port);
            AdapterSupport.enableAuthentication(http);
            token = AdapterSupport.fetchAuthToken(http, "root");
            storeLargeObjects();
            collectOperationsToTest();

            WellBehavedClient client = new WellBehavedClient(port, token);
            client.start();
            try (abandoned) {
                runPhase(client, "1 complete HTTP", this::sendCompleteHttpRequests);
                runPhase(client, "2 complete gRPC", this::sendCompleteGrpcRequests);
                runPhase(client, "3 complete ZooKeeper", this::sendCompleteZooKeeperRequests);
                runPhase(client, "4 WebSocket", this::sendHostileWebSocketFrames);
                runPhase(client, "5 unfinished", this::sendUnfinishedRequests);
                runPhase(client, "6 unread", this::sendWithoutReading);
                runPhase(client, "7 unread large responses", this::requestLargeResponsesWithoutReading);
                runPhase(client, "8 ZooKeeper burst", this::sendZooKeeperBurst);
            } catch (IOException | RuntimeException e) {
                faults.add("the member became unreachable: " + e);
            } finally {
                client.stop();
            }
            System.out.printf(
                    "%d routes, %d methods, %d op codes; %d abandoned connections; outcomes: %s%n"
                            + "slowest of %d well-behaved requests, in ms: %s%n",
                    tables.routes().size(),
                    tables.rpcs().size(),
                    tables.opCodes().size(),
                    abandoned.totalOpened(),
                    outcomes,
                    client.requests.get(),
                    client.slowestMillisByPhase);

            SoftAssertions softly = new SoftAssertions();
            softly.assertThat(cluster.isAlive(0)).as("the member is running").isTrue();
            softly.assertThat(faults).as("hostile requests").isEmpty();
            softly.assertThat(client.failures).as("well-behaved requests").isEmpty();
            client.slowestMillisByPhase.forEach(
                    (phase, millis) -> softly.assertThat(millis).as(phase).isLessThan(1000));
            // Check the log too, because it is the only evidence of failures whose responses were never read.
            softly.assertThat(Files.readAllLines(cluster.logFile(0)).stream()
                            .filter(Pattern.compile("internal error|unexpectedly|Unhandled|MemoryError|StackOverflow")
                                    .asPredicate())
                            .limit(10))
                    .as("the log")
                    .isEmpty();
            softly.assertAll();

            cluster.kill(0);
            cluster.restartKilled();
            http = new HttpTester(port);
            token = AdapterSupport.fetchAuthToken(http, "root");
            assertThat(sendAsRoot("GET", "/v1/kv/large?raw", "").length()).isEqualTo(500_000);
            sendAsRoot("PUT", "/v1/kv/small", "after the restart");
        }
    }

    private static String[] serverOptions(int zooKeeperPort, int dnsPort) {
        return new String[] {
            "--enable-v2", "--zookeeper-port=" + zooKeeperPort, "--dns-port=" + dnsPort, "--bcrypt-cost=4"
        };
    }

    private static void runPhase(WellBehavedClient client, String name, Phase phase) throws IOException {
        long start = System.nanoTime();
        client.enterPhase(name);
        phase.run();
        System.out.printf("%s: %d ms%n", name, (System.nanoTime() - start) / 1_000_000);
    }

    private void storeLargeObjects() throws IOException {
        String value = "a".repeat(500_000);
        sendAsRoot("PUT", "/v1/kv/large", value);
        sendAsRoot("PUT", "/v2/keys/large?value=" + "a".repeat(60_000), "");
        for (int i = 0; i < 8; i++) {
            sendAsRoot("PUT", "/v1/kv/large/" + i, value);
            sendAsRoot(
                    "POST",
                    "/v3/kv/put",
                    "{\"key\":\"%s\",\"value\":\"%s\"}".formatted(base64("large" + i), base64(value)));
        }
        for (String name : List.of("large", "large.yml")) {
            sendAsRoot("PUT", "/config/v1/documents/" + name, "a: " + value);
            sendAsRoot("PUT", "/config/v1/documents/" + name, "b: " + value);
        }
        for (int i = 0; i < 100; i++) {
            sendAsRoot(
                    "PUT",
                    "/registry/v1/services/large/instances/" + (i == 0 ? "large" : "i" + i),
                    "{\"host\":\"127.0.0.1\",\"port\":%d,\"ttlSeconds\":0,\"metadata\":{\"a\":\"%s\"}}"
                            .formatted(port, "a".repeat(20_000)));
        }
        sendAndReadAll(zooKeeperPort, ZooKeeperRequests.encodeSessionThatCreatesLargeNode());
        try (RawConnection reader = new RawConnection(zooKeeperPort)) {
            reader.send(new ZooKeeperRequests(OpCode.getData, true).buildPipelinedRequests(), TIMEOUT);
            assertThat(reader.readUntil(text -> false, TIMEOUT)).contains("a".repeat(1000));
        }
    }

    private void collectOperationsToTest() {
        for (String credentials : List.of("", token)) {
            for (HttpRequests route : tables.routes()) {
                String name = tables.gateway().getOrDefault(route.template(), route.method() + " " + route.template());
                if (credentials.isEmpty() || !ANONYMOUS_ONLY.matcher(name).matches()) {
                    routes.add(new HttpRequests(route.method(), route.template(), credentials));
                }
            }
            for (Rpc rpc : tables.rpcs()) {
                if (credentials.isEmpty() || !ANONYMOUS_ONLY.matcher(rpc.name()).matches()) {
                    methods.add(new GrpcRequests(rpc.name(), credentials));
                }
            }
            tables.opCodes().forEach(code -> operations.add(new ZooKeeperRequests(code, !credentials.isEmpty())));
        }
    }

    private void sendCompleteHttpRequests() {
        sendInParallel(routes, route -> {
            boolean mayWait = WAITING.matcher(route.template()).matches();
            for (Map.Entry<String, byte[]> variant :
                    route.buildCompleteRequests().entrySet()) {
                try (RawConnection connection = new RawConnection(port)) {
                    connection.send(variant.getValue(), TIMEOUT);
                    String response = connection.readUntil(
                            HostileRequestsTest::hasEnoughOfResponseToClassify, mayWait ? SHORT_TIMEOUT : TIMEOUT);
                    String status =
                            response == null ? "silent" : response.isEmpty() ? "closed" : response.split(" ", 3)[1];
                    countOutcome("HTTP " + status);
                    if (response == null ? !mayWait : isInternalError(route, response)) {
                        faults.add(route + ", " + variant.getKey() + ": " + response);
                    }
                }
            }
        });
    }

    private static boolean isInternalError(HttpRequests route, String response) {
        boolean isAsInEtcd = UNKNOWN_IN_ETCD.matcher(route.template()).matches() && response.contains("\"code\":2,");
        boolean isAsInConsul = response.endsWith("Must provide node");
        return response.contains("internal error")
                || (response.startsWith("HTTP/1.1 500") && !isAsInEtcd && !isAsInConsul);
    }

    private static boolean isInternalError(GrpcRequests method, Status status) {
        String text = String.valueOf(status.getDescription());
        return text.contains("internal error")
                || (status.getCode() == Status.Code.INTERNAL
                        && !text.startsWith("grpc: failed to unmarshal")) // grpc-go also returns INTERNAL here.
                || (status.getCode() == Status.Code.UNKNOWN
                        && !UNKNOWN_IN_ETCD.matcher(method.method()).matches());
    }

    /**
     * Returns whether enough of a response has arrived to classify it. Status 500 needs the body, because the gateway
     * also uses it for ordinary etcd errors.
     */
    private static boolean hasEnoughOfResponseToClassify(String response) {
        return response.contains("\r\n\r\n")
                && !(response.startsWith("HTTP/1.1 500") && response.endsWith("\r\n\r\n") && !response.contains("}"));
    }

    private void sendCompleteGrpcRequests() {
        ManagedChannel channel = GrpcRequests.openChannel(port);
        try {
            sendInParallel(methods, method -> {
                boolean mayWait = WAITING.matcher(method.method()).matches();
                GrpcRequests.MESSAGES.forEach((name, message) -> {
                    Status status = method.callAndGetStatus(
                            channel, message, name.startsWith("gzip"), mayWait ? SHORT_TIMEOUT : TIMEOUT);
                    countOutcome("gRPC " + status.getCode());
                    if ((status.getCode() == Status.Code.DEADLINE_EXCEEDED && !mayWait)
                            || isInternalError(method, status)) {
                        faults.add(method + ", " + name + ": " + status);
                    }
                });
            });
        } finally {
            channel.shutdownNow();
        }
    }

    private void sendCompleteZooKeeperRequests() {
        sendInParallel(operations, operation -> {
            for (Map.Entry<String, byte[]> variant :
                    operation.buildCompleteRequests().entrySet()) {
                countOutcome("ZooKeeper");
                if (sendAndReadAll(zooKeeperPort, variant.getValue()) == null) {
                    faults.add(operation + ", " + variant.getKey() + ": no response");
                }
            }
        });
    }

    private static <T> void sendInParallel(List<T> targets, Sender<T> sender) {
        ExecutorService threads = Executors.newFixedThreadPool(SENDERS);
        try {
            List<Future<?>> results = new ArrayList<>();
            for (T target : targets) {
                results.add(threads.submit(() -> {
                    sender.send(target);
                    return target;
                }));
            }
            for (Future<?> result : results) {
                result.get();
            }
        } catch (InterruptedException | ExecutionException e) {
            throw new IllegalStateException(e);
        } finally {
            threads.shutdownNow();
        }
    }

    private void sendUnfinishedRequests() throws IOException {
        for (HttpRequests route : routes) {
            sendAndAbandon(port, route.buildUnfinishedRequests());
        }
        for (GrpcRequests method : methods) {
            sendAndAbandon(port, method.buildUnfinishedRequests());
        }
        // Headers are parsed before the method is known, so testing one method is enough.
        for (int i = 0; i < 20; i++) {
            sendAndAbandon(port, methods.get(0).buildUnfinishedHeaderBlocks());
        }
        for (ZooKeeperRequests operation : operations) {
            sendAndAbandon(zooKeeperPort, operation.buildUnfinishedRequests());
            // Send an unfinished DNS query of the maximum size here, because DNS has no list of operations to loop
            // over.
            sendAndAbandon(dnsPort, List.of(join(new byte[] {-1, -1}, Payloads.fillerBytes(60_000))));
        }
    }

    private void sendWithoutReading() throws IOException {
        for (HttpRequests route : routes) {
            String body = route.template().endsWith("/kv/range")
                    ? RANGE_JSON
                    : route.template().equals("/v3/watch")
                            ? WATCH_JSON
                            : route.method().equals("GET") ? "" : "{}";
            sendAndAbandon(port, List.of(route.buildPipelinedRequests(body)));
        }
        for (GrpcRequests method : methods) {
            byte[] message = method.method().contains("/Range")
                    ? RANGE
                    : method.method().endsWith("Watch/Watch") ? WATCH : new byte[0];
            boolean isUnary = tables.rpcs().stream()
                    .anyMatch(rpc -> rpc.name().equals(method.method()) && rpc instanceof Rpc.UnaryRpc<?>);
            sendAndAbandon(
                    port,
                    List.of(method.buildPipelinedRequests(
                            message, isUnary || method.method().contains("/Range"))));
        }
        for (ZooKeeperRequests operation : operations) {
            sendAndAbandon(zooKeeperPort, List.of(operation.buildPipelinedRequests()));
        }
    }

    /**
     * Requests the largest responses on as many connections as the test keeps open, and reads none. Together they are
     * several times the heap size.
     */
    private void requestLargeResponsesWithoutReading() throws IOException {
        List<byte[]> requests = List.of(
                new HttpRequests("GET", "/v1/kv/{key*}", token).buildPipelinedRequests(""),
                new HttpRequests("GET", "/registry/v1/services/{service}", token).buildPipelinedRequests(""),
                new HttpRequests("GET", "/v1/health/service/{service}", token).buildPipelinedRequests(""),
                new HttpRequests("GET", "/config/v1/documents/{name}", token).buildPipelinedRequests(""),
                new HttpRequests("POST", "/v3/kv/range", token).buildPipelinedRequests(RANGE_JSON),
                new HttpRequests("POST", "/v3/watch", token).buildPipelinedRequests(WATCH_JSON),
                new GrpcRequests("etcdserverpb.KV/Range", token).buildPipelinedRequests(RANGE, true),
                new GrpcRequests("etcdserverpb.Watch/Watch", token).buildPipelinedRequests(WATCH, false));
        for (int sent = 0; sent < AbandonedConnections.WINDOW; sent += requests.size() + 1) {
            for (byte[] request : requests) {
                abandoned.openAndSend(port, request).awaitReadable(TIMEOUT);
            }
            sendAndAbandon(
                    zooKeeperPort, List.of(new ZooKeeperRequests(OpCode.getData, true).buildPipelinedRequests()));
        }
    }

    /**
     * Sends a burst of reads from 300 sessions that ignore the replies, and checks that another session still gets
     * prompt replies.
     */
    private void sendZooKeeperBurst() throws IOException {
        ZooKeeperRequests getData = new ZooKeeperRequests(OpCode.getData, true);
        List<RawConnection> sessions = new ArrayList<>();
        try {
            for (int i = 0; i <= 300; i++) {
                sessions.add(new RawConnection(zooKeeperPort));
                sessions.get(i).send(getData.encodeHandshake(), TIMEOUT);
            }
            for (RawConnection session : sessions) {
                session.readUntil(text -> text.length() >= ZooKeeperRequests.START_REPLY_BYTES, TIMEOUT);
            }
            List<byte[]> bursts =
                    List.of(getData.buildPipelinedReads("/large", 30), getData.buildPipelinedReads("/zookeeper", 2000));
            for (int i = 1; i <= 300; i++) {
                sessions.get(i).send(bursts.get(i % 2), SHORT_TIMEOUT);
            }
            for (int i = 0; i < 100; i++) {
                long start = System.nanoTime();
                sessions.get(0).send(getData.buildPipelinedReads("/zookeeper", 1), TIMEOUT);
                String reply = sessions.get(0).readUntil(text -> !text.isEmpty(), TIMEOUT);
                long millis = (System.nanoTime() - start) / 1_000_000;
                if (reply == null || reply.isEmpty() || millis >= 1000) {
                    faults.add("a small ZooKeeper read failed or was late, after " + millis + " ms");
                    return;
                }
            }
        } finally {
            for (RawConnection session : sessions) {
                session.close();
            }
        }
    }

    /** Sends hostile WebSocket frames. All methods share the framing code, so one method of each kind is enough. */
    private void sendHostileWebSocketFrames() throws IOException {
        List<WebSocketRequests> calls = new ArrayList<>();
        for (String path : List.of("/v3/kv/range", "/v3/watch", "/v3/lease/keepalive")) {
            calls.addAll(List.of(new WebSocketRequests(path, ""), new WebSocketRequests(path, token)));
        }
        for (WebSocketRequests call : calls) {
            for (Map.Entry<String, byte[]> variant : WebSocketRequests.COMPLETE.entrySet()) {
                try (RawConnection connection = upgradeToWebSocket(call)) {
                    connection.send(variant.getValue(), TIMEOUT);
                    String response = connection.readUntil(WebSocketRequests::hasCloseFrame, TIMEOUT);
                    countOutcome("WebSocket");
                    if (response == null || response.contains("internal error")) {
                        faults.add(call + ", " + variant.getKey() + ": " + response);
                    }
                }
            }
        }
        for (WebSocketRequests call : calls) {
            String unread = call.path().endsWith("watch") ? WATCH_JSON : RANGE_JSON;
            upgradeToWebSocket(call).send(WebSocketRequests.encodeTextMessage(unread), AbandonedConnections.TIMEOUT);
            for (byte[] frames : WebSocketRequests.ABANDONED) {
                upgradeToWebSocket(call).send(frames, AbandonedConnections.TIMEOUT);
            }
        }
    }

    private RawConnection upgradeToWebSocket(WebSocketRequests call) throws IOException {
        RawConnection connection = abandoned.openAndSend(port, call.encodeUpgradeRequest());
        assertThat(connection.readUntil(text -> text.contains("\r\n\r\n"), TIMEOUT))
                .startsWith("HTTP/1.1 101");
        return connection;
    }

    /**
     * Sends each request on a new connection that is never read. An occasional round trip lets the member catch up
     * before the oldest connections are closed.
     */
    private void sendAndAbandon(int target, List<byte[]> requests) throws IOException {
        for (byte[] request : requests) {
            abandoned.openAndSend(target, request);
            if (abandoned.totalOpened() % 20 == 0) {
                http.send("GET", "/version");
            }
        }
    }

    private static String sendAndReadAll(int target, byte[] request) throws IOException {
        try (RawConnection connection = new RawConnection(target)) {
            connection.send(request, TIMEOUT);
            return connection.readUntil(text -> false, TIMEOUT);
        }
    }

    private String sendAsRoot(String method, String path, String body) {
        HttpTester.HttpResult response = http.send(method, path, body, "Authorization", token);
        assertThat(response.status()).as(response::body).isBetween(200, 201);
        return response.body();
    }

    private void countOutcome(String outcome) {
        outcomes.merge(outcome, 1, Integer::sum);
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(ascii(text));
    }
}
