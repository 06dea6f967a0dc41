package io.fairlead.kv.local;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.proto.Event;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Follows the queue of one lock for all of this member's requests. It takes one scan and one watch.
 *
 * <p><b>Threads:</b> the member's worker.
 */
final class LockQueueView implements Backend.Listener {

    /** A refusal, such as for a limit, is likely to be repeated. */
    private static final long REFUSED_RETRY_NANOS = 1_000_000_000;

    private final Backend member;
    private final ByteString prefix;
    private final KeyRange range;

    private final LockPositions positions;
    private @Nullable Feed feed;

    LockQueueView(Backend member, ByteString prefix) {
        this.member = member;
        this.prefix = prefix;
        positions = new LockPositions(prefix);
        range = KeyRange.ofPrefix(prefix.toByteArray());
    }

    void add(ByteString key, long createRevision, LockPositions.Observer observer) {
        if (feed == null) {
            reload();
            member.addListener(this);
        }
        positions.add(key, createRevision, observer);
    }

    /** Removes an observer. Returns true if it was the last one, which closes the view. */
    boolean remove(ByteString key, long createRevision, LockPositions.Observer observer) {
        if (!positions.remove(key, createRevision, observer)) {
            return false;
        }
        closeFeed();
        member.removeListener(this);
        return true;
    }

    @Override
    public void onRestarted() {
        if (feed != null) {
            reload();
        }
    }

    @Override
    public void onStopped(RuntimeException cause) {
        closeFeed();
    }

    private void closeFeed() {
        if (feed != null && feed.stream != null) {
            feed.stream.close();
        }
        feed = null;
    }

    private void reload() {
        closeFeed();
        Feed next = new Feed();
        feed = next;
        WorkerSteps.after(
                member,
                member.scanQueue(prefix),
                next::start,
                failure -> next.reloadAfter(member.isDenial(failure) ? REFUSED_RETRY_NANOS : WorkerSteps.RETRY_NANOS));
    }

    /** One scan and the watch that continues it. It has no effect after it is replaced. */
    private final class Feed implements Backend.Subscriber {
        private Backend.@Nullable Subscription stream;

        void start(KeyMap.Scan scan) {
            if (feed != this) {
                return;
            }
            stream = member.watch(range, scan.revision() + 1, this);
            positions.load(scan);
        }

        void reloadAfter(long delayNanos) {
            member.worker().schedule(delayNanos, () -> {
                if (feed == this) {
                    reload();
                }
            });
        }

        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public void onEvents(List<Event> events, boolean isFragment) {
            member.worker().execute(() -> {
                if (feed == this) {
                    positions.apply(events);
                }
            });
        }

        @Override
        public void onCompacted() {
            reloadAfter(WorkerSteps.RETRY_NANOS);
        }

        @Override
        public void onInterrupted() {
            reloadAfter(0);
        }

        @Override
        public void onFailed(RuntimeException cause) {
            reloadAfter(REFUSED_RETRY_NANOS);
        }
    }
}
