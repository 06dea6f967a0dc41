package io.fairlead.server.front;

import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The way of answers from any thread to the connections of one event loop. The first answer after a pause schedules one
 * drain; all that come until it runs share it and its wake-up, so that the answers of one applied batch cost the loop
 * one task, and each connection one flush.
 *
 * <p><b>Order:</b> what was pushed first is written first, whatever threads pushed. The loop itself waits in line too,
 * or it would overtake what another thread handed over before.
 *
 * <p><b>Threads:</b> {@link #push} any; answers run on the loop.
 *
 * <p><b>Memory:</b> one small object per answer under way.
 */
final class AnswerQueue {
    private static final Logger LOG = LoggerFactory.getLogger(AnswerQueue.class);

    private final EventLoop loop;
    private final AtomicReference<@Nullable Answer> top = new AtomicReference<>();
    private final AtomicBoolean isWoken = new AtomicBoolean();
    private final Runnable drain = this::drain;
    private final List<GrpcConnection> toFlush = new ArrayList<>();
    private boolean draining;

    /** An answer on its way; not to be pushed again before it was written. */
    abstract static class Answer {
        private @Nullable Answer next;

        /** Writes the answer. Called on the loop. */
        abstract void write();
    }

    AnswerQueue(EventLoop loop) {
        this.loop = loop;
    }

    /** Lets the loop write an answer soon; it is dropped if the loop has ended, and all connections with it. */
    void push(Answer answer) {
        Answer below;
        do {
            below = top.getPlain();
            answer.next = below;
        } while (!top.weakCompareAndSetVolatile(below, answer));
        if (!Burst.includes(this)) {
            wakeUp();
        }
    }

    /** Flushes a connection when the answers of this turn are written. Called on the loop. */
    void flushSoon(GrpcConnection connection) {
        if (toFlush.isEmpty() && !draining) {
            wakeUp();
        }
        toFlush.add(connection);
    }

    /** Has the loop write what is here. <b>Threads:</b> any. */
    void wakeUp() {
        if (isWoken.get() || isWoken.getAndSet(true)) {
            return;
        }
        try {
            loop.execute(drain);
        } catch (RejectedExecutionException e) {
            LOG.debug("an answer comes after the end of its connection", e);
        }
    }

    private void drain() {
        isWoken.set(false); // before the answers are taken, so that a later one wakes the loop again
        draining = true;
        Answer first = reverse(top.getAndSet(null));
        while (first != null) {
            Answer next = first.next;
            first.next = null;
            write(first);
            first = next;
        }
        draining = false;
        for (int i = 0; i < toFlush.size(); i++) {
            toFlush.get(i).flush();
        }
        toFlush.clear();
    }

    /** One that fails must not take the others with it. */
    private static void write(Answer answer) {
        try {
            answer.write();
        } catch (RuntimeException e) {
            LOG.error("an answer could not be written", e);
        }
    }

    /** The stack has the newest on top; clients are answered oldest first. */
    private static @Nullable Answer reverse(@Nullable Answer stack) {
        Answer reversed = null;
        Answer rest = stack;
        while (rest != null) {
            Answer next = rest.next;
            rest.next = reversed;
            reversed = rest;
            rest = next;
        }
        return reversed;
    }
}
