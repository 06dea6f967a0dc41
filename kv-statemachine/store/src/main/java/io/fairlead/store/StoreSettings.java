package io.fairlead.store;

import io.fairlead.kv.KvOptions;
import io.fairlead.raft.RaftConfig;
import io.fairlead.raft.netty.Tls;
import io.fairlead.raft.spi.Transport;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The validated settings of a {@link FairleadStore.Builder}.
 *
 * @param address empty if the member opens no port
 * @param peers the other members, sorted
 * @param joinsOnly whether the member must not create a store
 * @param network decorates the transport; for tests
 */
record StoreSettings(
        Path directory,
        String address,
        String listenAddress,
        List<String> peers,
        boolean joinsOnly,
        boolean allowsJoining,
        String clusterName,
        @Nullable Tls tls,
        Duration requestTimeout,
        Duration electionTimeout,

        Duration historyRetention,
        long maxBytes,
        @Nullable Path backup,
        UnaryOperator<Transport> network) {
    static final long GROUP = 1;
    static final int MAX_REQUEST_BYTES = 4 << 20;

    private static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();

    /** The memory for the operations in progress. */
    static final long MAX_PENDING_BYTES = Math.max(2L * MAX_REQUEST_BYTES, Math.min(64L << 20, HEAP_BYTES / 8));

    /** The heap belongs to the application, so the caches stay small however large it is. */
    private static final long CACHE_BYTES = Math.min(4L << 20, HEAP_BYTES / 16);

    /** Returns the ID that the transport checks. Stores with the same name are kept apart by their random member IDs. */
    long clusterId() {
        CRC32C hash = new CRC32C();
        hash.update(clusterName.getBytes(StandardCharsets.UTF_8));
        return hash.getValue() + 1;
    }

    /** The log takes up to about twice {@code logBytes}. */
    RaftConfig raftConfig(long logBytes) {
        return RaftConfig.builder()
                .electionTimeout(electionTimeout)
                .heartbeatInterval(electionTimeout.dividedBy(5))
                .requestTimeout(Collections.max(List.of(requestTimeout, electionTimeout.multipliedBy(4))))
                // Requests wait for a leader in PendingRequests, where they are known to have no effect.
                .leaderWaitTimeout(electionTimeout)
                .maxEntryBytes(2 * MAX_REQUEST_BYTES)
                // PendingRequests admits less than this, which leaves room for the member's own commands.
                .maxPendingProposals(1 << 18)
                .maxPendingBytes(2 * MAX_PENDING_BYTES)
                .maxUncommittedBytes(2 * MAX_PENDING_BYTES)
                .maxInflightBytes(CACHE_BYTES)
                .logCacheBytes(CACHE_BYTES)
                .snapshotEveryBytes(logBytes)
                .retainedBytes(logBytes / 2)
                .segmentBytes((int) Math.max(1 << 20, logBytes / 8))
                .allowsJoining(allowsJoining)
                .build();
    }

    static KvOptions kvOptions() {
        KvOptions defaults = KvOptions.defaults();
        return new KvOptions(
                32L << 20, 8L << 20, CACHE_BYTES, defaults.compactionBatch(), defaults.compactionPauseMillis());
    }
}
