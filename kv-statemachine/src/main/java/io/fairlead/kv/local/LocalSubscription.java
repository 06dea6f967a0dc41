package io.fairlead.kv.local;

import io.fairlead.kv.KvError;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.watch.WatchEvents;
import io.fairlead.kv.watch.WatchListener;
import io.fairlead.kv.watch.WatchSpec;
import io.fairlead.kv.watch.WatchStream;

/** A subscription on a watch stream of the local store. <b>Threads:</b> any; notified on the watch thread. */
final class LocalSubscription implements Backend.Subscription, WatchListener {
    private final LocalMember member;
    private final Backend.Subscriber subscriber;
    private final WatchStream stream;

    LocalSubscription(LocalMember member, WatchSpec spec, Backend.Subscriber subscriber) {
        this.member = member;
        this.subscriber = subscriber;
        stream = member.watch(this);
        stream.create(spec);
    }

    @Override
    public void resume() {
        stream.resume();
    }

    @Override
    public void close() {
        stream.close();
    }

    @Override
    public boolean isReady() {
        return subscriber.isReady();
    }

    @Override
    public void changed(long watchId, WatchEvents batch) {
        subscriber.onEvents(batch.events(), batch.isFragment());
    }

    @Override
    public void compacted(long watchId, long compactedRevision) {
        subscriber.onCompacted();
    }

    @Override
    public void refused(Refusal refusal, long revision) {
        subscriber.onFailed(new IllegalArgumentException("cannot create the watch: " + refusal));
    }

    @Override
    public void limitExceeded(String limit, long revision) {
        subscriber.onFailed(member.toException(KvResult.failed(KvError.LIMIT_EXCEEDED, limit)));
    }

    @Override
    public void aborted() {
        subscriber.onFailed(
                new IllegalStateException("the store could not deliver the changes of a watch; see the log"));
    }

    @Override
    public void created(long watchId, long revision) {
        // The start revision is already known.
    }

    @Override
    public void cancelled(long watchId, long revision) {
        // Only whole streams are closed.
    }

    @Override
    public void progress(long watchId, long revision) {
        // Progress notifications are not requested.
    }
}
