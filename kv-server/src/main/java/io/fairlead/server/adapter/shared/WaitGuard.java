package io.fairlead.server.adapter.shared;

import io.fairlead.kv.KeyRange;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.auth.Rights;
import io.fairlead.server.limits.WorkerPools;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.ForwardingCaller;
import io.fairlead.server.replica.LongPoll.ChangeSource;
import io.fairlead.server.replica.LongPoll.Waiter;
import io.fairlead.server.replica.Owner;
import io.fairlead.server.replica.Replica;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Applies a caller's limits and permissions to a long poll that waits on a watch of the server. The wait counts as one of
 * the caller's watches. It is refused when the caller can no longer see anything, and canceled when the caller can see
 * more or less than before.
 *
 * <p><b>Threads:</b> any; nothing blocks.
 */
public final class WaitGuard {
    /** No watch reports a change of permissions or the expiry of a token. */
    private static final long CHECK_INTERVAL_MILLIS = 500;

    private final Replica replica;
    private final Set<Wait> waits = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean isScheduled = new AtomicBoolean();

    /**
     * What a request waits for.
     *
     * @param range names the request in limits and in the audit log
     * @param visible returns the ranges in which a user with given permissions can see changes
     */
    public record Scope(KeyRange range, Function<Rights, List<KeyRange>> visible) {
        /** Whether two sets of permissions show the same ranges. */
        public boolean isSameFor(Rights one, Rights other) {
            if (one == other) {
                return true;
            }
            List<KeyRange> first = visible.apply(one);
            List<KeyRange> second = visible.apply(other);
            boolean isSame = first.size() == second.size();
            for (int i = 0; isSame && i < first.size(); i++) {
                isSame = Arrays.equals(first.get(i).from(), second.get(i).from())
                        && Arrays.equals(first.get(i).to(), second.get(i).to());
            }
            return isSame;
        }
    }

    /** Creates a guard for the callers of {@code replica}. */
    public WaitGuard(Replica replica) {
        this.replica = replica;
    }

    /** Returns the caller of a request that may wait for longer than its login token is valid. */
    public Caller outlivingLogin(Caller caller) {
        return caller.token().isEmpty() ? caller : withOwner(replica, caller);
    }

    /** Returns a caller whose permissions outlive its login token. Unlike its bare owner, it can still be canceled. */
    public static Caller withOwner(Replica replica, Caller caller) {
        Owner owner = replica.ownerOf(caller).owner();
        return new ForwardingCaller(caller) {
            @Override
            public @Nullable Owner owner() {
                return owner;
            }
        };
    }

    /**
     * Guards the waits on a source.
     *
     * @param rights the permissions for which the source was made
     */
    public <T> ChangeSource<T> guard(Caller caller, Rights rights, Scope scope, ChangeSource<T> source) {
        return waiter -> {
            Runnable uncount = replica.countWatch(caller, scope.range);
            Runnable unsubscribe;
            try {
                unsubscribe = source.subscribe(waiter);
            } catch (RuntimeException e) {
                uncount.run();
                throw e;
            }
            Wait wait = new Wait(caller, rights, scope, waiter);
            if (rights != Rights.ALL) {
                waits.add(wait);
                schedule();
            }
            return () -> {
                waits.remove(wait);
                uncount.run();
                unsubscribe.run();
            };
        };
    }

    private void schedule() {
        if (!waits.isEmpty() && !isScheduled.getAndSet(true)) {
            CompletableFuture.delayedExecutor(CHECK_INTERVAL_MILLIS, TimeUnit.MILLISECONDS, WorkerPools.RENDER)
                    .execute(() -> {
                        try {
                            waits.forEach(Wait::check);
                        } finally {
                            isScheduled.set(false);
                            schedule();
                        }
                    });
        }
    }

    /** Only one check runs at a time. */
    private final class Wait {
        private final Caller caller;
        private final Scope scope;
        private final Waiter<?> waiter;
        private Rights checked;

        Wait(Caller caller, Rights rights, Scope scope, Waiter<?> waiter) {
            this.caller = caller;
            this.checked = rights;
            this.scope = scope;
            this.waiter = waiter;
        }

        void check() {
            Rights now = replica.rights(caller);
            if (now != Rights.NONE && scope.isSameFor(checked, now)) {
                checked = now;
                return;
            }
            waits.remove(this);
            Need need = (rights, attached) -> !scope.visible.apply(rights).isEmpty();
            var unused = replica.require(caller, new Need.OnRange(scope.range, need))
                    .whenComplete((any, refusal) -> {
                        if (refusal == null) {
                            waiter.cancel();
                        } else {
                            waiter.fail(refusal);
                        }
                    });
        }
    }
}
