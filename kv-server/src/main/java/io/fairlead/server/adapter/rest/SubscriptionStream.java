package io.fairlead.server.adapter.rest;

import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvError;
import io.fairlead.kv.watch.WatchEvents;
import io.fairlead.kv.watch.WatchSpec;
import io.fairlead.kv.watch.WatchStream;
import io.fairlead.server.adapter.spi.AdapterContext;
import io.fairlead.server.api.http.BodySource;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.limits.WorkerPools;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.ChangeListener;
import io.fairlead.server.replica.ClientWatch;
import io.fairlead.server.replica.RefusedException;
import io.fairlead.server.service.configcenter.DocumentSnapshot;
import io.fairlead.server.service.configcenter.DocumentVersion;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One subscription: sends the {@link SubscriptionState}, and then the changes after its revision. Each service and
 * document has its own watcher, so their changes arrive in any order. A {@code commit} event follows when all watchers
 * have reached the same revision, and only then does the client apply what it has received.
 *
 * <p><b>Threads:</b> the state is sent on the render pool, under this object's lock; the changes as in a {@link ClientWatch}.
 */
final class SubscriptionStream implements ChangeListener {
    private final AdapterContext context;
    private final SubscriptionEvents events;
    private final SubscriptionRequest request;
    private final Caller owner;
    private final PendingEventStream sink;
    private final WatchStream watches;
    private final MemoryBudget.Account stateMemory;
    /** Services first, then documents. The ID of a watcher is its position plus one. */
    private final List<KeyRange> ranges;

    private final List<KeyRange> refused;
    private volatile @Nullable SubscriptionState unsent;
    private int createdWatchers;
    /** The newest revision that was sent but not committed; 0 if there is none. */
    private long uncommitted;

    SubscriptionStream(
            AdapterContext context,
            SubscriptionEvents events,
            Caller caller,
            SubscriptionRequest request,
            SubscriptionState state) {
        this.context = context;
        this.events = events;
        this.request = request;
        this.unsent = state;
        this.ranges = Stream.concat(
                        request.services().stream().map(SubscriptionRequest.ServiceEntry::range),
                        request.documents().stream().map(SubscriptionRequest.DocumentEntry::range))
                .toList();
        this.refused = ranges.stream().filter(range -> !state.isReadable(range)).toList();
        caller.reserveForWait(2 * request.heapBytes());
        this.stateMemory = context.replica().memory().open(MemoryBudget.Use.RESPONSES);
        try {
            stateMemory.reserve(state.heapBytes());
        } catch (RuntimeException e) {
            stateMemory.close();
            throw e;
        }
        this.owner = context.replica().ownerOf(caller);
        this.sink = new PendingEventStream(context.replica().staleReads().quorum(), caller);
        this.watches = ClientWatch.open(this, listener -> context.replica().watch(owner, listener));
    }

    /** Starts the response. {@code onClosed} runs when the client is gone, possibly more than once. */
    CompletionStage<WebResponse> start(Runnable onClosed) {
        CompletionStage<WebResponse> response = sink.response(
                this::resume,
                () -> {
                    release();
                    onClosed.run();
                },
                this::end);
        sink.start();
        return response;
    }

    private void resume() {
        if (unsent == null) {
            watches.resume();
        } else {
            WorkerPools.RENDER.execute(this::sendState);
        }
    }

    private synchronized void sendState() {
        SubscriptionState state = unsent;
        if (state == null) {
            watches.resume();
            return;
        }
        boolean hasMore = true;
        while (hasMore && sink.isReady()) {
            StringBuilder text = new StringBuilder();
            while (hasMore && text.length() < BodySource.CHUNK_BYTES) {
                String event = state.nextEvent();
                hasMore = event != null;
                text.append(hasMore ? event : "");
            }
            sink.send(text.toString());
        }
        if (!hasMore) {
            unsent = null;
            stateMemory.close();
            for (int i = 0; i < ranges.size(); i++) {
                if (state.isReadable(ranges.get(i))) {
                    watches.create(i + 1L, WatchSpec.of(ranges.get(i), state.revision() + 1));
                }
            }
        }
    }

    /** Shows the client that this member is alive, and lets it subscribe again to what it was refused before. */
    void keepAlive() {
        if (!refused.isEmpty() && refused.stream().anyMatch(context.replica().rights(owner)::mayRead)) {
            end(new WebException(409, "the caller's permissions have changed; subscribe again"));
        } else if (sink.isReady()) {
            sink.send(": \n\n");
        }
    }

    private void end(RuntimeException cause) {
        release();
        sink.fail(cause, SubscriptionEvents.error(cause));
    }

    private void release() {
        unsent = null;
        watches.close();
        stateMemory.close();
    }

    @Override
    public boolean isReady() {
        return sink.isReady();
    }

    @Override
    public void created(long watchId, long revision) {
        createdWatchers++;
        requestCommit();
    }

    @Override
    public void changed(long watchId, WatchEvents changes) {
        int index = (int) watchId - 1;
        if (index < request.services().size()) {
            sink.send(String.join("", events.instances(index, changes)));
        } else {
            sendDocument(index - request.services().size(), changes);
        }
        uncommitted = Math.max(uncommitted, changes.revision());
        requestCommit();
    }

    private void sendDocument(int index, WatchEvents changes) {
        DocumentSnapshot document =
                context.configCenter().decode(request.documents().get(index).id(), changes);
        if (!document.isMalformed()) { // The client keeps the version that it has.
            DocumentVersion version = context.configCenter().serve(document, request.client());
            sink.send(events.changedDocument(index, version));
        }
    }

    /** Progress covers only the watchers that exist, so it is not requested before the last one does. */
    private void requestCommit() {
        if (uncommitted > 0 && createdWatchers == ranges.size() - refused.size()) {
            watches.requestProgress(uncommitted);
        }
    }

    @Override
    public void progress(long watchId, long revision) {
        if (uncommitted > 0 && revision >= uncommitted) {
            uncommitted = 0;
            sink.send(SubscriptionEvents.commit(revision));
        }
    }

    @Override
    public void compacted(long watchId, long compactedRevision) {
        end(RefusedException.of(KvError.COMPACTED));
    }

    @Override
    public void denied(KvError reason, long revision) {
        end(RefusedException.of(reason));
    }

    @Override
    public void permissionRevoked(long watchId, KvError reason, long revision) {
        end(RefusedException.of(reason));
    }

    @Override
    public void limitExceeded(String limit, long revision) {
        end(RefusedException.of(KvError.LIMIT_EXCEEDED, limit));
    }

    @Override
    public void refused(Refusal refusal, long revision) {
        end(RefusedException.of(KvError.MALFORMED_COMMAND));
    }

    @Override
    public void aborted() {
        end(new WebException(503, "this member could not deliver the events; subscribe again"));
    }
}
