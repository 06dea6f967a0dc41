package io.fairlead.raft.runtime;

import io.fairlead.raft.message.FetchSnapshotChunk;
import io.fairlead.raft.message.SnapshotChunk;
import io.fairlead.raft.spi.SnapshotStore;
import io.fairlead.raft.spi.Transport;
import io.fairlead.raft.spi.Worker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves snapshot chunks to peers. Any member that has the snapshot can serve it.
 *
 * <p><b>Threads:</b> requests may arrive on any thread. Files are read on the background worker.
 *
 * <p><b>Memory:</b> one chunk of {@value #MAX_CHUNK_BYTES} bytes, and at most {@value #MAX_QUEUED} queued requests.
 * Further requests are dropped, and the peer repeats them.
 */
final class SnapshotSender {
    /** The maximum size of a snapshot chunk. */
    static final int MAX_CHUNK_BYTES = 256 << 10;

    private static final Logger log = LoggerFactory.getLogger(SnapshotSender.class);
    private static final int MAX_QUEUED = 32;

    private final long groupId;
    private final CallbackFailures failures;
    private final SnapshotStore snapshots;
    private final Transport transport;
    private final Worker background;
    private final Listener listener;
    private final Throttle throttle;
    private final Set<ChunkKey> waiting = new HashSet<>();
    private final AtomicInteger queued = new AtomicInteger();

    /** Receives the progress of peers. <b>Threads:</b> called on the background worker. */
    interface Listener {
        void onChunkServed(long peer, long snapshotId, long endOffset);
    }

    /** Identifies a queued chunk request, to detect duplicates. */
    private record ChunkKey(long peer, long snapshotId, long offset) {}

    SnapshotSender(
            long groupId,
            CallbackFailures failures,
            SnapshotStore snapshots,
            Transport transport,
            Worker background,
            Throttle throttle,
            Listener listener) {
        this.groupId = groupId;
        this.failures = failures;
        this.snapshots = snapshots;
        this.transport = transport;
        this.background = background;
        this.throttle = throttle;
        this.listener = listener;
    }

    /** Queues a peer's request for a chunk, or drops it if the queue is full. May be called from any thread. */
    void onChunkRequest(FetchSnapshotChunk request) {
        if (queued.incrementAndGet() > MAX_QUEUED) {
            queued.decrementAndGet();
            return;
        }
        background.execute(() -> scheduleChunk(request));
    }

    /** Schedules a chunk to be sent within the bandwidth limit. A duplicate of a waiting request is dropped. */
    private void scheduleChunk(FetchSnapshotChunk request) {
        assert background.isCurrent();
        ChunkKey key = new ChunkKey(request.from(), request.snapshotId(), request.offset());
        if (!waiting.add(key)) {
            queued.decrementAndGet();
            return;
        }
        long delayNanos = throttle.reserveBytes(chunkSize(request));
        if (delayNanos > 0) {
            background.schedule(delayNanos, () -> serveChunk(key, request));
        } else {
            serveChunk(key, request);
        }
    }

    private void serveChunk(ChunkKey key, FetchSnapshotChunk request) {
        waiting.remove(key);
        queued.decrementAndGet();
        serveChunk(request);
    }

    private static int chunkSize(FetchSnapshotChunk request) {
        return Math.max(0, Math.min(request.maxBytes(), MAX_CHUNK_BYTES));
    }

    private void serveChunk(FetchSnapshotChunk request) {
        long offset = request.offset();
        ByteBuffer data = ByteBuffer.allocate(chunkSize(request));
        boolean present = false;
        if (offset >= 0) {
            try {
                present = snapshots.read(request.snapshotId(), offset, data);
            } catch (IOException e) {
                failures.count(e);
                log.warn(
                        "failed to read a snapshot for a peer: group={} snapshot={}", groupId, request.snapshotId(), e);
            }
        }
        data.flip();
        if (present) {
            listener.onChunkServed(request.from(), request.snapshotId(), offset + data.remaining());
        } else {
            offset = -1;
            data.limit(0);
        }
        CRC32C crc = new CRC32C();
        crc.update(data.duplicate());
        transport.send(
                groupId,
                new SnapshotChunk(
                        request.to(), request.from(), request.snapshotId(), offset, data.asReadOnlyBuffer(), (int)
                                crc.getValue()));
    }
}
