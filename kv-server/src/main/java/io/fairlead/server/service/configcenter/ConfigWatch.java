package io.fairlead.server.service.configcenter;

import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvError;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.auth.Rights;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.watch.WatchEvents;
import io.fairlead.kv.watch.WatchSpec;
import io.fairlead.kv.watch.WatchStream;
import io.fairlead.server.auth.AuthException;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.ChangeListener;
import io.fairlead.server.replica.ClientWatch;
import io.fairlead.server.replica.RefusedException;
import io.fairlead.server.replica.Replica;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Converts store watch events to document changes for a {@link ConfigListener}, and leaves out those that the
 * caller may not read at the time.
 *
 * <p><b>Threads:</b> callbacks run as in a {@link ClientWatch}.
 */
final class ConfigWatch implements ChangeListener {
    private final Replica replica;
    private final Caller owner;
    private final DocumentCache cache;
    private final DocumentScope scope;
    private final ConfigListener listener;
    private final WatchStream stream;
    private long afterRevision;
    private boolean hasGap;

    private ConfigWatch(
            Replica replica,
            DocumentCache cache,
            Caller caller,
            DocumentScope scope,
            long afterRevision,
            ConfigListener listener) {
        this.replica = replica;
        this.owner = replica.ownerOf(caller);
        this.cache = cache;
        this.scope = scope;
        this.listener = listener;
        this.afterRevision = afterRevision;
        // The loss of the last permission ends the watch, so that the client does not mistake it for a lack of changes.
        boolean mayReadAny = !scope.isDocument() && replica.rights(owner).mayReadAny(scope.range());
        Function<KeyRange, Need> need =
                mayReadAny ? range -> (rights, attached) -> rights.mayReadAny(range) : scope::need;
        this.stream = ClientWatch.open(this, forwarder -> replica.watch(owner, need, forwarder));
    }

    /** Reports all changes after a revision, until the stream is closed or the caller cancels. */
    static WatchStream open(
            Replica replica,
            DocumentCache cache,
            Caller caller,
            DocumentScope scope,
            long afterRevision,
            ConfigListener listener) {
        ConfigWatch watch = new ConfigWatch(replica, cache, caller, scope, afterRevision, listener);
        watch.stream.create(WatchSpec.of(scope.range(), afterRevision + 1));
        caller.whenCancelled(watch.stream::close);
        return watch.stream;
    }

    @Override
    public boolean isReady() {
        return listener.isReady();
    }

    @Override
    public void created(long watchId, long revision) {
        listener.onStart(hasGap ? revision : afterRevision, hasGap);
    }

    @Override
    public void changed(long watchId, WatchEvents events) {
        Rights rights = scope.isDocument() ? Rights.ALL : replica.rights(owner); // The stream checks a single document.
        List<DocumentSnapshot> changes = events.events().stream()
                .filter(event -> rights.isRoot()
                        || rights.mayRead(KeyRange.of(event.getKv().getKey().toByteArray())))
                .flatMap(event -> decode(event.getKv()).stream())
                .toList();
        if (!changes.isEmpty()) {
            listener.onChanges(changes);
        }
    }

    /** Skips malformed records, so that clients keep the version that they have. */
    private Optional<DocumentSnapshot> decode(KeyValue entry) {
        long revision = entry.getModRevision();
        boolean isDeletion = entry.getVersion() == 0;
        return isDeletion
                ? ConfigKeys.parseDocumentId(entry.getKey()).map(id -> new DocumentSnapshot(id, null, revision, false))
                : DocumentCodec.readId(entry)
                        .map(id -> cache.decode(id, entry, revision))
                        .filter(DocumentSnapshot::isPublished);
    }

    /** Restarts the watch at the current revision and reports the gap. */
    @Override
    public void compacted(long watchId, long compactedRevision) {
        hasGap = true;
        stream.create(WatchSpec.of(scope.range(), 0));
    }

    @Override
    public void denied(KvError cause, long revision) {
        end(new AuthException(cause));
    }

    @Override
    public void permissionRevoked(long watchId, KvError cause, long revision) {
        end(new AuthException(cause));
    }

    @Override
    public void limitExceeded(String limit, long revision) {
        end(RefusedException.of(KvError.LIMIT_EXCEEDED, limit));
    }

    @Override
    public void refused(Refusal refusal, long revision) {
        end(ConfigException.invalid("cannot start the watch at the requested revision: " + refusal));
    }

    @Override
    public void aborted() {
        end(new IllegalStateException("the server canceled the configuration watch because it could not"
                + " deliver its events: start a new watch"));
    }

    private void end(RuntimeException cause) {
        listener.onEnd(cause);
        stream.close();
    }
}
