package io.fairlead.raft.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.FetchSnapshotChunk;
import io.fairlead.raft.message.InstallSnapshotReply;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.message.SnapshotChunk;
import io.fairlead.raft.message.SnapshotMeta;
import io.fairlead.raft.spi.SnapshotStore;
import io.fairlead.raft.spi.Transport;
import io.fairlead.raft.storage.SnapshotDirectory;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests snapshot transfers between two members, in virtual time and with the real snapshot store on in-memory disks.
 */
class SnapshotTransferTest {
    private static final long GROUP = 1;
    private static final long SENDER = 1;
    private static final long RECEIVER = 2;
    private static final long ELECTION_TIMEOUT = TimeUnit.MILLISECONDS.toNanos(150);
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final long UNLIMITED = Long.MAX_VALUE;
    private static final int BYTES = 10 << 20;

    private final VirtualWorker worker = new VirtualWorker();
    private final MemoryDisk senderDisk = new MemoryDisk();
    private final MemoryDisk receiverDisk = new MemoryDisk();
    private final List<SnapshotMeta> received = new ArrayList<>();
    private final List<SnapshotMeta> failed = new ArrayList<>();
    private final SimulatedTransport wire = new SimulatedTransport();
    private SnapshotMeta snapshot;
    private SnapshotSender sender;
    private SnapshotFetcher fetcher;
    private SnapshotStore receivedStore;

    /** A transport that simulates latency and limited bandwidth, and counts the transferred bytes. */
    private final class SimulatedTransport implements Transport {
        long delayNanos = TimeUnit.MILLISECONDS.toNanos(1);
        long bytesPerSecond = UNLIMITED;
        boolean broken;
        long stopsAfterBytes = Long.MAX_VALUE;
        UnaryOperator<SnapshotChunk> onChunk = chunk -> chunk;
        long transferredBytes;
        long maxBytesInFlight;
        long progressReports;
        private long inFlight;
        private long linkFreeAtNanos;

        @Override
        public void send(long groupId, RaftMessage message) {
            if (message instanceof InstallSnapshotReply) {
                progressReports++;
            } else if (message instanceof FetchSnapshotChunk request && !broken) {
                inFlight += request.maxBytes();
                maxBytesInFlight = Math.max(maxBytesInFlight, inFlight);
                worker.schedule(delayNanos, () -> sender.onChunkRequest(request));
            } else if (message instanceof SnapshotChunk chunk && !broken) {
                deliverChunk(chunk);
            }
        }

        private void deliverChunk(SnapshotChunk chunk) {
            int bytes = chunk.data().remaining();
            transferredBytes += bytes;
            broken = transferredBytes >= stopsAfterBytes;
            linkFreeAtNanos =
                    Math.max(linkFreeAtNanos, worker.nanoTime()) + (long) ((double) bytes / bytesPerSecond * SECOND);
            SnapshotChunk arriving = onChunk.apply(chunk);
            worker.schedule(linkFreeAtNanos - worker.nanoTime() + delayNanos, () -> {
                inFlight -= bytes;
                fetcher.onChunk(arriving);
            });
        }

        void restoreConnection() {
            broken = false;
            stopsAfterBytes = Long.MAX_VALUE;
            transferredBytes = 0;
            inFlight = 0;
        }

        @Override
        public void start(Receiver receiver) {}

        @Override
        public void addPeer(long memberId, String address) {}

        @Override
        public void removePeer(long memberId) {}

        @Override
        public void close() {}
    }

    @BeforeEach
    void startSenderAndReceiver() throws IOException {
        snapshot = createSnapshot(7, 100, BYTES);
        startSender(UNLIMITED);
        startReceiver(UNLIMITED);
    }

    private SnapshotMeta createSnapshot(long id, long index, int bytes) throws IOException {
        byte[] content = new byte[bytes];
        new Random(id).nextBytes(content);
        SnapshotMeta draft = new SnapshotMeta(id, new EntryId(3, index), Configuration.empty(), 0, 0, 0);
        try (SnapshotStore store = SnapshotDirectory.open(senderDisk, "snapshot");
                SnapshotStore.Draft taken = store.create(draft)) {
            OutputStream stream = taken.stream();
            stream.write(content);
            return taken.publish();
        }
    }

    private void startSender(long bytesPerSecond) throws IOException {
        sender = new SnapshotSender(
                GROUP,
                new CallbackFailures(1),
                SnapshotDirectory.open(senderDisk, "snapshot"),
                wire,
                worker,
                new Throttle(bytesPerSecond, worker),
                (peer, id, endOffset) -> {});
    }

    private void startReceiver(long bytesPerSecond) throws IOException {
        receivedStore = SnapshotDirectory.open(receiverDisk, "snapshot");
        SnapshotFetcher.Listener reports = new SnapshotFetcher.Listener() {
            @Override
            public void onSnapshotFetched(SnapshotMeta done) {
                received.add(done);
                fetcher.finishFetch(done.id());
            }

            @Override
            public void onSnapshotFetchFailed(SnapshotMeta aborted) {
                failed.add(aborted);
            }
        };
        fetcher = new SnapshotFetcher(
                GROUP,
                new CallbackFailures(1),
                RECEIVER,
                receivedStore,
                wire,
                worker,
                new Throttle(bytesPerSecond, worker),
                ELECTION_TIMEOUT,
                reports);
    }

    private void startSnapshotFetch() {
        fetcher.start(SENDER, snapshot, 3, () -> {});
    }

    private void assertSnapshotReceivedIntact() throws IOException {
        assertThat(received).containsExactly(snapshot);
        assertThat(failed).isEmpty();
        assertThat(receivedStore.latest()).contains(snapshot);
        try (InputStream original =
                        SnapshotDirectory.open(senderDisk, "snapshot").open(snapshot);
                InputStream copy = receivedStore.open(snapshot)) {
            assertThat(copy.readAllBytes()).isEqualTo(original.readAllBytes());
        }
        assertThat(receiverDisk.list("snapshot")).hasSize(2).noneMatch(name -> name.endsWith(".part"));
    }

    /** Starts a transfer, and breaks the connection after 90% of the snapshot has been sent. */
    private void disconnectAfter90Percent() {
        wire.stopsAfterBytes = BYTES / 10 * 9;
        startSnapshotFetch();
        worker.advanceTime(3 * ELECTION_TIMEOUT);
        assertThat(received).isEmpty();
        assertThat(wire.transferredBytes).isGreaterThanOrEqualTo(BYTES / 10 * 9);
    }

    private void assertTransferResumed(int uncheckpointedBytes) throws IOException {
        assertSnapshotReceivedIntact();
        int lostInFlight = SnapshotFetcher.OUTSTANDING_CHUNKS * SnapshotSender.MAX_CHUNK_BYTES;
        assertThat(wire.transferredBytes).isLessThanOrEqualTo(BYTES / 10 + lostInFlight + uncheckpointedBytes);
    }

    @Test
    void snapshot_is_transferred_with_a_bounded_number_of_chunks_in_flight() throws IOException {
        startSnapshotFetch();
        worker.advanceTime(SECOND);
        assertSnapshotReceivedIntact();
        assertThat(wire.transferredBytes).isEqualTo(BYTES);
        assertThat(wire.maxBytesInFlight)
                .isLessThanOrEqualTo((long) SnapshotFetcher.OUTSTANDING_CHUNKS * SnapshotSender.MAX_CHUNK_BYTES);
        assertThat(wire.progressReports).isPositive();
    }

    @Test
    @Tag("extended")
    void transfer_resumes_after_a_broken_connection() throws IOException {
        disconnectAfter90Percent();
        wire.restoreConnection();
        worker.advanceTime(SECOND);
        assertTransferResumed(0);
    }

    @Test
    void aborted_transfer_resumes_when_the_snapshot_is_offered_again() throws IOException {
        disconnectAfter90Percent();
        worker.advanceTime(3600 * SECOND);
        assertThat(failed).as("aborted transfers").containsExactly(snapshot);
        failed.clear();
        wire.restoreConnection();
        startSnapshotFetch();
        worker.advanceTime(SECOND);
        assertTransferResumed(4 << 20);
    }

    @Test
    @Tag("extended")
    void transfer_resumes_after_a_restart_of_the_receiver() throws IOException {
        disconnectAfter90Percent();
        worker.close();
        startReceiver(UNLIMITED);
        wire.restoreConnection();
        startSnapshotFetch();
        worker.advanceTime(SECOND);
        assertTransferResumed(4 << 20);
    }

    @Test
    @Tag("extended")
    void transfer_resumes_after_a_restart_of_the_sender() throws IOException {
        disconnectAfter90Percent();
        startSender(UNLIMITED);
        wire.restoreConnection();
        worker.advanceTime(SECOND);
        assertTransferResumed(0);
    }

    @Test
    @Tag("extended")
    void newer_snapshot_replaces_a_partially_fetched_one() throws IOException {
        disconnectAfter90Percent();
        worker.close();
        snapshot = createSnapshot(8, 200, BYTES / 2);
        startSender(UNLIMITED);
        startReceiver(UNLIMITED);
        wire.restoreConnection();
        startSnapshotFetch();
        worker.advanceTime(SECOND);
        assertSnapshotReceivedIntact();
        assertThat(wire.transferredBytes).isEqualTo(BYTES / 2);
    }

    @Test
    void corrupt_chunk_is_fetched_again_without_waiting_for_a_timeout() throws IOException {
        long[] count = {0};
        wire.onChunk = chunk -> ++count[0] % 7 == 0 ? corruptChunk(chunk) : chunk;
        startSnapshotFetch();
        // Advance by less than the chunk timeout, so that no retry is caused by a timeout.
        worker.advanceTime(3 * ELECTION_TIMEOUT);
        assertSnapshotReceivedIntact();
        assertThat(wire.transferredBytes).isGreaterThan(BYTES);
    }

    private static SnapshotChunk corruptChunk(SnapshotChunk chunk) {
        ByteBuffer copy = ByteBuffer.allocate(chunk.data().remaining());
        copy.put(chunk.data().duplicate()).flip();
        copy.put(copy.limit() / 2, (byte) (copy.get(copy.limit() / 2) ^ 1));
        return new SnapshotChunk(chunk.from(), chunk.to(), chunk.snapshotId(), chunk.offset(), copy, chunk.crc32c());
    }

    @Test
    void transfer_is_aborted_if_all_chunks_are_corrupt() {
        wire.onChunk = SnapshotTransferTest::corruptChunk;
        startSnapshotFetch();
        worker.advanceTime(60 * SECOND);
        assertThat(failed).containsExactly(snapshot);
        assertThat(wire.transferredBytes).isLessThan(2L * BYTES);
    }

    @Test
    void partial_snapshot_that_is_corrupted_on_disk_is_fetched_again() throws IOException {
        disconnectAfter90Percent();
        corruptPartialFileAndRestart();
        assertSnapshotReceivedIntact();
        assertThat(wire.transferredBytes).isEqualTo(BYTES);
    }

    @Test
    @Tag("extended")
    void partial_snapshot_corrupted_before_its_first_checkpoint_is_fetched_again() throws IOException {
        wire.stopsAfterBytes = BYTES / 4;
        startSnapshotFetch();
        worker.advanceTime(3 * ELECTION_TIMEOUT);
        corruptPartialFileAndRestart();
        assertSnapshotReceivedIntact();
    }

    private void corruptPartialFileAndRestart() throws IOException {
        worker.close();
        String part = receiverDisk.list("snapshot").stream()
                .filter(name -> name.matches("[0-9a-f]+\\.part"))
                .findFirst()
                .orElseThrow();
        receiverDisk.open("snapshot/" + part, false).write(ByteBuffer.wrap(new byte[64]), 1000);
        startReceiver(UNLIMITED);
        wire.restoreConnection();
        startSnapshotFetch();
        worker.advanceTime(SECOND);
    }

    @Test
    @Tag("extended")
    void slow_transfer_is_not_aborted_while_it_makes_progress() throws IOException {
        wire.bytesPerSecond = 10_000; // A full-size chunk takes 26 s at this rate, and the chunk timeout is 0.6 s.
        startSnapshotFetch();
        worker.advanceTime(2 * BYTES / wire.bytesPerSecond * SECOND);
        assertSnapshotReceivedIntact();
        assertThat(wire.transferredBytes).as("bytes sent, including retries").isLessThan(BYTES * 11L / 10);
    }

    @Test
    void stalled_transfer_is_aborted() {
        wire.broken = true;
        startSnapshotFetch();
        worker.advanceTime(10 * SECOND);
        assertThat(failed).isEmpty();
        worker.advanceTime(10 * SECOND);
        assertThat(failed).containsExactly(snapshot);
    }

    @Test
    @Tag("extended")
    void receiver_observes_its_bandwidth_limit() throws IOException {
        startReceiver(1 << 20);
        assertThrottledTo(1 << 20);
    }

    @Test
    void sender_observes_its_bandwidth_limit_and_sends_each_chunk_once() throws IOException {
        startSender(1 << 20);
        assertThrottledTo(1 << 20);
        assertThat(wire.transferredBytes).isEqualTo(BYTES);
    }

    @Test
    void duplicate_requests_for_a_throttled_chunk_are_served_once() throws IOException {
        startSender(1000);
        List<Long> servedOffsets = new ArrayList<>();
        wire.onChunk = chunk -> {
            servedOffsets.add(chunk.offset());
            return chunk;
        };
        for (long offset : new long[] {0, 1000, 1000, 1000}) {
            sender.onChunkRequest(new FetchSnapshotChunk(RECEIVER, SENDER, snapshot.id(), offset, 1000));
        }
        worker.advanceTime(10 * SECOND);
        assertThat(servedOffsets).containsExactly(0L, 1000L);
    }

    private void assertThrottledTo(long bytesPerSecond) throws IOException {
        startSnapshotFetch();
        for (int second = 1; second < BYTES / bytesPerSecond; second++) {
            worker.advanceTime(SECOND);
            assertThat(wire.transferredBytes)
                    .as("after %d s", second)
                    .isBetween(
                            (second - 1) * bytesPerSecond,
                            second * bytesPerSecond + 2L * SnapshotSender.MAX_CHUNK_BYTES);
        }
        assertThat(received).isEmpty();
        worker.advanceTime(2 * SECOND);
        assertSnapshotReceivedIntact();
    }

    @Test
    void unfinished_snapshot_files_are_deleted_on_close_and_after_a_crash() throws IOException {
        try (SnapshotStore store = SnapshotDirectory.open(senderDisk, "snapshot")) {
            SnapshotMeta draft = new SnapshotMeta(9, new EntryId(3, 300), Configuration.empty(), 0, 0, 0);
            try (SnapshotStore.Draft taken = store.create(draft)) {
                taken.stream().write(new byte[1 << 20]);
            }
            assertThat(senderDisk.list("snapshot")).hasSize(2);
            SnapshotStore.Draft abandoned = store.create(draft); // The draft is never closed, which simulates a crash.
            abandoned.stream().write(new byte[1 << 20]);
            assertThat(senderDisk.list("snapshot")).hasSize(3);
        }
        try (SnapshotStore store = SnapshotDirectory.open(senderDisk, "snapshot")) {
            assertThat(senderDisk.list("snapshot")).hasSize(2);
            assertThat(store.latest()).contains(snapshot);
        }
    }
}
