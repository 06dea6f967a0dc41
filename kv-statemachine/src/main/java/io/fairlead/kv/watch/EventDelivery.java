package io.fairlead.kv.watch;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A batch of changes for the watchers of one group, and the messages built from it. Each message is built once for all
 * recipients, and ends at a revision boundary. A single revision is split if the group accepts fragments, and otherwise
 * only if it exceeds {@link WatchLimits#maxRevisionBytes}, the most that is read at a time.
 *
 * <p><b>Threads:</b> the watch worker thread only.
 */
final class EventDelivery {
    private final WatcherGroup group;
    private final WatchLimits limits;
    private final List<WatchedChange> changes = new ArrayList<>(1);
    private final Map<Integer, Part> parts = new HashMap<>(2);

    EventDelivery(WatcherGroup group, WatchLimits limits) {
        this.group = group;
        this.limits = limits;
    }

    void add(WatchedChange change) {
        changes.add(change);
    }

    /**
     * Sends a watcher the changes that it has not received, while its stream is ready.
     *
     * @param to the position up to which the changes are complete, for the header of the last message
     * @return false if the watcher stalled before it received all changes
     */
    boolean deliverTo(Watcher watcher, EndPosition to) {
        int next = 0;
        while (next < changes.size() && watcher.hasReceived(changes.get(next))) {
            next++;
        }
        while (next < changes.size()) {
            if (!watcher.stream.checkReadyOrPause()) {
                WatchedChange undelivered = changes.get(next);
                watcher.advanceTo(undelivered.revision(), undelivered.subRevision());
                watcher.stream.suspendWatcher(watcher);
                return false;
            }
            Part part = parts.get(next);
            if (part == null) {
                part = buildMessage(next, to);
                parts.put(next, part);
            }
            watcher.stream.sendEvents(watcher, part.message, part.end - next);
            next = part.end;
        }
        return true;
    }

    private Part buildMessage(int from, EndPosition to) {
        int end = findMessageEnd(from);
        long last = changes.get(end - 1).revision();
        boolean isLastRevision = last == changes.get(changes.size() - 1).revision();
        boolean isFragment = end < changes.size() ? changes.get(end).revision() == last : to.endsWithinRevision(last);
        long revision = isLastRevision ? Math.max(last, to.lastCompleteRevision()) : last;
        return new Part(
                end, WatchMessage.of(changes.subList(from, end), group.wantsPreviousVersions(), revision, isFragment));
    }

    /** Returns the exclusive end index of the message that starts with the change at {@code from}. */
    private int findMessageEnd(int from) {
        long maxBytes = group.maxPartBytes() > 0 ? group.maxPartBytes() : Long.MAX_VALUE;
        int revisions = 0;
        int boundary = from;
        long bytes = 0;
        for (int i = from; i < changes.size(); i++) {
            WatchedChange change = changes.get(i);
            if (i == from || change.revision() != changes.get(i - 1).revision()) {
                boundary = i;
                if (bytes >= limits.targetMessageBytes() || ++revisions > limits.revisions()) {
                    return i;
                }
            }
            bytes += change.estimatedBytes();
            if (bytes > maxBytes && i > from) {
                return boundary > from ? boundary : i;
            }
        }
        return changes.size();
    }

    private record Part(int end, WatchMessage message) {}
}
