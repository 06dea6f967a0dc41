package io.fairlead.server.adapter.eureka;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.common.Failures;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.limits.WorkerPools;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.RegistrySnapshot;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replicates the client requests that this member receives to one Eureka server. An instance's state is read when the
 * batch is sent, so it is never stale, and identical messages are queued only once.
 *
 * <p><b>Failure:</b> messages are dropped after several failed attempts. The loss is temporary: a peer whose copy of an
 * instance is missing or outdated reports that in its response to the next heartbeat.
 *
 * <p><b>Threads:</b> any; at most one request is in flight.
 */
final class EurekaPeerClient {
    private static final Logger LOG = LoggerFactory.getLogger(EurekaPeerClient.class);
    private static final int MAX_BATCH_SIZE = 250;
    private static final int MAX_BATCH_CHARACTERS = 512 << 10;
    private static final int MAX_ATTEMPTS = 5;
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);
    private static final Executor AFTER_BATCH_DELAY =
            CompletableFuture.delayedExecutor(200, TimeUnit.MILLISECONDS, WorkerPools.RENDER);
    private static final Executor AFTER_RETRY_DELAY =
            CompletableFuture.delayedExecutor(2, TimeUnit.SECONDS, WorkerPools.RENDER);

    private final HttpClient http;
    private final URI address;
    private final String authorization;
    private final Supplier<CompletionStage<RegistrySnapshot>> directory;
    private final Function<Instance, CompletionStage<?>> registerNewer;
    private final MemoryBudget.Account account;
    private final long maxPendingBytes;
    private final Set<ReplicationTask> pending = new LinkedHashSet<>();
    private boolean isSending;
    private int failures;

    private record ReplicationTask(InstanceKey instance, ReplicationAction action) {}

    /**
     * Creates a client for the peer whose API is at {@code base}. The URI may contain a user name and password.
     *
     * @param directory reads this member's instances
     * @param registerNewer stores an instance of which the peer has a newer copy
     */
    EurekaPeerClient(
            HttpClient http,
            URI base,
            Supplier<CompletionStage<RegistrySnapshot>> directory,
            Function<Instance, CompletionStage<?>> registerNewer,
            MemoryBudget memory) {
        this.http = http;
        this.directory = directory;
        this.registerNewer = registerNewer;
        this.account = memory.open(MemoryBudget.Use.SUBSCRIPTIONS);
        this.maxPendingBytes = memory.maxBytes() / 16;
        String user = base.getUserInfo();
        this.authorization = user == null
                ? ""
                : "Basic " + Base64.getEncoder().encodeToString(user.getBytes(StandardCharsets.UTF_8));
        String path = base.getPath().endsWith("/") ? base.getPath() : base.getPath() + "/";
        this.address = URI.create(base.getScheme() + "://" + base.getHost()
                + (base.getPort() < 0 ? "" : ":" + base.getPort()) + path + "peerreplication/batch/");
    }

    synchronized void enqueue(InstanceKey instance, ReplicationAction action) {
        add(new ReplicationTask(instance, action));
        if (!isSending) {
            isSending = true;
            AFTER_BATCH_DELAY.execute(this::send);
        }
    }

    private void add(ReplicationTask task) {
        long bytes = EurekaLimits.heapBytes(task.instance);
        if (pending.contains(task)) {
            return;
        }
        if (account.bytes() + bytes <= maxPendingBytes && account.tryReserve(bytes)) {
            pending.add(task);
        } else {
            EurekaLimits.PEER_QUEUE.count();
        }
    }

    private synchronized @Nullable ReplicationTask poll() {
        Iterator<ReplicationTask> all = pending.iterator();
        if (!all.hasNext()) {
            return null;
        }
        ReplicationTask oldest = all.next();
        all.remove();
        account.release(EurekaLimits.heapBytes(oldest.instance));
        return oldest;
    }

    private void send() {
        List<ReplicationTask> batch = new ArrayList<>();
        for (ReplicationTask task; batch.size() < MAX_BATCH_SIZE && (task = poll()) != null; ) {
            batch.add(task);
        }
        // The read follows the changes, so that it has them. It fails if this member is not ready, or is closed.
        var unused = completedFuture(directory)
                .thenCompose(Supplier::get)
                .thenCompose(snapshot -> post(batch, snapshot))
                .whenComplete((posted, failure) -> onBatchCompleted(batch, failure));
    }

    /** Sends the messages of a batch, in several requests if they are large. */
    private CompletableFuture<Boolean> post(List<ReplicationTask> batch, RegistrySnapshot snapshot) {
        List<ReplicationTask> toSend = new ArrayList<>();
        StringJoiner list = new StringJoiner(",", "{\"replicationList\":[", "]}");
        int taken = 0;
        for (; taken < batch.size() && list.length() < MAX_BATCH_CHARACTERS; taken++) {
            ObjectNode json = toJson(batch.get(taken), snapshot);
            if (json != null) {
                toSend.add(batch.get(taken));
                list.add(json.toString());
            }
        }
        List<ReplicationTask> rest = batch.subList(taken, batch.size());
        return toSend.isEmpty()
                ? completedFuture(true)
                : http.sendAsync(buildRequest(list.toString()), head -> new BoundedBodySubscriber(REQUEST_TIMEOUT))
                        .thenApplyAsync(response -> handleResponse(toSend, response), WorkerPools.RENDER)
                        .thenCompose(any -> post(rest, snapshot));
    }

    private HttpRequest buildRequest(String body) {
        HttpRequest.Builder request = HttpRequest.newBuilder(address)
                .timeout(REQUEST_TIMEOUT)
                .header("content-type", WebResponse.JSON)
                .header("accept", WebResponse.JSON)
                .header(EurekaReplicator.REPLICATION_HEADER, "true")
                .POST(HttpRequest.BodyPublishers.ofString(body));
        if (!authorization.isEmpty()) {
            request.header("authorization", authorization);
        }
        return request.build();
    }

    /** Formats a task as a replication message; null if it is obsolete. */
    private static @Nullable ObjectNode toJson(ReplicationTask toSend, RegistrySnapshot directory) {
        RegisteredInstance known = directory.find(toSend.instance);
        boolean isGone = toSend.action == ReplicationAction.CANCEL;
        if (isGone != (known == null)) {
            return null;
        }
        ObjectNode json = JsonNodeFactory.instance
                .objectNode()
                .put("appName", toSend.instance.service().toUpperCase(Locale.ROOT))
                .put("id", toSend.instance.id())
                .put("action", toSend.action.label());
        if (known != null) {
            Instance instance = known.instance();
            ObjectNode document = InstanceInfoJson.full(known, ActionType.ADDED);
            json.put("lastDirtyTimestamp", InstanceInfoJson.dirtyMillis(instance));
            json.set("overriddenStatus", document.get("overriddenStatus"));
            json.set("status", document.get("status"));
            if (toSend.action == ReplicationAction.REGISTER) {
                json.set("instanceInfo", document);
            }
        }
        return json;
    }

    private boolean handleResponse(List<ReplicationTask> toSend, HttpResponse<byte[]> response) {
        if (response.statusCode() != 200) {
            throw new IllegalStateException("the peer returned HTTP status " + response.statusCode());
        }
        Iterator<JsonNode> results =
                EurekaBodyParser.parse(response.body()).path("responseList").iterator();
        for (ReplicationTask each : toSend) {
            JsonNode result = results.hasNext() ? results.next() : JsonNodeFactory.instance.objectNode();
            if (each.action == ReplicationAction.HEARTBEAT
                    && result.path("statusCode").asInt() == 404) {
                enqueue(each.instance, ReplicationAction.REGISTER);
            } else if (result.path("statusCode").asInt() == 409 && result.has("responseEntity")) {
                var unused = CompletableFuture.completedFuture(result.get("responseEntity"))
                        .thenApply(newer -> InstanceInfoParser.parse(each.instance.service(), newer))
                        .thenCompose(newer -> registerNewer.apply(newer));
            }
        }
        return true;
    }

    private synchronized void onBatchCompleted(List<ReplicationTask> sent, @Nullable Throwable failure) {
        if (failure == null) {
            if (failures > 0) {
                LOG.info("replication to Eureka peer resumed: peer={}", address);
            }
            failures = 0;
        } else {
            failures++;
            if (failures == 1) {
                LOG.warn(
                        "replication to Eureka peer failed: peer={} cause={}",
                        address,
                        Failures.unwrap(failure).toString());
            }
            if (failures < MAX_ATTEMPTS) {
                sent.forEach(this::add);
            }
        }
        isSending = !pending.isEmpty();
        if (isSending) {
            (failure == null ? AFTER_BATCH_DELAY : AFTER_RETRY_DELAY).execute(this::send);
        }
    }
}
