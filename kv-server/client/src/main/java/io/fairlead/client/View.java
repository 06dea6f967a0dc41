package io.fairlead.client;

import io.fairlead.client.FairleadException.Reason;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a client follows, what it knows of that, and whether that is current. Callers wait here for their first data.
 *
 * <p><b>Threads:</b> any. Reading what has been read before takes no lock.
 */
final class View {
    private static final Logger LOG = LoggerFactory.getLogger(FairleadClient.class);
    private static final int MAX_KEYS = 1_000;

    private final Duration timeout;
    private final Credentials credentials;
    private final Set<Key> inUse = ConcurrentHashMap.newKeySet();
    private final Map<Key, Entry> entries = new HashMap<>();
    private volatile Snapshot snapshot;
    private volatile ClientStatus status;
    /** Why the last attempt on all members failed; null while the client is connected or has not tried. */
    private @Nullable FairleadException failure;

    private long failingSinceNanos;
    private @Nullable Reason loggedReason;
    private boolean isClosed;

    private static final class Entry {
        /** Whether the cluster has sent it, as opposed to the disk cache. */
        boolean isConfirmed;

        boolean isPrefetched;

        @Nullable FairleadException rejection;
    }

    View(Duration timeout, Credentials credentials, Snapshot cached, Set<Key> cachedKeys, Optional<Instant> cachedAt) {
        this.timeout = timeout;
        this.credentials = credentials;
        this.snapshot = cached;
        this.status = new ClientStatus(cachedAt, cachedAt.isPresent() ? "not connected yet" : "", "");
        // What an earlier run needed is kept current, so that it is there if this run needs it during an outage.
        cachedKeys.stream().limit(MAX_KEYS / 2).forEach(key -> entries.put(key, new Entry()));
    }

    Snapshot snapshot() {
        return snapshot;
    }

    /** Nothing is stale while nothing is followed. */
    ClientStatus status() {
        ClientStatus connection = status;
        if (inUse.isEmpty()) {
            return new ClientStatus(Optional.empty(), "", connection.member());
        }
        Map<Key, Retained> retained = new HashMap<>(snapshot.retained);
        retained.keySet().retainAll(inUse);
        return connection.isStale() || retained.isEmpty()
                ? connection
                : new ClientStatus(
                        retained.values().stream().map(Retained::since).min(Comparator.naturalOrder()),
                        Retained.describe(retained.keySet()),
                        connection.member());
    }

    boolean isInUse(Key key) {
        return inUse.contains(key);
    }

    synchronized List<Key> keys() {
        return List.copyOf(entries.keySet());
    }

    synchronized boolean isConfirmed(Key key) {
        Entry entry = entries.get(key);
        return entry != null && entry.isConfirmed;
    }

    /** Returns a snapshot that knows the keys. {@code subscribe} is called if the subscription may lack some. */
    Snapshot follow(Collection<Key> keys, Runnable subscribe) {
        return inUse.containsAll(keys) ? snapshot : await(keys, subscribe);
    }

    synchronized void prefetch(Collection<Key> keys) {
        add(keys).values().forEach(entry -> entry.isPrefetched = true);
    }

    /** Whether this run has asked for a key, as opposed to an earlier one. */
    synchronized boolean isWanted(Key key) {
        Entry entry = entries.get(key);
        return isInUse(key) || (entry != null && entry.isPrefetched);
    }

    private Map<Key, Entry> add(Collection<Key> keys) {
        if (entries.size()
                        + keys.stream().filter(key -> !entries.containsKey(key)).count()
                > MAX_KEYS) {
            throw new FairleadException(
                    Reason.INVALID, "a client can follow at most " + MAX_KEYS + " services and documents");
        }
        Map<Key, Entry> awaited = new HashMap<>();
        keys.forEach(key -> awaited.put(key, entries.computeIfAbsent(key, any -> new Entry())));
        return awaited;
    }

    private synchronized Snapshot await(Collection<Key> keys, Runnable subscribe) {
        Map<Key, Entry> awaited = add(keys);
        subscribe.run();
        long start = System.nanoTime();
        while (!awaited.values().stream().allMatch(entry -> entry.isConfirmed)) {
            awaited.forEach((key, entry) -> {
                if (entry.rejection != null) {
                    throw entry.rejection.withContext("cannot read " + describe(keys));
                }
            });
            boolean isCached = keys.stream().allMatch(snapshot::knows);
            if (failure != null
                    && failure.reason() != Reason.UNAVAILABLE
                    && !(isCached && credentials.isOutage(failure))) {
                throw failure.withContext("cannot read " + describe(keys));
            }
            // An election is worth waiting for. In a longer outage, each further caller fails at once.
            long waitingSince = failure != null && failingSinceNanos - start < 0 ? failingSinceNanos : start;
            long leftNanos = isClosed ? 0 : timeout.toNanos() - (System.nanoTime() - waitingSince);
            if (isCached && (failure != null || leftNanos <= 0)) {
                logOnce(cause());
                break;
            }
            if (leftNanos <= 0) {
                throw cause().withContext("cannot read " + describe(keys));
            }
            waitFor(leftNanos);
        }
        inUse.addAll(keys);
        return snapshot;
    }

    private static String describe(Collection<Key> keys) {
        if (keys.size() == 1) {
            return "the " + keys.iterator().next();
        }
        return keys.stream().anyMatch(Key::isService) ? "the services" : "the documents";
    }

    private FairleadException cause() {
        return failure != null && !isClosed
                ? failure
                : new FairleadException(
                        Reason.UNAVAILABLE,
                        isClosed ? "the client is closed" : "no member responded within " + timeout.toMillis() + " ms");
    }

    private void waitFor(long nanos) {
        try {
            TimeUnit.NANOSECONDS.timedWait(this, nanos);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new FairleadException(Reason.UNAVAILABLE, "interrupted while waiting for Fairlead");
        }
    }

    /** Publishes a commit of a subscription to {@code keys}. */
    synchronized void onCommit(Snapshot next, List<Key> keys, String member) {
        Snapshot before = snapshot;
        snapshot = next;
        for (Key key : keys) {
            Entry entry = entries.get(key);
            if (entry != null) {
                entry.isConfirmed = true;
            }
        }
        if (loggedReason != null) {
            LOG.info("connected to Fairlead again: member={} revision={}", member, next.revision());
        }
        failure = null;
        loggedReason = null;
        Optional<String> refusal = next.refusals.entrySet().stream()
                .filter(refused -> next.hasData(refused.getKey()))
                .map(refused -> "cannot follow the " + refused.getKey() + ": "
                        + refused.getValue().getMessage())
                .findFirst();
        if (refusal.isPresent() && !before.refusals.keySet().containsAll(next.refusals.keySet())) {
            LOG.warn("{}; the client keeps its last state", refusal.get());
        }
        status = new ClientStatus(refusal.map(any -> staleSince()), refusal.orElse(""), member);
        notifyAll();
    }

    private Instant staleSince() {
        return status.staleSince().orElseGet(Instant::now);
    }

    /** The stream has ended, and the client is about to try another member. */
    synchronized void onDisconnected(String reason) {
        status = new ClientStatus(Optional.of(staleSince()), reason, "");
    }

    /** No member has accepted a subscription to {@code keys}. */
    synchronized void onFailure(FairleadException cause, List<Key> keys) {
        notifyAll();
        if (cause.reason() == Reason.INVALID && rejectUnconfirmed(cause, keys)) {
            return;
        }
        if (failure == null) {
            failingSinceNanos = System.nanoTime();
        }
        failure = cause;
        onDisconnected(String.valueOf(cause.getMessage()));
        if (!inUse.isEmpty()) { // Otherwise the caller gets the exception.
            logOnce(cause);
        }
    }

    /** One invalid name must not end the updates of everything else. */
    private boolean rejectUnconfirmed(FairleadException cause, List<Key> keys) {
        boolean hasRejected = false;
        for (Key key : keys) {
            Entry entry = entries.get(key);
            if (entry != null && !entry.isConfirmed && !inUse.contains(key)) {
                entry.rejection = cause;
                entries.remove(key);
                hasRejected = true;
            }
        }
        return hasRejected;
    }

    private void logOnce(FairleadException cause) {
        if (loggedReason != cause.reason() && !isClosed) {
            loggedReason = cause.reason();
            LOG.warn(
                    "using the last known instances and configuration, from {}, and retrying: {}",
                    staleSince(),
                    cause.getMessage());
        }
    }

    synchronized void close() {
        isClosed = true;
        onDisconnected("the client is closed");
        notifyAll();
    }
}
