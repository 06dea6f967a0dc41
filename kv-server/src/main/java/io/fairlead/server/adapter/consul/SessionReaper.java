package io.fairlead.server.adapter.consul;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.fairlead.kv.KvStore;
import io.fairlead.kv.auth.Accounts;
import io.fairlead.kv.auth.Rights;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.server.auth.ApiTokens;
import io.fairlead.server.replica.JobRun;
import io.fairlead.server.replica.LeaderJobs;
import io.fairlead.server.replica.Owner;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.ServerReads;
import io.fairlead.server.replica.StoreOps;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * On the leader, destroys the sessions whose owner no longer exists, may no longer have sessions, or may no longer change
 * a key that the session holds. It reads the sessions only after permissions or the leader have changed.
 *
 * <p><b>Threads:</b> one sweep at a time, which starts as a leader job and reads on the store's readers.
 */
final class SessionReaper {
    private static final Duration INTERVAL = Duration.ofMillis(500);
    private static final int RECORDS_PER_READ = 500;

    private final Replica replica;
    private final KvLayout layout;
    private final SessionAccess access;
    private final ConsulSessionStore sessions;
    private final Clock clock;

    /** What the last complete sweep was based on. */
    private volatile @Nullable State swept;

    /** A token expires without a new auth revision. */
    private record State(long term, long authRevision, long expiredTokens) {}

    /** Decides on one record. Returns the session that must end, if any. */
    private interface Check {
        Optional<ConsulSession> apply(KvStore store, ConsulKvSnapshot empty, KeyValue record);
    }

    SessionReaper(Replica replica, KvLayout layout, Clock clock) {
        this.replica = replica;
        this.layout = layout;
        this.access = new SessionAccess(layout);
        this.sessions = new ConsulSessionStore(replica, layout);
        this.clock = clock;
    }

    void start(LeaderJobs jobs) {
        jobs.every(INTERVAL, "consul-session-owners", this::sweepIfDue);
    }

    private CompletionStage<?> sweepIfDue(JobRun run) {
        Accounts accounts = replica.accounts();
        if (!accounts.isEnabled()) {
            return completedFuture(null);
        }
        long now = clock.millis();
        long expired = accounts.users().stream()
                .filter(user -> ApiTokens.hasExpired(user.getApiToken(), now))
                .count();
        State state = new State(run.term(), accounts.state().getRevision(), expired);
        return state.equals(swept)
                ? completedFuture(null)
                : sweep(run, KvLayout.SESSIONS, this::checkSession)
                        .thenCompose(any -> sweep(run, KvLayout.LOCK_HOLDER, this::checkLock))
                        .thenRun(() -> swept = state);
    }

    private CompletionStage<?> sweep(JobRun run, String prefix, Check check) {
        return run.scan(
                StoreOps.prefix(prefix).setLimit(RECORDS_PER_READ),
                Freshness.LINEARIZABLE,
                page -> ServerReads.localLong(replica, store -> ending(store, page, check))
                        .thenCompose(ids -> sessions.destroyEach(ids, run.term())));
    }

    private List<String> ending(KvStore store, List<KeyValue> page, Check check) {
        return ConsulKvSnapshot.atNewest(
                store,
                layout,
                empty -> page.stream()
                        .flatMap(record -> check.apply(store, empty, record).stream())
                        .map(ConsulSession::id)
                        .distinct()
                        .toList());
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
