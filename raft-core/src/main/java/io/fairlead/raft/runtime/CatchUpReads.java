package io.fairlead.raft.runtime;

import io.fairlead.raft.RaftConfig;
import io.fairlead.raft.message.AppendEntriesReply;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.spi.Worker;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Reads log entries from disk for lagging followers. All groups share one window of unacknowledged bytes for each
 * follower, and take turns. Otherwise a follower that catches up in many groups would fill the heaps of both nodes.
 *
 * <p><b>Threads:</b> any thread may call it. The background worker owns the windows and does the reads.
 */
final class CatchUpReads {
    /** Entries without a response count as lost after this many election timeouts. */
    private static final int LOST_AFTER_TIMEOUTS = 8;

    private final Supplier<Worker> background;
    private final long windowBytes;
    private final long lostAfterNanos;

    /** The windows of the followers that have waiting or unacknowledged reads. */
    private final Map<Long, Window> windows = new ConcurrentHashMap<>();

    /**
     * A read for a follower.
     *
     * @param reader reads the entries
     * @param sender receives the entries, and a task to run if it does not send them
     */
    record Read(long groupId, Supplier<List<Entry>> reader, BiConsumer<List<Entry>, Runnable> sender) {}

    private record Sent(long number, long groupId, long lastIndex, long bytes, Worker.Timer timeout) {}

    CatchUpReads(RaftConfig config, Supplier<Worker> background) {
        this.background = background;
        this.windowBytes = Math.max(config.logMemoryBytes() / 4, config.maxAppendBytes());
        this.lostAfterNanos = LOST_AFTER_TIMEOUTS * config.electionTimeout().toNanos();
    }

    /** Runs the read as soon as the follower's window allows it. */
    void submit(long peer, Read read) {
        background.get().execute(() -> {
            Window window = windows.computeIfAbsent(peer, Window::new);
            window.waiting.add(read);
            window.readNext();
        });
    }

    /** Frees the part of the window that a follower has acknowledged or rejected. */
    void onReply(long groupId, AppendEntriesReply reply) {
        Window window = windows.isEmpty() ? null : windows.get(reply.from());
        if (window != null) {
            window.release(sent -> sent.groupId == groupId && (!reply.success() || sent.lastIndex <= reply.index()));
        }
    }

    /** Frees a follower's whole window, because its connection is lost. */
    void onUnreachable(long peer) {
        Window window = windows.get(peer);
        if (window != null) {
            window.release(sent -> true);
        }
    }

    private final class Window {
        private final long peer;
        private final Worker worker = background.get();
        private final Queue<Read> waiting = new ArrayDeque<>();
        private final List<Sent> inFlight = new ArrayList<>();
        private long bytes;
        private long reads;

        Window(long peer) {
            this.peer = peer;
        }

        void release(Predicate<Sent> finished) {
            worker.execute(() -> {
                for (Sent sent : inFlight) {
                    if (finished.test(sent)) {
                        bytes -= sent.bytes;
                        sent.timeout.cancel();
                    }
                }
                inFlight.removeIf(finished);
                readNext();
            });
        }

        void readNext() {
            while (bytes < windowBytes && !waiting.isEmpty()) {
                readAndSend(waiting.remove());
            }
            if (inFlight.isEmpty()) {
                windows.remove(peer, this);
            }
        }

        private void readAndSend(Read read) {
            List<Entry> entries = read.reader.get();
            long number = reads++;
            Runnable release = () -> release(sent -> sent.number == number);
            if (!entries.isEmpty()) {
                long size = entries.stream().mapToLong(Entry::encodedLength).sum();
                long lastIndex = entries.get(entries.size() - 1).index();
                inFlight.add(new Sent(number, read.groupId, lastIndex, size, worker.schedule(lostAfterNanos, release)));
                bytes += size;
            }
            read.sender.accept(entries, release);
        }
    }
}
