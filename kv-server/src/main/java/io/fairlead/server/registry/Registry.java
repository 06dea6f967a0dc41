package io.fairlead.server.registry;

import io.fairlead.kv.KeyRange;
import io.fairlead.kv.auth.Need;
import io.fairlead.raft.spi.Worker;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.RefusedException;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The registry: instances come, are kept alive, change and leave; and whoever looks for them finds them, through whichever
 * door they came.
 *
 * <p><b>Failure:</b> stages fail as those of {@link Replica} do, and with a {@link RefusedException} for what the store
 * refuses. Whoever changed something here finds it here.
 *
 * <p><b>Threads:</b> any; nothing blocks.
 */
public final class Registry {
    private final Replica replica;
    private final Index index;
    private final Records records;
    private final Heartbeats heartbeats;
    private final Loads loads;
    private final Resolver resolver;
    private final Clock clock;

    /**
     * The registry in the store of {@code replica}.
     *
     * @param worker looks after {@code brake}
     * @param minTtlSeconds what shorter times to live are raised to
     * @param brake the one that leases are held by; from now on it knows the instances
     */
    public Registry(Replica replica, Clock clock, Worker worker, long minTtlSeconds, ExpiryBrake brake) {
        this.replica = replica;
        this.clock = clock;
        this.index = new Index(replica, clock, brake);
        this.records = new Records(replica, minTtlSeconds);
        this.heartbeats = new Heartbeats(replica, worker);
        this.loads = new Loads(replica);
        this.resolver = new Resolver(loads::connections);
        new BrakeNotice(replica, brake, worker).start();
        new CountdownPoll(replica, brake::leases, brake.countdowns(), worker).start();
    }

    /**
     * Registers an instance, or replaces what was said of it before. An operator's word on its status stays. It lives from now
     * on for its time to live, unless it has none.
     */
    public CompletionStage<Registered> register(Caller caller, Instance instance) {
        long now = clock.millis();
        return index().thenCompose(directory ->
                        records.put(caller, instance.key(), directory.find(instance.key()), before -> {
                            Instance old = before == null ? null : before.instance();
                            long upMillis = instance.status() == Status.UP ? now : 0;
                            return instance.toBuilder()
                                    .override(old == null ? instance.override() : old.override())
                                    .healthy(
                                            old == null
                                                    ? instance.healthy()
                                                    : old.healthy() || instance.check() == null)
                                    .silence(silence(old, instance))
                                    .registeredMillis(old == null ? now : old.registeredMillis())
                                    .upMillis(old != null && old.upMillis() != 0 ? old.upMillis() : upMillis)
                                    .change(change(now, caller, "registered"))
                                    .build();
                        }))
                .thenCompose(this::shown);
    }

    /** To register is a sign of life, unless the instance says that it is yet to give the first one. */
    private static @Nullable Silence silence(@Nullable Instance old, Instance instance) {
        Silence wanted = instance.silence();
        return wanted == null || !wanted.isOver() || old == null || old.silence() == null
                ? wanted
                : wanted.over(old.isSilent());
    }

    /**
     * An instance says that it is there.
     *
     * @return whether it is known; if not, it has to be registered again
     */
    public CompletionStage<Boolean> renew(Caller caller, InstanceKey key) {
        return index().thenCompose(directory -> {
            Registered known = directory.find(key);
            return known == null
                    ? records.find(caller, key).thenCompose(found -> renew(caller, found))
                    : renew(caller, known);
        });
    }

    private CompletionStage<Boolean> renew(Caller caller, @Nullable Registered known) {
        if (known == null || known.lease() == 0) {
            return CompletableFuture.completedFuture(known != null);
        }
        return heartbeats.renew(caller, known.lease()).thenCompose(isThere -> {
            if (!isThere) {
                return renewAnother(caller, known.instance().key(), known.lease());
            }
            return known.instance().isSilent()
                    ? hear(caller, known.instance().key(), false, "it is heard again")
                    : CompletableFuture.completedFuture(true);
        });
    }

    /** Writes down that an instance has fallen silent, or has not. Answers whether it is there. */
    private CompletionStage<Boolean> hear(Caller caller, InstanceKey key, boolean isOver, String why) {
        return change(caller, key, why, old -> {
                    Silence silence = old.silence();
                    return silence == null
                            ? old
                            : old.toBuilder().silence(silence.over(isOver)).build();
                })
                .thenApply(changed -> changed != null);
    }

    /**
     * Looks whether an instance has been silent for longer than is healthy, and writes it down if so. To be asked by the
     * member that leads.
     *
     * @return for how many seconds it may be silent from now on
     */
    public CompletionStage<Long> listen(Registered registered) {
        Silence silence = registered.instance().silence();
        if (silence == null || silence.isOver()) {
            return CompletableFuture.completedFuture(Long.MAX_VALUE);
        }
        return replica.timeToLive(Caller.SERVER, registered.lease()).thenCompose(time -> {
            long left = silence.afterSeconds() - (time.grantedSeconds() - time.remainingSeconds());
            return left >= 0 || time.remainingSeconds() < 0
                    ? CompletableFuture.completedFuture(Math.max(0, left))
                    : hear(
                                    Caller.SERVER,
                                    registered.instance().key(),
                                    true,
                                    "no heartbeat for " + silence.afterSeconds() + " s")
                            .thenApply(any -> Long.MAX_VALUE);
        });
    }

    /** This member may not have heard yet that the instance has registered again, with another lease. */
    private CompletionStage<Boolean> renewAnother(Caller caller, InstanceKey key, long ended) {
        return records.find(caller, key)
                .thenCompose(found -> found == null || found.lease() == ended
                        ? CompletableFuture.completedFuture(false)
                        : renew(caller, found));
    }

    /** An instance says how many connections it has, so that it gets no more than its share. */
    public CompletionStage<Void> report(Caller caller, InstanceKey key, long connections) {
        return index().thenCompose(directory -> {
            Registered known = directory.find(key);
            return known == null
                    ? CompletableFuture.completedFuture(null)
                    : loads.report(caller, key, known.lease(), connections);
        });
    }

    /**
     * Chooses among the available instances of a service.
     *
     * @param zone those that stand there come first; empty if it does not matter
     * @param source the address of who asks, for policies that go by it
     * @param count how many different ones are wanted, the first choice first
     */
    public List<Registered> resolve(Service service, Policy policy, String zone, String source, int count) {
        return resolver.resolve(service, policy, zone, source, count);
    }

    /**
     * Changes something about an instance.
     *
     * @param why in a few words for people
     * @param change makes the new one of the present one; may be asked more than once
     * @return the instance as it is now; null if there is none
     */
    public CompletionStage<@Nullable Registered> change(
            Caller caller, InstanceKey key, String why, UnaryOperator<Instance> change) {
        return index().thenCompose(directory -> records.change(
                        caller,
                        key,
                        directory.find(key),
                        old -> change.apply(old).toBuilder()
                                .change(change(clock.millis(), caller, why))
                                .build()))
                .thenCompose(changed -> changed == null ? CompletableFuture.completedFuture(null) : shown(changed));
    }

    /**
     * Prepares a change for a transaction that does more than that; {@link #shows} tells when it can be seen here.
     *
     * @return null if there is no such instance
     */
    public CompletionStage<@Nullable InstanceChange> prepare(
            Caller caller, InstanceKey key, String why, UnaryOperator<Instance> change) {
        return records.find(caller, key)
                .thenApply(found -> found == null
                        ? null
                        : new InstanceChange(
                                found,
                                change.apply(found.instance()).toBuilder()
                                        .change(change(clock.millis(), caller, why))
                                        .build(),
                                found.lease()));
    }

    /** Completes when {@link #directory} has what changed at a revision. */
    public CompletionStage<Void> shows(long revision) {
        return index.reaches(revision).thenAccept(directory -> {});
    }

    /**
     * Takes an instance out of the registry. What it says last is why.
     *
     * @return whether there was one
     */
    public CompletionStage<Boolean> deregister(Caller caller, InstanceKey key, String why) {
        return change(
                        caller,
                        key,
                        RegistryEvent.LEAVING + why,
                        old -> old.toBuilder().status(Status.DOWN).build())
                .thenCompose(last -> last == null
                        ? CompletableFuture.completedFuture(false)
                        : records.delete(caller, key, last)
                                .thenCompose(revision -> loads.forget(key).thenApply(any -> revision))
                                .thenCompose(revision -> index.await(directory -> {
                                    Registered left = directory.find(key);
                                    return left == null || left.revision() > revision;
                                }))
                                .thenApply(any -> true));
    }

    private Change change(long now, Caller caller, String why) {
        String user = replica.user(caller);
        return new Change(now, why, user.isEmpty() ? caller.address() : user + " at " + caller.address());
    }

    private CompletionStage<Registered> shown(Registered written) {
        return index.await(directory -> directory.revision() >= written.revision())
                .thenApply(any -> written);
    }

    /** The instances as this member knows them; fails as long as it cannot know all. */
    private CompletionStage<Directory> index() {
        Directory directory = index.directory();
        return directory == null || !replica.isWhole()
                ? CompletableFuture.failedFuture(replica.incomplete())
                : CompletableFuture.completedFuture(directory);
    }

    /**
     * All instances, for those who may read a range of their keys: see {@link InstanceKey}.
     *
     * @param freshness with {@link Freshness#LOCAL} another member may know a little more, and no leader is needed
     */
    public CompletionStage<Directory> directory(Caller caller, KeyRange range, Freshness freshness) {
        return replica.read(caller, Need.reading(range), freshness, Length.SHORT, store -> store.currentRevision())
                .thenCompose(revision ->
                        freshness == Freshness.LOCAL ? index() : index().thenCompose(any -> index.reaches(revision)));
    }

    /** All instances, with every change up to a revision that this member's store has; no leader is needed. */
    public CompletionStage<Directory> directory(Caller caller, KeyRange range, long revision) {
        return directory(caller, range, Freshness.LOCAL).thenCompose(allowed -> index.reaches(revision));
    }

    /** All instances as they were at a revision. */
    public CompletionStage<Directory> directoryAt(Caller caller, KeyRange range, long revision) {
        return replica.read(
                caller,
                Need.reading(range),
                Freshness.LOCAL,
                Length.LONG,
                store -> StoredInstances.at(store, revision).directory());
    }

    /** The newest revision at a moment, to a second. */
    public CompletionStage<Long> revisionAt(Caller caller, long millis) {
        return replica.read(
                caller, Need.USER, Freshness.LOCAL, Length.SHORT, store -> Math.max(1, store.revisionAt(millis)));
    }

    /** What the leader says of its {@link ExpiryBrake}, as JSON; empty as long as it does not hold. */
    public CompletionStage<Optional<String>> brake(Caller caller) {
        return BrakeNotice.said(replica, caller);
    }

    /** Lets those go that the {@link ExpiryBrake} holds. */
    public CompletionStage<Void> releaseBrake(Caller caller) {
        return BrakeNotice.release(replica, caller);
    }

    /** Tells what happens to the instances of a range, from a revision on; 0 for what happens from now on. */
    public Following follow(Caller caller, KeyRange range, long from, Following.Hearer hearer) {
        return new Following(replica, caller, range, from, hearer);
    }

    /**
     * What has happened to the instances of a range since a revision.
     *
     * @param most the newest so many are told
     */
    public CompletionStage<List<RegistryEvent>> events(Caller caller, KeyRange range, long from, int most) {
        return replica.read(
                caller,
                Need.reading(range),
                Freshness.LOCAL,
                Length.LONG,
                store -> StoredInstances.events(store, range, from, most));
    }

    /** Says who hears what happens, in its order and once {@link #directory} shows it; must not block. */
    public void onEvents(Consumer<List<RegistryEvent>> listener) {
        index.onEvents(listener);
    }
}
