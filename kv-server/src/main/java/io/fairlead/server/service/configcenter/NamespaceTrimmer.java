package io.fairlead.server.service.configcenter;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.ByteString;
import io.fairlead.server.replica.OldVersions;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.ServerReads;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Deletes the oldest versions of the largest histories in a full namespace. A deleted document keeps its history, so a team
 * would otherwise have no way to get below its quota.
 *
 * <p><b>Threads:</b> any; one deletion runs at a time.
 */
final class NamespaceTrimmer implements OldVersions {
    private static final int MAX_REMEMBERED = 1000;

    private final Replica replica;
    private final HistoryTrimmer trimmer;
    private final AtomicReference<CompletionStage<?>> lastDeletion = new AtomicReference<>(completedFuture(true));
    /** Clients repeat a refused write, which must not read the same histories each time. */
    private final Map<String, Measurement> measurements = new ConcurrentHashMap<>();

    private record Measurement(long configBytes, long oldBytes) {}

    /** The sizes of a history's newest version, which always stays, of all others, and of the oldest. */
    private record History(ByteString prefix, long newestBytes, long oldBytes, long oldestBytes) {}

    NamespaceTrimmer(Replica replica, HistoryTrimmer trimmer) {
        this.replica = replica;
        this.trimmer = trimmer;
    }

    @Override
    public CompletionStage<Long> bytes(String namespace) {
        return measure(namespace).thenApply(NamespaceTrimmer::oldBytes);
    }

    private static long oldBytes(Collection<History> histories) {
        return histories.stream().mapToLong(History::oldBytes).sum();
    }

    private CompletionStage<Collection<History>> measure(String namespace) {
        Deque<History> histories = new ArrayDeque<>();
        AtomicLong keyBytes = new AtomicLong();
        return trimmer.versions(ConfigKeys.namespacePrefix(namespace).concat(ByteString.copyFromUtf8("history/")))
                .forEach(version -> {
                    ByteString prefix =
                            ConfigKeys.parseHistoryPrefix(version.key()).orElseThrow();
                    History last = histories.pollLast();
                    long old = 0;
                    if (last != null && last.prefix.equals(prefix)) {
                        old = last.oldBytes + last.newestBytes;
                    } else if (last != null
                            && last.oldBytes > 0
                            && keyBytes.addAndGet(last.prefix.size() + 128L) < HistoryTrimmer.MAX_MEASURED_KEY_BYTES) {
                        histories.add(last);
                    }
                    histories.add(new History(
                            prefix,
                            version.bytes(),
                            old,
                            last == null || old == 0 ? version.bytes() : last.oldestBytes));
                })
                .thenApply(revision -> histories);
    }

    @Override
    public CompletionStage<?> delete(String namespace, long maxBytes) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        return lastDeletion
                .getAndSet(done)
                .thenCompose(any -> ServerReads.localLong(
                        replica, store -> store.namespaceUsage(namespace).configBytes()))
                .thenCompose(used -> free(namespace, used, used - maxBytes))
                .whenComplete((any, failure) -> done.complete(true));
    }

    private CompletionStage<?> free(String namespace, long used, long missing) {
        Measurement known = measurements.get(namespace);
        if (missing <= 0 || (known != null && known.configBytes == used && known.oldBytes < missing)) {
            return completedFuture(true);
        }
        return measure(namespace).thenCompose(histories -> {
            if (measurements.size() >= MAX_REMEMBERED) {
                measurements.clear();
            }
            measurements.put(namespace, new Measurement(used, oldBytes(histories)));
            return trim(histories, missing);
        });
    }

    /** Also frees a quarter of the remaining old versions, so that the next writes need no pass. */
    private CompletionStage<?> trim(Collection<History> histories, long missing) {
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
                done = done.thenCompose(any -> trimmer.trim(history.prefix, history.newestBytes + share));
            }
        }
        return done;
    }
}
