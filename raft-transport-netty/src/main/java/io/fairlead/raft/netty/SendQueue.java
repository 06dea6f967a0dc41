package io.fairlead.raft.netty;

import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Passes messages from any thread to the links of one event loop. The first message in an empty queue schedules a
 * drain. All messages that arrive before the drain runs share one wake-up and one flush per link; no timer delays a
 * batch.
 *
 * <p>The queue is a lock-free stack that the event loop removes all at once, so each message costs one atomic
 * operation. Sending from the event loop itself wakes no thread.
 *
 * <p><b>Order:</b> the messages of one thread reach their links in the order in which they were sent.
 *
 * <p><b>Threads:</b> any thread may call {@link #push}; all other methods run on the event loop.
 */
final class SendQueue {
    private final EventLoop loop;
    private final AtomicReference<@Nullable OutboundMessage> top = new AtomicReference<>();
    private final List<Link> linksToWrite = new ArrayList<>();
    private final Runnable drain = this::drain;

    SendQueue(EventLoop loop) {
        this.loop = loop;
    }

    /** Queues a message, and schedules a drain if the queue was empty. */
    void push(OutboundMessage outgoing) {
        OutboundMessage below;
        do {
            below = top.getPlain();
            outgoing.next = below;
        } while (!top.weakCompareAndSetVolatile(below, outgoing));
        if (below == null) {
            loop.execute(drain);
        }
    }

    /** Passes all queued messages to their links, then lets each of those links write once. */
    void drain() {
        assert loop.inEventLoop();
        OutboundMessage first = reverseMessageStack(top.getAndSet(null));
        while (first != null) {
            OutboundMessage next = first.next;
            first.next = null;
            if (first.link.enqueueForWrite(first)) {
                linksToWrite.add(first.link);
            }
            first = next;
        }
        for (int i = 0; i < linksToWrite.size(); i++) {
            linksToWrite.get(i).writeQueuedMessages();
        }
        linksToWrite.clear();
    }

    /** Reverses the stack, so that the oldest message comes first. */
    private static @Nullable OutboundMessage reverseMessageStack(@Nullable OutboundMessage stack) {
        OutboundMessage reversed = null;
        OutboundMessage rest = stack;
        while (rest != null) {
            OutboundMessage next = rest.next;
            rest.next = reversed;
            reversed = rest;
            rest = next;
        }
        return reversed;
    }
}
