package io.fairlead.server.consul;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvCommand;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.LeaseRevokeRequest;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.server.registry.InstanceJson;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.RefusedException;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import io.fairlead.server.replica.StoreOps;
import io.fairlead.server.web.WebAnswer;
import io.fairlead.server.web.WebException;
import io.fairlead.server.web.WebRequest;
import io.fairlead.server.web.WebRoutes;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Sessions, which hold locks on keys. One lives by a lease. Beside each lock stands a key that lives a little longer: while it is
 * there, nobody else gets the lock, so that who has lost it without knowing has time to notice.
 *
 * <p><b>Threads:</b> any; nothing blocks.
 */
final class Sessions {
    private static final long MIN_TTL_SECONDS = 10;
    private static final long MAX_TTL_SECONDS = 86_400;
    private static final long USUAL_DELAY_MILLIS = 15_000;
    private static final long MAX_DELAY_MILLIS = 60_000;

    /** As Consul does: a client that renews at the last moment is not too late. */
    private static final int GRACE = 2;

    private final Replica replica;
    private final KeyNames names;
    private final Waiting waiting;

    Sessions(Replica replica, KeyNames names, Waiting waiting) {
        this.replica = replica;
        this.names = names;
        this.waiting = waiting;
    }

    void addTo(WebRoutes routes) {
        String root = ConsulRoutes.ROOT + "/session";
        routes.add("PUT", root + "/create", ConsulAnswers.speaking(this::create))
                .add("PUT", root + "/destroy/{id}", ConsulAnswers.speaking(this::destroy))
                .add("PUT", root + "/renew/{id}", ConsulAnswers.speaking(this::renew))
                .add(
                        "GET",
                        root + "/info/{id}",
                        ConsulAnswers.speaking(
                                request -> list(request, session -> session.id().equals(request.parameter("id")))))
                .add("GET", root + "/list", ConsulAnswers.speaking(request -> list(request, any -> true)))
                .add(
                        "GET",
                        root + "/node/{name}",
                        ConsulAnswers.speaking(request ->
                                list(request, session -> session.node().equals(request.parameter("name")))));
    }

    /** The sessions that steps name, as far as there are such. */
    static Map<String, Session> named(KvStore store, Collection<KeyStep> steps) {
        Map<String, Session> sessions = new HashMap<>();
        for (KeyStep step : steps) {
            if (!step.session().isEmpty()) {
                byte[] name = (KeyNames.SESSIONS + step.session()).getBytes(StandardCharsets.UTF_8);
                all(store, KeyRange.of(name)).forEach(session -> sessions.put(session.id(), session));
            }
        }
        return sessions;
    }

    private static List<Session> all(KvStore store, KeyRange range) {
        return KeyTable.range(store, range).getKvsList().stream()
                .map(Sessions::read)
                .filter(Objects::nonNull)
                .toList();
    }

    private static @Nullable Session read(KeyValue value) {
        try {
            @Nullable Session session = InstanceJson.MAPPER.readValue(value.getValue().toStringUtf8(), Session.class);
            return session == null ? null : session.at(value.getModRevision());
        } catch (JsonProcessingException e) {
            return null; // Somebody has put something else there.
        }
    }

    // ------------------------------------------------------------------------------------------------ they come

    private CompletionStage<WebAnswer> create(WebRequest request) {
        Given given = Given.in(request.body());
        long ttl = given.get("TTL").seconds();
        if (ttl != 0 && (ttl < MIN_TTL_SECONDS || ttl > MAX_TTL_SECONDS)) {
            throw new WebException(
                    400, "Invalid Session TTL '" + given.get("TTL").text() + "', must be between [10s=24h0m0s]");
        }
        String behavior = given.get("Behavior").text();
        if (!behavior.matches("|release|delete")) {
            throw new WebException(400, "Invalid Behavior setting '" + behavior + "'");
        }
        long delay = delay(given.get("LockDelay"));
        Caller caller = request.caller();
        long delaySeconds = (delay + 999) / 1000;
        return grant(caller, ttl * GRACE)
                .thenCompose(lease -> grant(caller, ttl == 0 || delay == 0 ? 0 : ttl * GRACE + delaySeconds)
                        .thenCompose(restLease -> {
                            Session session = new Session(
                                    UUID.randomUUID().toString(),
                                    given.get("Name").text(),
                                    given.get("Node").text(),
                                    ttl,
                                    delay,
                                    behavior.equals("delete"),
                                    lease,
                                    restLease,
                                    0);
                            TxnRequest put = TxnRequest.newBuilder()
                                    .addSuccess(StoreOps.put(
                                            KeyNames.SESSIONS + session.id(),
                                            KeyNames.bytes(Marks.write(session)),
                                            lease))
                                    .build();
                            return replica.write(caller, KvCommand.Kind.TXN, put)
                                    .thenApply(result -> {
                                        RefusedException.unlessDone(result);
                                        return ConsulAnswers.json(InstanceJson.MAPPER
                                                .createObjectNode()
                                                .put("ID", session.id()));
                                    });
                        }));
    }

    /** Small numbers are seconds, others nanoseconds, as Consul reads them. */
    private static long delay(Given given) {
        if (!given.isThere()) {
            return USUAL_DELAY_MILLIS;
        }
        boolean isSeconds = given.json().isNumber() && given.json().asLong() < 1000;
        Duration delay = isSeconds ? Duration.ofSeconds(given.json().asLong()) : given.duration();
        return Math.min(MAX_DELAY_MILLIS, Math.max(0, delay.toMillis()));
    }

    private CompletionStage<Long> grant(Caller caller, long seconds) {
        return seconds == 0 ? CompletableFuture.completedFuture(0L) : StoreOps.grant(replica, caller, seconds);
    }

    // ------------------------------------------------------------------------------------------------ they stay

    private CompletionStage<@Nullable Session> find(Caller caller, String id) {
        byte[] name = (KeyNames.SESSIONS + id).getBytes(StandardCharsets.UTF_8);
        return replica.read(
                caller,
                Need.reading(KeyRange.of(name)),
                Freshness.LINEARIZABLE,
                Length.SHORT,
                store -> all(store, KeyRange.of(name)).stream().findFirst().orElse(null));
    }

    private CompletionStage<WebAnswer> renew(WebRequest request) {
        String id = request.parameter("id");
        Caller caller = request.caller();
        return find(caller, id).thenCompose(session -> {
            if (session == null) {
                throw unknown(id);
            }
            CompletionStage<Long> renewed = session.lease() == 0
                    ? CompletableFuture.completedFuture(1L)
                    : replica.renew(caller, session.lease());
            CompletionStage<Long> rest = session.restLease() == 0
                    ? CompletableFuture.completedFuture(1L)
                    : replica.renew(caller, session.restLease());
            return renewed.thenCombine(rest, Math::min).thenApply(seconds -> {
                if (seconds <= 0) {
                    throw unknown(id);
                }
                return ConsulAnswers.json(Views.array().add(session.json()));
            });
        });
    }

    private static WebException unknown(String id) {
        return new WebException(404, "Session id '" + id + "' not found");
    }

    private CompletionStage<WebAnswer> list(WebRequest request, Predicate<Session> wanted) {
        Wait wait = Wait.of(request.query());
        KeyRange range = KeyNames.range(KeyNames.SESSIONS);
        return waiting.revision(request.caller(), wait).thenCompose(present -> {
            CompletionStage<Waiting.End> ready = wait.index() == 0 || wait.index() > present
                    ? CompletableFuture.completedFuture(Waiting.End.CHANGED)
                    : waiting.until(request.caller(), wait, List.of(range), wait.index() + 1);
            return ready.thenCompose(end ->
                    replica.read(request.caller(), Need.reading(range), wait.freshness(), Length.LONG, store -> {
                        ArrayNode json = Views.array();
                        all(store, range).stream().filter(wanted).forEach(session -> json.add(session.json()));
                        long index = end == Waiting.End.NOTHING ? wait.index() : store.currentRevision();
                        return ConsulAnswers.at(index, ConsulAnswers.json(json));
                    }));
        });
    }

    // ------------------------------------------------------------------------------------------------ they go

    private CompletionStage<WebAnswer> destroy(WebRequest request) {
        Caller caller = request.caller();
        return find(caller, request.parameter("id"))
                .thenCompose(session -> session == null
                        ? ConsulAnswers.is(true).now()
                        : grant(caller, (session.lockDelayMillis() + 999) / 1000)
                                .thenCompose(rest -> release(caller, session, rest))
                                .thenCompose(any -> revoke(caller, session.lease()))
                                .thenCompose(any -> revoke(caller, session.restLease()))
                                .thenApply(any -> ConsulAnswers.is(true)));
    }

    /** Gives up all locks of a session, which rest for as long as {@code rest} lives. */
    private CompletionStage<Boolean> release(Caller caller, Session session, long rest) {
        return replica.read(
                        caller,
                        Need.USER,
                        Freshness.LINEARIZABLE,
                        Length.LONG,
                        store -> KeyTable.range(store, KeyNames.range(KeyNames.HELD))
                                .getKvsList())
                .thenCompose(held -> {
                    TxnRequest.Builder all =
                            TxnRequest.newBuilder().addSuccess(StoreOps.delete(KeyNames.SESSIONS + session.id()));
                    for (KeyValue one : held) {
                        if (one.getValue().toStringUtf8().equals(session.id())) {
                            String key = one.getKey().toStringUtf8().substring(KeyNames.HELD.length());
                            release(all, key, one, session, rest);
                        }
                    }
                    return replica.write(caller, KvCommand.Kind.TXN, all.build());
                })
                .thenApply(result -> !RefusedException.unlessDone(result).isError());
    }

    private void release(TxnRequest.Builder all, String key, KeyValue held, Session session, long rest) {
        all.addSuccess(StoreOps.delete(KeyNames.HELD + key));
        if (rest != 0) {
            all.addSuccess(StoreOps.put(KeyNames.RESTING + key, held.getValue(), rest));
        }
        if (session.deletes()) {
            all.addSuccess(StoreOps.delete(names.inStore(key))).addSuccess(StoreOps.delete(KeyNames.MARKS + key));
        }
    }

    private CompletionStage<Boolean> revoke(Caller caller, long lease) {
        return lease == 0
                ? CompletableFuture.completedFuture(true)
                : replica.write(
                                caller,
                                KvCommand.Kind.LEASE_REVOKE,
                                LeaseRevokeRequest.newBuilder().setID(lease).build())
                        .thenApply(result -> true); // It may have ended by itself.
    }
}
