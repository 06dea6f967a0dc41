package io.fairlead.store;

import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Queues the snapshots, changes and errors of a watch. */
class QueueListener<V> implements MapListener<V> {
    private final BlockingQueue<Object> received = new LinkedBlockingQueue<>();

    @Override
    public void onSnapshot(Listing<V> snapshot) {
        received.add(snapshot);
    }

    @Override
    public void onChange(Change<V> change) {
        received.add(change);
    }

    @Override
    public void onError(Throwable cause) {
        received.add(cause);
    }

    Object next() throws InterruptedException {
        return Objects.requireNonNull(received.poll(60, TimeUnit.SECONDS), "the listener was not called");
    }
}
