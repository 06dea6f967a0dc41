package io.fairlead.client;

import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonWriter;
import io.fairlead.client.Addresses.Address;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A registered instance. It sends heartbeats, and registers again whenever the cluster does not know it.
 *
 * <p>To stop without failed requests, call {@link #drain}, then stop the server, and then call {@link #close}.
 */
public final class Registration implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FairleadClient.class);
    private static final List<String> STATUSES =
            List.of("UP", "STARTING", "DOWN", "OUT_OF_SERVICE", "DRAINING", "UNKNOWN");

    private static final String DIGEST = "x-fairlead-registration";

    private final Members members;
    private final Worker worker;
    private final Consumer<Registration> onClosed;
    private final Name service;
    private final String id;
    private final JsonObject fields;
    private final long intervalMillis;
    private final Duration drainTime;
    /** Guards the requests, so that they arrive in order, and the fields below. */
    private final Object lock = new Object();

    private final Backoff backoff = new Backoff();
    private volatile Future<?> next = CompletableFuture.completedFuture(null);
    private volatile String status;
    private volatile boolean isRegistered;
    private volatile @Nullable FairleadException failure;
    /** The status that the cluster has; empty if the next request must be a registration. */
    private String sentStatus = "";

    /** Identifies the values that were sent; empty if the member is too old to report it. */
    private String sentDigest = "";

    private @Nullable Long drainedAtNanos;
    private boolean isClosed;

    Registration(InstanceSpec spec, String host, Members members, Worker worker, Consumer<Registration> onClosed) {
        this.members = members;
        this.worker = worker;
        this.onClosed = onClosed;
        this.service = spec.service;
        this.id = spec.id.isEmpty() ? host + ":" + spec.port : spec.id;
        this.fields = spec.toJson(host);
        this.intervalMillis = spec.ttl.toSeconds() * 1000 / 3;
        this.drainTime = spec.drainTime;
        this.status = spec.status;
    }

    static String checkedStatus(String status) {
        String upperCase = status.strip().toUpperCase(Locale.ROOT);
        if (!STATUSES.contains(upperCase)) {
            throw new IllegalArgumentException("unknown status '" + status + "': must be one of " + STATUSES);
        }
        return upperCase;
    }

    /** {@return the instance ID} */
    public String id() {
        return id;
    }

    /** {@return the status that this instance reports} An operator can override it. */
    public String status() {
        return status;
    }

    /** {@return whether the cluster accepted the last registration or heartbeat} */
    public boolean isRegistered() {
        return isRegistered;
    }

    /** {@return why the last registration or heartbeat failed; empty if it did not} */
    public String problem() {
        FairleadException last = failure;
        return last == null ? "" : String.valueOf(last.getMessage());
    }

    /**
     * Reports another status, now or when the cluster is back.
     *
     * @param value {@code UP}, {@code STARTING}, {@code DOWN}, {@code OUT_OF_SERVICE}, {@code DRAINING} or {@code UNKNOWN}
     */
    public void setStatus(String value) {
        String checked = checkedStatus(value);
        next.cancel(true); // Do not wait for a heartbeat to time out.
        synchronized (lock) {
            boolean isChange = !checked.equals(status);
            status = checked;
            sync();
            if (isChange) {
                drainedAtNanos = checked.equals("DRAINING") && isRegistered ? System.nanoTime() : null;
            }
        }
    }

    /**
     * Tells callers to send no new requests, and waits for the {@linkplain InstanceSpec#drainTime drain time}. It does
     * not wait if the cluster is unavailable, because nobody would be told.
     */
    public void drain() {
        startDraining();
        Long since;
        synchronized (lock) {
            since = drainedAtNanos;
        }
        try {
            TimeUnit.NANOSECONDS.sleep(since == null ? 0 : drainTime.toNanos() - (System.nanoTime() - since));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    void startDraining() {
        if (!status.equals("DRAINING")) {
            // A status, unlike the override of POST .../drain, does not outlive a process that is killed now.
            setStatus("DRAINING");
        }
    }

    /** {@linkplain #drain Drains} the instance unless that is done, and deregisters it. In an outage, it expires instead. */
    @Override
    public void close() {
        Worker.withoutInterrupt(this::drainAndDeregister);
    }

    private void drainAndDeregister() {
        drain();
        next.cancel(true);
        synchronized (lock) {
            if (!isClosed) {
                isClosed = true;
                deregister();
                isRegistered = false;
            }
        }
        onClosed.accept(this);
    }

    private void deregister() {
        try {
            if (isRegistered) {
                boolean unused = members.call(request("deregister", "DELETE", "", ""), Registration::wasKnown);
                LOG.info("deregistered {}", this);
            }
        } catch (FairleadException e) {
            LOG.warn("cannot deregister {}, which will expire: {}", this, e.getMessage());
        }
    }

    /** The first registration. Only an outage is worth retrying. */
    void start() {
        synchronized (lock) {
            try {
                send();
                onSuccess();
            } catch (FairleadException e) {
                if (!members.isOutage(e)) {
                    throw e.withContext("cannot register " + this);
                }
                onFailure(e);
            }
        }
    }

    /** Registers again soon, because the cluster may have lost or outdated the record. Does not block. */
    void refresh() {
        var unused = worker.schedule(ThreadLocalRandom.current().nextLong(500), () -> {
            synchronized (lock) {
                sentStatus = "";
                sync();
            }
        });
    }

    private void sync() {
        synchronized (lock) {
            try {
                if (!isClosed) {
                    send();
                    onSuccess();
                }
            } catch (FairleadException e) {
                onFailure(e);
            }
        }
    }

    private void send() {
        if (sentStatus.equals(status) && members.call(request("heartbeat", "POST", "/heartbeat", ""), this::isIntact)) {
            return;
        }
        boolean isStatusChange = !sentStatus.isEmpty() && !sentStatus.equals(status);
        sentStatus = "";
        fields.put("status", status);
        sentDigest = members.call(request("register", "PUT", "", JsonWriter.string(fields)), (response, member) -> {
            String unused = Json.string(
                    Json.parse(response.expect(200, "application/json").text()), "effectiveStatus");
            return response.header(DIGEST);
        });
        sentStatus = status;
        LOG.info(isStatusChange ? "changed {} to the status {}" : "registered {} with the status {}", this, status);
    }

    /** A request that timed out, also one of an earlier process, can be applied after a newer one. */
    private boolean isIntact(Response response, Address member) throws IOException {
        String digest = response.header(DIGEST);
        return wasKnown(response, member) && (digest.isEmpty() || digest.equals(sentDigest));
    }

    private static boolean wasKnown(Response response, Address member) throws IOException {
        return response.status() != 404 && response.expect(204, "").status() == 204;
    }

    private Members.Request request(String operation, String method, String suffix, String body) {
        String path = "/registry/v1/services/" + Members.encode(service.name()) + "/instances/" + Members.encode(id);
        return Members.Request.json(operation, method, path + suffix + Members.scope(service), body);
    }

    private void onSuccess() {
        isRegistered = true;
        failure = null;
        backoff.reset();
        scheduleNext(intervalMillis - ThreadLocalRandom.current().nextLong(intervalMillis / 10));
    }

    private void onFailure(FairleadException cause) {
        FairleadException before = failure;
        if (!Thread.currentThread().isInterrupted()) {
            if (before == null || before.reason() != cause.reason()) {
                LOG.warn("cannot register {} or send its heartbeat; retrying: {}", this, cause.getMessage());
            }
            failure = cause;
            isRegistered = false;
        }
        scheduleNext(Math.min(intervalMillis, backoff.nextMillis()));
    }

    private void scheduleNext(long delayMillis) {
        next.cancel(false);
        if (!isClosed) {
            next = worker.schedule(delayMillis, this::sync);
        }
    }

    @Override
    public String toString() {
        return "the instance '" + id + "' of the service " + service;
    }
}
