package io.fairlead.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests how the limit on messages in flight to a follower adapts to its response times. */
class InflightsTest {
    private static final int LIMIT = 64;
    private static final long QUICK = 1_000;

    private final Inflights window = new Inflights(LIMIT, 10_000);
    private long lastIndex;
    private long now;

    private void send(int messages) {
        for (int i = 0; i < messages; i++) {
            window.add(++lastIndex, 1, now);
        }
    }

    private void fill() {
        while (!window.isFull()) {
            send(1);
        }
    }

    /** Acknowledges all messages in flight, in order, after a round trip of {@code nanos}. */
    private void answerAll(long nanos) {
        now += nanos;
        for (long index = lastIndex - window.count() + 1; index <= lastIndex; index++) {
            window.freeTo(index, now);
        }
    }

    @Test
    void the_window_is_full_as_soon_as_its_bytes_are_under_way() {
        window.add(1, 9_999, now);
        assertThat(window.isFull()).isFalse();
        window.add(2, 1, now);
        assertThat(window.isFull()).isTrue();
    }

    @Test
    void a_window_that_is_always_full_widens_up_to_the_limit() {
        for (int round = 0; round < 100; round++) {
            fill();
            answerAll(QUICK);
        }
        assertThat(window.window()).isEqualTo(LIMIT);
        fill();
        assertThat(window.count()).isEqualTo(LIMIT);
    }

    @Test
    void a_window_that_is_never_full_stays_as_it_is() {
        int before = window.window();
        for (int round = 0; round < 100; round++) {
            send(before - 1);
            answerAll(QUICK);
        }
        assertThat(window.window()).isEqualTo(before);
    }

    @Test
    void one_queue_narrows_the_window_once() {
        for (int round = 0; round < 100; round++) {
            fill();
            answerAll(QUICK);
        }
        fill();
        answerAll(10 * QUICK);
        assertThat(window.window()).isEqualTo(LIMIT / 2);

        fill();
        answerAll(10 * QUICK);
        assertThat(window.window()).as("after a second slow round").isEqualTo(LIMIT / 4);
    }

    @Test
    void an_old_answer_does_not_narrow_the_window() {
        int before = window.window();
        send(1);
        answerAll(QUICK);
        send(2);
        window.freeTo(lastIndex - 2, now);
        answerAll(QUICK);
        assertThat(window.window()).isEqualTo(before);
    }
}
