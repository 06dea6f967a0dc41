package io.fairlead.server.service.configcenter;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.auth.Rights;
import io.fairlead.kv.proto.Event;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.watch.WatchEvents;
import io.fairlead.kv.watch.WatchSpec;
import io.fairlead.kv.watch.WatchStream;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.ChangeListener;
import io.fairlead.server.replica.PagedScan;
import io.fairlead.server.replica.RefusedException;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.LongAdder;

/**
 * The changes of all documents in the order of their revisions. Each adds an entry to a document's history, so they are
 * found in the store's own history, back to the last compaction.
 *
 * <p><b>Threads:</b> any.
 */
public final class ChangeFeed {
    private static final KeyRange ALL = KeyRange.ofPrefix(ConfigKeys.ROOT.toByteArray());

    private final Replica replica;
    private final LongAdder count = new LongAdder();

    /** A new version, without its content. */
    public record Change(DocumentId id, long revision, DocumentVersion version) {}

    /** Starts counting. */
    public ChangeFeed(Replica replica) {
        this.replica = replica;
        new Counter().watch();
    }

    /** The number of changes that this member has applied since it started. */
    public long count() {
        return count.sum();
    }

    /**
     * Returns the newest changes from a revision on that the caller may read, oldest first. It needs no quorum.
     *
     * @param namespace empty for all
     */
    public CompletionStage<List<Change>> since(Caller caller, Optional<String> namespace, long from, int limit) {
        KeyRange range = rangeOf(namespace);
        return replica.read(caller, Need.listing(range), Freshness.LOCAL, Length.LONG, store -> {
            Rights rights = replica.rights(caller);
            Deque<KeyValue> newest = new ArrayDeque<>();
            RefusedException.throwIfError(store.changes(range, from, false, event -> {
                if (isNewVersion(event)
                        && rights.mayRead(KeyRange.of(event.getKv().getKey().toByteArray()))) {
                    // The values are read again below, because all of them together may not fit the heap.
                    newest.add(KeyValue.newBuilder()
                            .setKey(ByteString.copyFrom(event.getKv().getKey().toByteArray()))
                            .setModRevision(event.getKv().getModRevision())
                            .build());
                }
                if (newest.size() > limit) {
                    newest.remove();
                }
            }));
            return newest.stream().flatMap(entry -> read(store, entry).stream()).toList();
        });
    }

    /** The keys of the documents and histories of a namespace, or of all. */
    public static KeyRange rangeOf(Optional<String> namespace) {
        return namespace
                .map(name -> KeyRange.ofPrefix(ConfigKeys.namespacePrefix(name).toByteArray()))
                .orElse(ALL);
    }

    /** Returns the version that a store event adds, if any. */
    public static Optional<Change> changeOf(Event event) {
        return isNewVersion(event) ? decode(event.getKv()) : Optional.empty();
    }

    private static Optional<Change> decode(KeyValue entry) {
        return ConfigKeys.parseDocumentOfVersion(entry.getKey())
                .flatMap(id -> DocumentCodec.readVersion(id, entry)
                        .map(version -> new Change(id, entry.getModRevision(), version.withoutContent())));
    }

    private static boolean isNewVersion(Event event) {
        return event.getType() == Event.EventType.PUT
                && ConfigKeys.parseHistoryPrefix(event.getKv().getKey()).isPresent();
    }

    private static Optional<Change> read(KvStore store, KeyValue key) {
        RangeRequest.Builder request =
                RangeRequest.newBuilder().setKey(key.getKey()).setRevision(key.getModRevision());
        return PagedScan.entries(store, request).stream().findFirst().flatMap(ChangeFeed::decode);
    }

    private final class Counter implements ChangeListener {
        private static final int MAX_BATCH_BYTES = 1 << 20;

        private final WatchStream stream = replica.watch(Caller.SERVER, this);

        private void watch() {
            stream.create(new WatchSpec(ALL, 0, false, true, false, MAX_BATCH_BYTES, false));
        }

        @Override
        public void changed(long watchId, WatchEvents events) {
            count.add(events.events().stream().filter(ChangeFeed::isNewVersion).count());
        }

        @Override
        public void compacted(long watchId, long compactedRevision) {
            watch();
        }
    }
}
