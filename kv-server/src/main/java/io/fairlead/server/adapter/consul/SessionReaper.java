package io.fairlead.server.adapter.consul;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.fairlead.kv.KvStore;
import io.fairlead.kv.auth.Rights;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.raft.spi.Worker;
import io.fairlead.server.auth.ApiTokens;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Owner;
import io.fairlead.server.replica.RangeCursor;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import io.fairlead.server.replica.ServerReads;
import io.fairlead.server.replica.StoreOps;
import java.time.Clock;
import java.util.HashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * On the leader, destroys the sessions whose owner no longer exists, may no longer have sessions, or may no longer change
 * a key that the session holds. It reads the sessions only after permissions or the leader have changed.
 *
 * <p><b>Threads:</b> one sweep at a time, which starts on the worker and reads on the store's readers.
 */
final class SessionReaper {
    private static final Logger LOG = LoggerFactory.getLogger(SessionReaper.class);
    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final int RECORDS_PER_READ = 500;

    private final Replica replica;
    private final KvLayout layout;
    private final SessionAccess access;
    private final ConsulSessionStore sessions;
    private final Worker worker;
    private final Clock clock;

    /** What the last complete sweep was based on. */
    private volatile Optional<State> swept = Optional.empty();

    /** A token expires without a new auth revision. */
    private record State(long term, long authRevision, long expiredTokens) {}

    /** Decides on one record. Returns the session that must end, if any. */
    private interface Check {
        Optional<ConsulSession> apply(KvStore store, ConsulKvSnapshot empty, KeyValue record);
    }

    private record Page(Set<String> ending, @Nullable KeyValue next) {}

    SessionReaper(Replica replica, KvLayout layout, Worker worker, Clock clock) {
        this.replica = replica;
        this.layout = layout;
        this.access = new SessionAccess(layout);
        this.sessions = new ConsulSessionStore(replica, layout);
        this.worker = worker;
        this.clock = clock;
    }

    void start() {
        worker.schedule(INTERVAL_NANOS, () -> {
            var unused = ServerReads.localShort(replica, this::state)
                    .thenCompose(state -> state.isEmpty() || state.equals(swept)
                            ? completedFuture(state)
                            : sweep(StoreOps.prefix(KvLayout.SESSIONS), this::checkSession)
                                    .thenCompose(any -> sweep(StoreOps.prefix(KvLayout.LOCK_HOLDER), this::checkLock))
                                    .thenApply(any -> state))
                    .whenComplete((state, failure) -> {
                        if (failure == null) {
                            swept = state;
                        } else {
                            LOG.debug("cannot end the Consul sessions of users without permissions", failure);
                        }
                        start();
                    });
        });
    }

    /** Empty if there is nothing to do on this member. */
    private Optional<State> state(KvStore store) {
        long term = replica.leaderTerm();
        if (term == 0 || !store.accounts().isEnabled()) {
            return Optional.empty();
        }
        long now = clock.millis();
        long expired = store.accounts().users().stream()
                .filter(user -> ApiTokens.hasExpired(user.getApiToken(), now))
                .count();
        return Optional.of(new State(term, store.accounts().state().getRevision(), expired));
    }

    private CompletionStage<Boolean> sweep(RangeRequest.Builder rest, Check check) {
        return ServerReads.read(
                        replica,
                        Freshness.LINEARIZABLE,
                        Length.LONG,
                        store -> ConsulKvSnapshot.atNewest(store, layout, empty -> {
                            RangeCursor cursor = new RangeCursor(store, rest, empty.revision());
                            Set<String> ending = new HashSet<>();
                            for (int i = 0; i < RECORDS_PER_READ && cursor.peek() != null; i++) {
                                check.apply(store, empty, Objects.requireNonNull(cursor.next()))
                                        .ifPresent(session -> ending.add(session.id()));
                            }
                            return new Page(ending, cursor.peek());
                        }))
                .thenCompose(page -> {
                    CompletionStage<Boolean> done = completedFuture(true);
                    for (String id : page.ending) {
                        done = done.thenCompose(any -> sessions.destroy(Caller.SERVER, id));
                    }
                    KeyValue next = page.next;
                    return next == null ? done : done.thenCompose(any -> sweep(rest.setKey(next.getKey()), check));
                });
    }

    private Optional<ConsulSession> checkSession(KvStore store, ConsulKvSnapshot empty, KeyValue record) {
        return unlessOwner(ConsulSession.parse(record), access::mayHaveSessions);
    }

    private Optional<ConsulSession> checkLock(KvStore store, ConsulKvSnapshot empty, KeyValue holder) {
        String id = holder.getValue().toStringUtf8();
        return unlessOwner(empty.readSession(store, id).session(id), rights -> access.mayHold(holder, rights));
    }

    private Optional<ConsulSession> unlessOwner(@Nullable ConsulSession session, Predicate<Rights> isAllowed) {
        return Optional.ofNullable(session)
                .filter(one -> !one.owner().isEmpty()
                        && !isAllowed.test(replica.rights(Owner.ofUser(one.owner(), "Consul session"))));
    }
}
