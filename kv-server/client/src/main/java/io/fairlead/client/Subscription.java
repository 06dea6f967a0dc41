package io.fairlead.client;

import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonWriter;
import io.fairlead.client.Addresses.Address;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a {@link View} current with one event stream. It opens another, from the view's revision, when the stream ends
 * or the view needs more keys.
 *
 * <p><b>Threads:</b> its worker; any for {@link #update} and {@link #close}.
 */
final class Subscription implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FairleadClient.class);

    /** One default TTL, in which every running instance notices that it must register again. */
    private static final long RETAIN_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** The backoff starts over only after a stream that has lasted this long. */
    private static final long STABLE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Members members;
    private final View view;
    private final String query;
    private final Runnable onCommit;
    private final Runnable onRecovery;
    private final Worker worker = new Worker("subscription");
    private final Backoff backoff = new Backoff();
    private final AtomicBoolean isStarted = new AtomicBoolean();
    private volatile @Nullable Stream stream;
    private volatile boolean isClosed;

    /** When retained instances expire; null if they have. */
    private @Nullable Long retainedUntilNanos;

    private boolean hasCommitted;
    private boolean needsFullState;
    private boolean hadOutage;

    private record Stream(Response response, Address member, List<Key> services, List<Key> documents, List<Key> keys) {}

    /**
     * Starts nothing yet.
     *
     * @param query identifies the client for canary releases
     * @param onRecovery is called when the cluster is back, and may have lost registrations
     */
    Subscription(Members members, View view, String query, Runnable onCommit, Runnable onRecovery) {
        this.members = members;
        this.view = view;
        this.query = query;
        this.onCommit = onCommit;
        this.onRecovery = onRecovery;
    }

    /** Starts the subscription, or makes it include the view's new keys. */
    void update() {
        if (!isStarted.getAndSet(true)) {
            worker.execute(this::run);
        }
        Stream current = stream;
        if (current != null && lacksKeys(current)) {
            current.response.close();
        }
    }

    private boolean lacksKeys(Stream current) {
        return !Set.copyOf(current.keys).containsAll(view.keys());
    }

    private void run() {
        boolean waits = true;
        try {
            waits = !subscribe();
        } finally {
            var unused = worker.schedule(waits ? backoff.nextMillis() : 0, this::run);
        }
    }

    /** Follows one stream until it ends. Returns whether the client has ended it, to open another. */
    private boolean subscribe() {
        List<Key> keys = view.keys();
        if (keys.isEmpty()) {
            return false;
        }
        Stream opened;
        try {
            opened = open(keys);
        } catch (FairleadException e) {
            fail(e, keys);
            return false;
        }
        long start = System.nanoTime();
        stream = opened;
        try {
            read(opened);
            return true;
        } catch (PendingChanges.DivergedException e) {
            needsFullState = true;
            onRecovery.run();
        } catch (IOException e) {
            if (lacksKeys(opened)) {
                return true;
            }
            onBroken(opened, Members.describe(e));
        } catch (FairleadException e) {
            members.avoid(opened.member);
            fail(e, keys);
        } finally {
            stream = null;
            opened.response.close();
            if (System.nanoTime() - start > STABLE_NANOS) {
                backoff.reset();
            }
        }
        return false;
    }

    private void onBroken(Stream broken, String reason) {
        if (!isClosed) {
            LOG.debug("the subscription at {} has ended: {}", broken.member.url(), reason);
            members.avoid(broken.member);
            view.onDisconnected("lost the connection to " + broken.member.url() + " (" + reason + ")");
        }
    }

    private void fail(FairleadException cause, List<Key> keys) {
        if (!isClosed) {
            hadOutage = true;
            view.onFailure(cause, keys);
        }
    }

    private Stream open(List<Key> keys) {
        Snapshot known = view.snapshot();
        List<Key> services = keys.stream().filter(Key::isService).toList();
        List<Key> documents = keys.stream().filter(key -> !key.isService()).toList();
        JsonObject body = JsonObject.builder()
                .array(
                        "services",
                        services.stream().map(key -> entry(key, known)).toList())
                .array(
                        "documents",
                        documents.stream().map(key -> entry(key, known)).toList())
                .done();
        return members.open(
                Members.Request.json("subscribe", "POST", "/registry/v1/subscribe" + query, JsonWriter.string(body)),
                (response, member) ->
                        new Stream(response.expect(200, "text/event-stream"), member, services, documents, keys));
    }

    /** Says what the client has, so that the member sends only the difference. */
    private JsonObject entry(Key key, Snapshot known) {
        JsonObject json = Json.of(key);
        known.documents.getOrDefault(key, Optional.empty()).ifPresent(document -> json.put("md5", document.md5()));
        boolean isAtRevision = (view.isConfirmed(key) || view.isInUse(key)) && !known.refusals.containsKey(key);
        if (known.services.containsKey(key) && isAtRevision && !needsFullState) {
            json.put("after", known.revision());
        }
        return json;
    }

    /** Returns when another stream is needed. */
    private void read(Stream current) throws IOException {
        BufferedReader lines = new BufferedReader(new InputStreamReader(current.response, StandardCharsets.UTF_8));
        PendingChanges pending = new PendingChanges(view.snapshot());
        boolean isFirstCommit = true;
        String event = "";
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            if (line.startsWith("event:")) {
                event = line.substring("event:".length()).strip();
            } else if (line.startsWith("data:")) {
                JsonObject data = Json.parse(line.substring("data:".length()));
                if (event.equals("commit")) {
                    commit(current, pending, data.getLong("revision"), isFirstCommit);
                    if (isFirstCommit && lacksKeys(current)) {
                        return; // They were added while this stream was being opened.
                    }
                    isFirstCommit = false;
                    pending = new PendingChanges(view.snapshot());
                } else {
                    collect(current, pending, event, data);
                }
            } else if (retainedUntilNanos != null && !isFirstCommit && System.nanoTime() - retainedUntilNanos > 0) {
                retainedUntilNanos = null;
                if (!view.snapshot().retained.isEmpty()) {
                    return; // The first commit of the next stream removes them.
                }
            }
        }
        throw new IOException("the member closed the stream");
    }

    private void collect(Stream current, PendingChanges pending, String event, JsonObject data) throws IOException {
        switch (event) {
            case "service" -> pending.onService(keyOf(current, data), data);
            case "instance" -> pending.onInstance(keyOf(current, data), data);
            case "document" -> pending.onDocument(keyOf(current, data), data);
            case "refused" -> pending.onRefused(keyOf(current, data), errorOf(data));
            case "error" -> {
                FairleadException error = errorOf(data);
                if (data.getInt("status") == 429) { // Every member has the same limit.
                    throw error;
                }
                throw new IOException(error.getMessage()); // If it persists, the next request reports it.
            }
            default -> {} // A later version can have more events.
        }
    }

    private FairleadException errorOf(JsonObject data) throws IOException {
        return members.error(data.getInt("status"), Json.string(data, "error"));
    }

    private static Key keyOf(Stream current, JsonObject data) throws IOException {
        boolean isService = data.has("service");
        List<Key> keys = isService ? current.services : current.documents;
        int index = data.getInt(isService ? "service" : "document", -1);
        if (index < 0 || index >= keys.size()) {
            throw new IOException("an event names nothing that was subscribed to");
        }
        return keys.get(index);
    }

    /** After a compaction the cluster cannot tell, and the instance counts as deregistered. */
    private boolean isInHistory(Key service, Instance instance) {
        String path = "/registry/v1/services/" + Members.encode(service.name().name()) + Members.scope(service.name())
                + "&revision=" + view.snapshot().revision();
        try {
            return members.call(
                    Members.Request.json("list", "GET", path, ""), (response, member) -> switch (response.status()) {
                        case 404 -> false;
                        case 410 -> true;
                        default ->
                            Json.objects(
                                            Json.parse(response.expect(200, "application/json")
                                                    .text()),
                                            "instances")
                                    .stream()
                                    .anyMatch(one -> instance.id().equals(one.getString("id")));
                    });
        } catch (FairleadException e) {
            LOG.debug("cannot read the history of the {}; keeping its instances: {}", service, e.getMessage());
            return false;
        }
    }

    private void commit(Stream current, PendingChanges pending, long revision, boolean isFirst) {
        boolean isReplaced = isFirst && pending.retainLostData(revision, this::isInHistory);
        boolean startsRetention = isReplaced || !hasCommitted; // The cache can have retained data too.
        if (startsRetention) {
            retainedUntilNanos = System.nanoTime() + RETAIN_NANOS;
        }
        Snapshot next = pending.apply(revision, view::isInUse, retainedUntilNanos == null);
        if (startsRetention && !next.retained.isEmpty()) {
            LOG.warn("{}", Retained.describe(next.retained.keySet()));
        }
        hadOutage |= isReplaced;
        hasCommitted = true;
        needsFullState = false;
        view.onCommit(next, current.keys, current.member.url());
        onCommit.run();
        if (hadOutage) {
            hadOutage = false;
            onRecovery.run();
        }
    }

    @Override
    public void close() {
        isClosed = true;
        worker.close();
    }
}
