package io.fairlead.server.service.configcenter;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.ByteString;
import io.fairlead.server.replica.ReclaimableSpace;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.ServerReads;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Deletes the oldest versions of the largest histories in a full namespace. A deleted document keeps its history, so a team
 * would otherwise have no way to get below its quota. The {@link RollbackVersions} stay in a protected namespace, and
 * wherever a review needs the space.
 *
 * <p><b>Threads:</b> any; one deletion runs at a time.
 */
final class NamespaceTrimmer implements ReclaimableSpace {
    private static final int MAX_REMEMBERED = 1000;
    /** Only direct writes make a history longer. It is then measured in parts, which bounds the memory. */
    private static final int MAX_VERSIONS = 10_000;

    private final Replica replica;
    private final HistoryTrimmer trimmer;
    private final boolean isForReviews;
    private final AtomicReference<CompletionStage<?>> lastDeletion = new AtomicReference<>(completedFuture(true));
    /** Clients repeat a refused write, which must not read the same histories each time. */
    private final Map<String, Measurement> measurements = new ConcurrentHashMap<>();

    /** What a measurement depends on. It includes the hour, because deleted documents give way after a time. */
    private record State(long configBytes, boolean keepsRollback, long hour) {}

    private record Measurement(State state, long oldBytes) {}

    /** The sizes of a history's newest version, which always stays, of those that may be deleted, and of the oldest. */
    private record History(ByteString prefix, long newestBytes, long oldBytes, long oldestBytes) {}

    NamespaceTrimmer(Replica replica, HistoryTrimmer trimmer, boolean isForReviews) {
        this.replica = replica;
        this.trimmer = trimmer;
        this.isForReviews = isForReviews;
    }

    @Override
    public CompletionStage<Long> bytes(String namespace) {
        return stateOf(namespace).thenCompose(state -> {
            Measurement known = measurements.get(namespace);
            return known != null && known.state.equals(state)
                    ? completedFuture(known.oldBytes)
                    : measure(namespace, state).thenApply(NamespaceTrimmer::oldBytes);
        });
    }

    private CompletionStage<State> stateOf(String namespace) {
        return ServerReads.localLong(
                replica,
                store -> new State(
                        store.namespaceUsage(namespace).configBytes(),
                        isForReviews || RollbackVersions.areAlwaysKept(store, namespace),
                        TimeUnit.MILLISECONDS.toHours(System.currentTimeMillis())));
    }

    private static long oldBytes(Collection<History> histories) {
        return histories.stream().mapToLong(History::oldBytes).sum();
    }

    private CompletionStage<Collection<History>> measure(String namespace, State state) {
        Histories histories = new Histories();
        return trimmer.versions(
                        ConfigKeys.namespacePrefix(namespace).concat(ByteString.copyFromUtf8("history/")),
                        state.keepsRollback)
                .forEach(histories::add)
                .thenApply(revision -> {
                    histories.endHistory();
                    if (measurements.size() >= MAX_REMEMBERED) {
                        measurements.clear();
                    }
                    measurements.put(namespace, new Measurement(state, oldBytes(histories.trimmable)));
                    return histories.trimmable;
                });
    }

    /** Sums up versions, which arrive history by history. Those that were not decoded are never kept for a rollback. */
    private static final class Histories {
        final List<History> trimmable = new ArrayList<>();
        private final List<HistoryTrimmer.Entry> versions = new ArrayList<>();
        private ByteString prefix = ByteString.EMPTY;
        private long keyBytes;

        void add(HistoryTrimmer.Entry version) {
            ByteString next = ConfigKeys.parseHistoryPrefix(version.key()).orElseThrow();
            if (!next.equals(prefix) || versions.size() == MAX_VERSIONS) {
                endHistory();
                prefix = next;
            }
            versions.add(version);
        }

        void endHistory() {
            List<HistoryTrimmer.Entry> others = RollbackVersions.without(versions, System.currentTimeMillis());
            versions.clear();
            if (others.size() > 1 && keyBytes < HistoryTrimmer.MAX_MEASURED_KEY_BYTES) {
                keyBytes += prefix.size() + 128L;
                trimmable.add(new History(
                        prefix,
                        others.get(0).bytes(),
                        others.stream()
                                .skip(1)
                                .mapToLong(HistoryTrimmer.Entry::bytes)
                                .sum(),
                        others.get(others.size() - 1).bytes()));
            }
        }
    }

    @Override
    public CompletionStage<?> delete(String namespace, long maxBytes) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        return lastDeletion
                .getAndSet(done)
                .thenCompose(any -> stateOf(namespace))
                .thenCompose(state -> free(namespace, state, state.configBytes - maxBytes))
                .whenComplete((any, failure) -> done.complete(true));
    }

    private CompletionStage<?> free(String namespace, State state, long missing) {
        Measurement known = measurements.get(namespace);
        if (missing <= 0 || (known != null && known.state.equals(state) && known.oldBytes < missing)) {
            return completedFuture(true);
        }
        return measure(namespace, state).thenCompose(histories -> {
            if (oldBytes(histories) >= missing) {
                measurements.remove(namespace); // The namespace may reach the same size again with other versions.
            }
            return trim(histories, missing, state.keepsRollback);
        });
    }

    /** Also frees a quarter of the remaining old versions, so that the next writes need no pass. */
    private CompletionStage<?> trim(Collection<History> histories, long missing, boolean keepsRollback) {
        CompletionStage<?> done = completedFuture(true);
        long spare = oldBytes(histories) - missing;
        if (spare < 0) {
            return done;
        }
        long share = HistoryTrimmer.largestShare(
                histories.stream().map(History::oldBytes).toList(), spare - spare / 4);
        long wanted = missing + spare / 4;
        for (History history : histories.stream()
                .sorted(Comparator.comparingLong(History::oldBytes).reversed())
                .toList()) {
            if (wanted > 0 && history.oldBytes > share) {
                // Versions go as a whole, so a history can free more than its part.
                wanted -= Math.max(history.oldBytes - share, history.oldestBytes);
                done = done.thenCompose(
                        any -> trimmer.trim(history.prefix, history.newestBytes + share, keepsRollback));
            }
        }
        return done;
    }
}
