package io.fairlead.kv.local;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.proto.Event;
import io.fairlead.kv.proto.KeyValue;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Follows the queue of one lock for all of this member's requests. It takes one scan and one watch, and constant work
 * per change.
 *
 * <p>The view may lag. That is safe, because a key that was first at some revision stays first until it is deleted.
 *
 * <p><b>Threads:</b> the member's worker.
 */
final class LockQueueView implements Backend.Listener {
    /** Is notified of the position of a key, possibly several times of the same one. */
    interface Observer {
        void onFirst(long revision);

        void onWaiting();

        void onDeleted();
    }

    /** A refusal, such as for a limit, is likely to be repeated. */
    private static final long REFUSED_RETRY_NANOS = 1_000_000_000;

    private record Observed(ByteString key, Observer observer) {}

    private final Backend member;
    private final ByteString prefix;
    private final KeyRange range;

    /** The create revision of each key, in ascending order. */
    private final Map<ByteString, Long> queue = new LinkedHashMap<>();

    private final Map<Long, Observed> byCreateRevision = new HashMap<>();
    private long revision;
    private @Nullable Feed feed;

    LockQueueView(Backend member, ByteString prefix) {
        this.member = member;
        this.prefix = prefix;
        range = KeyRange.ofPrefix(prefix.toByteArray());
    }

    void add(ByteString key, long createRevision, Observer observer) {
        byCreateRevision.put(createRevision, new Observed(key, observer));
        if (feed == null) {
            reload();
            member.addListener(this);
        }
        report(createRevision);
    }

    /** Removes an observer. Returns true if it was the last one, which closes the view. */
    boolean remove(long createRevision) {
        byCreateRevision.remove(createRevision);
        if (!byCreateRevision.isEmpty()) {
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

    private void apply(List<Event> events) {
        List<Long> affected = new ArrayList<>();
        for (Event event : events) {
            KeyValue changed = event.getKv();
            revision = changed.getModRevision();
            if (event.getType() == Event.EventType.DELETE) {
                Long created = queue.remove(changed.getKey());
                if (created != null) {
                    affected.add(created);
                }
            } else if (LockKeys.isInQueue(prefix, changed.getKey())) {
                queue.put(changed.getKey(), changed.getCreateRevision());
                affected.add(changed.getCreateRevision());
            }
        }
        report(firstCreateRevision());
        affected.forEach(this::report);
    }

    private long firstCreateRevision() {
        return queue.isEmpty() ? 0 : queue.values().iterator().next();
    }

    private void report(long createRevision) {
        Observed observed = byCreateRevision.get(createRevision);
        if (observed == null || createRevision > revision) {
            return;
        }
        if (queue.getOrDefault(observed.key, 0L) != createRevision) {
            observed.observer.onDeleted();
        } else if (firstCreateRevision() == createRevision) {
            observed.observer.onFirst(revision);
        } else {
            observed.observer.onWaiting();
        }
    }

    /** One scan and the watch that continues it. It has no effect after it is replaced. */
    private final class Feed implements Backend.Subscriber {
        private Backend.@Nullable Subscription stream;

        void start(KeyMap.Scan scan) {
            if (feed != this) {
                return;
            }
            queue.clear();
            scan.entries().stream()
                    .filter(found -> LockKeys.isInQueue(prefix, found.getKey()))
                    .sorted(Comparator.comparingLong(KeyValue::getCreateRevision))
                    .forEachOrdered(found -> queue.put(found.getKey(), found.getCreateRevision()));
            revision = scan.revision();
            stream = member.watch(range, revision + 1, this);
            List.copyOf(byCreateRevision.keySet()).forEach(LockQueueView.this::report);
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
                    apply(events);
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
