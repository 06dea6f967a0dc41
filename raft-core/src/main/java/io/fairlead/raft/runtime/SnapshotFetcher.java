package io.fairlead.raft.runtime;

import io.fairlead.raft.message.FetchSnapshotChunk;
import io.fairlead.raft.message.InstallSnapshotReply;
import io.fairlead.raft.message.InstallSnapshotReply.Status;
import io.fairlead.raft.message.SnapshotChunk;
import io.fairlead.raft.message.SnapshotMeta;
import io.fairlead.raft.spi.SnapshotStore;
import io.fairlead.raft.spi.Transport;
import io.fairlead.raft.spi.Worker;
import java.io.IOException;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Downloads a snapshot from a peer. It requests a few chunks at a time, and more when those are written. Received data
 * stays on disk, so a transfer resumes where it ended, even after a restart. There is no limit on the total duration,
 * only on the time without a response. After a timeout, smaller chunks are requested.
 *
 * <p>The receiver starts with two small chunks in flight, and increases that to 2 MiB while they arrive in time.
 *
 * <p>A download continues from its sender after a leader change. The receiver accepts another offer only when the
 * download has failed, or has paused for an election timeout plus half of the time that it had run.
 *
 * <p><b>Threads:</b> the background worker owns all state; calls from other threads are queued for it.
 *
 * <p><b>Memory:</b> up to {@value #OUTSTANDING_CHUNKS} chunks in flight, and at most {@value #MAX_QUEUED} received chunks in
 * the worker's queue.
 */
final class SnapshotFetcher {
    private static final Logger log = LoggerFactory.getLogger(SnapshotFetcher.class);

    static final int OUTSTANDING_CHUNKS = 8;
    private static final int MAX_CHUNK_BYTES = SnapshotSender.MAX_CHUNK_BYTES;
    private static final int MIN_WINDOW_BYTES = 8 << 10;
    private static final int MAX_WINDOW_BYTES = OUTSTANDING_CHUNKS * MAX_CHUNK_BYTES;
    private static final int MAX_CHUNKS_BEFORE_GROWTH = 1024;
    private static final int MAX_QUEUED = 16;
    private static final int MAX_RETRIES = 4;

    private final long groupId;
    private final CallbackFailures failures;
    private final long memberId;
    private final SnapshotStore snapshots;
    private final Transport transport;
    private final Worker background;
    private final Throttle throttle;
    private final long progressIntervalNanos;
    private final long chunkTimeoutNanos;
    private final Listener listener;
    private final AtomicInteger queued = new AtomicInteger();
    private @Nullable Fetch current;
    private boolean closed;

    /** Receives the outcome of a snapshot download. <b>Threads:</b> called on the background worker. */
    interface Listener {
        /** Reports that another chunk is stored. */
        default void onSnapshotFetchProgress(SnapshotMeta snapshot) {}

        /** Reports that the snapshot is completely downloaded, verified and durable. */
        void onSnapshotFetched(SnapshotMeta snapshot);

        /** Reports that the snapshot download was aborted. */
        void onSnapshotFetchFailed(SnapshotMeta snapshot);
    }

    SnapshotFetcher(
            long groupId,
            CallbackFailures failures,
            long memberId,
            SnapshotStore snapshots,
            Transport transport,
            Worker background,
            Throttle throttle,
            long electionTimeoutNanos,
            Listener listener) {
        this.groupId = groupId;
        this.failures = failures;
        this.memberId = memberId;
        this.snapshots = snapshots;
        this.transport = transport;
        this.background = background;
        this.throttle = throttle;
        this.progressIntervalNanos = Math.max(1, electionTimeoutNanos / 2);
        this.chunkTimeoutNanos = 4 * electionTimeoutNanos;
        this.listener = listener;
    }

    /**
     * Starts to download {@code snapshot} from member {@code from}, and cancels any other download.
     *
     * @param term the sender's term
     * @param beforeStoring runs before any data is stored
     */
    void start(long from, SnapshotMeta snapshot, long term, Runnable beforeStoring) {
        background.execute(() -> {
            beforeStoring.run();
            beginFetch(new Fetch(from, snapshot, term));
        });
    }

    /** Queues a received snapshot chunk, or drops it if the queue is full. May be called from any thread. */
    void onChunk(SnapshotChunk chunk) {
        if (queued.incrementAndGet() > MAX_QUEUED) {
            queued.decrementAndGet();
            return;
        }
        background.execute(() -> {
            queued.decrementAndGet();
            handleChunk(chunk);
        });
    }

    /** Ends the download of a snapshot that is installed or no longer needed, and stops its progress reports. */
    void finishFetch(long snapshotId) {
        background.execute(() -> {
            Fetch fetch = current;
            if (fetch != null && fetch.snapshot.id() == snapshotId) {
                closeFetch(fetch);
            }
        });
    }

    /** Deletes partial downloads. */
    void deleteLeftovers(Runnable onFailure) {
        background.execute(() -> {
            try {
                snapshots.deleteObsolete(null);
            } catch (IOException e) {
                failures.count(e);
                log.warn("could not delete an abandoned snapshot download: group={}", groupId, e);
                onFailure.run();
            }
        });
    }

    /** Cancels the current download and prevents new ones. Must run on the background worker. */
    void close() {
        closed = true;
        if (current != null) {
            closeFetch(current);
        }
    }

    /** The state of one attempt to download a snapshot. */
    private static final class Fetch {
        final long from;
        final SnapshotMeta snapshot;
        final long term;
        final TreeMap<Long, SnapshotChunk> bufferedChunks = new TreeMap<>();
        SnapshotStore.@Nullable Incoming incoming;
        long received;
        long requested;
        /** The number of retries so far. Throttled chunk requests from before the latest retry are not sent. */
        int round;

        int consecutiveRetries;
        /** How many bytes may be requested and not yet received. */
        int windowBytes = MIN_WINDOW_BYTES;
        /** The window doubles after this many consecutive chunks arrive in time. Each timeout doubles this number. */
        int growsAfterChunks = 2;

        int timelyChunks;
        Worker.@Nullable Timer timeoutTimer;
        Worker.@Nullable Timer progressTimer;

        Fetch(long from, SnapshotMeta snapshot, long term) {
            this.from = from;
            this.snapshot = snapshot;
            this.term = term;
        }

        /** A window has two chunks until they have reached their maximum size. */
        int chunkBytes() {
            return Math.min(MAX_CHUNK_BYTES, windowBytes / 2);
        }

        /**
         * Returns whether an out-of-order chunk fits into the buffer. The limit is in bytes, because chunk sizes vary.
         */
        boolean canBuffer(SnapshotChunk chunk) {
            long bytes = chunk.data().remaining();
            for (SnapshotChunk each : bufferedChunks.values()) {
                bytes += each.data().remaining();
            }
            return bytes <= (OUTSTANDING_CHUNKS - 1L) * MAX_CHUNK_BYTES;
        }
    }

    private void beginFetch(Fetch fetch) {
        assert background.isCurrent();
        if (closed) {
            return;
        }
        if (current != null) {
            closeFetch(current);
        }
        current = fetch;
        try {
            SnapshotStore.Incoming incoming = snapshots.receive(fetch.snapshot);
            fetch.incoming = incoming;
            fetch.received = incoming.receivedBytes();
            fetch.requested = fetch.received;
            log.info(
                    "fetching a snapshot: group={} member={} snapshot={} index={} bytes={} from={} resumedAt={}",
                    groupId,
                    memberId,
                    Long.toHexString(fetch.snapshot.id()),
                    fetch.snapshot.lastIncluded().index(),
                    fetch.snapshot.sizeBytes(),
                    fetch.from,
                    fetch.received);
            reportProgressToLeader(fetch);
            continueFetch(fetch, incoming);
        } catch (IOException e) {
            abortFetch(fetch, "it could not be stored", e);
        }
    }

    private void handleChunk(SnapshotChunk chunk) {
        assert background.isCurrent();
        Fetch fetch = current;
        if (fetch == null || fetch.incoming == null || chunk.snapshotId() != fetch.snapshot.id()) {
            return;
        }
        if (chunk.offset() < 0) {
            abortFetch(fetch, "the sender no longer has it", null);
            return;
        }
        CRC32C crc = new CRC32C();
        crc.update(chunk.data().duplicate());
        if ((int) crc.getValue() != chunk.crc32c()) {
            log.warn(
                    "received a corrupt snapshot chunk: group={} member={} offset={}",
                    groupId,
                    memberId,
                    chunk.offset());
            retryMissingChunks(fetch, fetch.incoming);
            return;
        }
        fetch.consecutiveRetries = 0;
        if (!chunk.data().hasRemaining()) {
            abortFetch(fetch, "the sender's copy ends at " + chunk.offset(), null);
            return;
        }
        if (chunk.offset() == fetch.received || (chunk.offset() > fetch.received && fetch.canBuffer(chunk))) {
            fetch.bufferedChunks.put(chunk.offset(), chunk);
        }
        try {
            writeBufferedChunks(fetch, fetch.incoming);
            continueFetch(fetch, fetch.incoming);
        } catch (IOException e) {
            abortFetch(fetch, "it could not be stored", e);
        }
    }

    private void writeBufferedChunks(Fetch fetch, SnapshotStore.Incoming incoming) throws IOException {
        SnapshotChunk next;
        while ((next = fetch.bufferedChunks.remove(fetch.received)) != null) {
            int length = next.data().remaining();
            if (length > fetch.snapshot.sizeBytes() - fetch.received) {
                throw new IOException("the sender sent more than " + fetch.snapshot.sizeBytes() + " bytes");
            }
            incoming.write(next.data().duplicate());
            fetch.received += length;
            listener.onSnapshotFetchProgress(fetch.snapshot);
            fetch.timelyChunks++;
            if (fetch.timelyChunks >= fetch.growsAfterChunks) {
                fetch.timelyChunks = 0;
                fetch.windowBytes = Math.min(MAX_WINDOW_BYTES, fetch.windowBytes * 2);
            }
        }
        fetch.bufferedChunks.headMap(fetch.received).clear();
    }

    private void continueFetch(Fetch fetch, SnapshotStore.Incoming incoming) throws IOException {
        cancelTimer(fetch.timeoutTimer);
        long size = fetch.snapshot.sizeBytes();
        if (fetch.received == size) {
            fetch.incoming = null;
            // Verify and sync the snapshot before reporting it. Installation discards the log (§7, figure 13), so a
            // crash would otherwise leave the member with neither its entries nor a usable snapshot.
            try (incoming) {
                incoming.publish();
            }
            log.info(
                    "fetched a snapshot: group={} member={} snapshot={}",
                    groupId,
                    memberId,
                    Long.toHexString(fetch.snapshot.id()));
            listener.onSnapshotFetched(fetch.snapshot);
            return;
        }
        while (fetch.requested < size && fetch.requested - fetch.received + fetch.chunkBytes() <= fetch.windowBytes) {
            int bytes = (int) Math.min(fetch.chunkBytes(), size - fetch.requested);
            requestChunk(
                    fetch, new FetchSnapshotChunk(memberId, fetch.from, fetch.snapshot.id(), fetch.requested, bytes));
            fetch.requested += bytes;
        }
        // Double the timeout with each retry, because the requested chunks may only be slow, not lost.
        fetch.timeoutTimer = background.schedule(
                throttle.backlogNanos() + (chunkTimeoutNanos << fetch.consecutiveRetries),
                () -> onChunkTimeout(fetch, incoming));
    }

    private void requestChunk(Fetch fetch, FetchSnapshotChunk request) {
        long delayNanos = throttle.reserveBytes(request.maxBytes());
        if (delayNanos == 0) {
            transport.send(groupId, request);
            return;
        }
        int round = fetch.round;
        background.schedule(delayNanos, () -> {
            if (fetch == current && fetch.incoming != null && fetch.round == round) {
                transport.send(groupId, request);
            }
        });
    }

    private void onChunkTimeout(Fetch fetch, SnapshotStore.Incoming incoming) {
        if (fetch != current || fetch.incoming != incoming) {
            return;
        }
        fetch.windowBytes = Math.max(MIN_WINDOW_BYTES, fetch.chunkBytes());
        fetch.growsAfterChunks = Math.min(MAX_CHUNKS_BEFORE_GROWTH, fetch.growsAfterChunks * 2);
        retryMissingChunks(fetch, incoming);
    }

    /** Requests the missing chunks again, or aborts the download after too many consecutive retries. */
    private void retryMissingChunks(Fetch fetch, SnapshotStore.Incoming incoming) {
        fetch.consecutiveRetries++;
        if (fetch.consecutiveRetries > MAX_RETRIES) {
            abortFetch(fetch, "no intact chunks are arriving from member " + fetch.from, null);
            return;
        }
        fetch.round++;
        fetch.timelyChunks = 0;
        fetch.requested = fetch.received;
        fetch.bufferedChunks.clear();
        try {
            continueFetch(fetch, incoming);
        } catch (IOException e) {
            abortFetch(fetch, "it could not be stored", e);
        }
    }

    private void reportProgressToLeader(Fetch fetch) {
        if (fetch == current) {
            transport.send(
                    groupId,
                    new InstallSnapshotReply(
                            memberId, fetch.from, fetch.term, fetch.snapshot.id(), Status.FETCHING, fetch.received));
            fetch.progressTimer = background.schedule(progressIntervalNanos, () -> reportProgressToLeader(fetch));
        }
    }

    private void abortFetch(Fetch fetch, String reason, @Nullable IOException cause) {
        if (cause != null) {
            failures.count(cause);
        }
        log.warn(
                "snapshot transfer aborted: group={} member={} snapshot={} from={} bytes={} cause={}",
                groupId,
                memberId,
                Long.toHexString(fetch.snapshot.id()),
                fetch.from,
                fetch.received,
                reason,
                cause);
        closeFetch(fetch);
        listener.onSnapshotFetchFailed(fetch.snapshot);
    }

    private void closeFetch(Fetch fetch) {
        current = null;
        cancelTimer(fetch.timeoutTimer);
        cancelTimer(fetch.progressTimer);
        SnapshotStore.Incoming incoming = fetch.incoming;
        fetch.incoming = null;
        if (incoming != null) {
            try {
                incoming.close();
            } catch (IOException e) {
                failures.count(e);
                log.warn("failed to close a partially received snapshot: group={}", groupId, e);
            }
        }
    }

    private static void cancelTimer(Worker.@Nullable Timer timer) {
        if (timer != null) {
            timer.cancel();
        }
    }
}
