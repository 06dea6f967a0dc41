package io.fairlead.server.consul;

import static io.fairlead.server.replica.StoreOps.delete;
import static io.fairlead.server.replica.StoreOps.put;
import static io.fairlead.server.replica.StoreOps.unchanged;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvCommand;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.proto.DeleteRangeRequest;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.ResponseHeader;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.proto.TxnResponse;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.RefusedException;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import io.fairlead.server.web.WebException;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Changes Consul's keys: reads what a request is about, works out what it comes to, and writes that if nothing has changed
 * meanwhile; else it begins anew.
 *
 * <p><b>Threads:</b> any; nothing blocks.
 */
final class Keys {
    private static final int ATTEMPTS = 64;

    private final Replica replica;
    private final KeyNames names;

    Keys(Replica replica, KeyNames names) {
        this.replica = replica;
        this.names = names;
    }

    /** Reads keys, for one who may. */
    <T> CompletionStage<T> read(Caller caller, List<KeyStep> steps, Freshness freshness, Function<KeyTable, T> read) {
        return replica.read(caller, needOf(steps), freshness, Length.LONG, store -> read.apply(table(store)));
    }

    private KeyTable table(KvStore store) {
        return new KeyTable(store, names);
    }

    /** What a caller needs for some steps. */
    private Need needOf(List<KeyStep> steps) {
        TxnRequest.Builder needs = TxnRequest.newBuilder();
        for (KeyStep step : steps) {
            if (!step.isOfMany()) {
                String name = names.inStore(step.key());
                needs.addSuccess(
                        step.isRead() ? reading(KeyRange.of(name.getBytes(UTF_8))) : put(name, ByteString.EMPTY, 0));
                continue;
            }
            for (KeyRange range : names.below(step.key())) {
                needs.addSuccess(step.isRead() ? reading(range) : deleting(range));
            }
        }
        return needs.getSuccessCount() == 0 ? Need.USER : Need.of(needs.build());
    }

    private static RequestOp reading(KeyRange range) {
        RangeRequest.Builder read = RangeRequest.newBuilder().setKey(KeyTable.startOf(range));
        return RequestOp.newBuilder()
                .setRequestRange(range.isSingle() ? read : read.setRangeEnd(KeyTable.endOf(range)))
                .build();
    }

    private static RequestOp deleting(KeyRange range) {
        return RequestOp.newBuilder()
                .setRequestDeleteRange(DeleteRangeRequest.newBuilder()
                        .setKey(KeyTable.startOf(range))
                        .setRangeEnd(KeyTable.endOf(range)))
                .build();
    }

    /** Does some steps, all or none. */
    CompletionStage<Outcome> change(Caller caller, List<KeyStep> steps) {
        return change(caller, steps, Freshness.LOCAL, ATTEMPTS);
    }

    private CompletionStage<Outcome> change(Caller caller, List<KeyStep> steps, Freshness freshness, int attempts) {
        if (attempts == 0) {
            throw new WebException(503, "others change the same keys all the time, try again");
        }
        boolean readsOnly = steps.stream().allMatch(KeyStep::isRead);
        return replica.read(
                        caller,
                        needOf(steps),
                        readsOnly ? Freshness.LINEARIZABLE : freshness,
                        Length.LONG,
                        store -> worked(store, steps))
                .thenCompose(work -> {
                    if (work.outcome.isRefused() || work.request == null) {
                        // What this member has may be old: only what the leader confirms is a refusal.
                        return freshness == Freshness.LOCAL && !readsOnly
                                ? change(caller, steps, Freshness.LINEARIZABLE, attempts - 1)
                                : CompletableFuture.completedFuture(work.outcome);
                    }
                    return replica.write(caller, KvCommand.Kind.TXN, work.request)
                            .thenCompose(result -> {
                                TxnResponse response = RefusedException.unlessDone(result)
                                        .toMessage(ResponseHeader.getDefaultInstance(), TxnResponse.parser());
                                return response.getSucceeded()
                                        ? CompletableFuture.completedFuture(work.outcome.at(result.revision()))
                                        : change(caller, steps, Freshness.LINEARIZABLE, attempts - 1);
                            });
                });
    }

    /** What steps come to, and what has to be written; null if that is nothing. */
    private record Work(Outcome outcome, @Nullable TxnRequest request) {}

    private Work worked(KvStore store, List<KeyStep> steps) {
        SortedMap<String, KeyState> before = table(store).of(steps);
        SortedMap<String, KeyState> now = new TreeMap<>();
        before.forEach((key, state) -> now.put(key, state.copy()));
        Map<String, Session> sessions = Sessions.named(store, steps);
        Outcome outcome = new Evaluation(now, sessions).of(steps);
        return outcome.isRefused() ? new Work(outcome, null) : new Work(outcome, request(before, now, sessions));
    }

    private @Nullable TxnRequest request(
            SortedMap<String, KeyState> before, SortedMap<String, KeyState> now, Map<String, Session> sessions) {
        TxnRequest.Builder request = TxnRequest.newBuilder();
        now.forEach((key, state) -> {
            KeyState old = before.getOrDefault(key, new KeyState(key));
            write(request, old, state, sessions);
        });
        return request.getSuccessCount() == 0 ? null : request.build();
    }

    private void write(TxnRequest.Builder request, KeyState old, KeyState state, Map<String, Session> sessions) {
        String name = names.inStore(state.key);
        boolean isMarked = old.flags != state.flags || old.locks != state.locks;
        boolean isLocked = !String.valueOf(old.session).equals(String.valueOf(state.session));
        boolean isWritten = state.isThere()
                && (!old.isThere()
                        || !old.value.equals(state.value)
                        || old.lease != state.lease
                        || isMarked
                        || isLocked);
        boolean isDeleted = old.isThere() && !state.isThere();
        if (!isWritten && !isDeleted) {
            return;
        }
        request.addCompare(unchanged(name, old.modified));
        if (isWritten) {
            request.addSuccess(put(name, state.value, state.lease));
        } else {
            request.addSuccess(delete(name));
        }
        if (isMarked) {
            request.addCompare(unchanged(KeyNames.MARKS + state.key, old.marked));
            ByteString marks = KeyNames.bytes(Marks.write(new KeyTable.Beside(state.flags, state.locks)));
            request.addSuccess(
                    state.flags == 0 && state.locks == 0
                            ? delete(KeyNames.MARKS + state.key)
                            : put(KeyNames.MARKS + state.key, marks, 0));
        }
        if (isLocked) {
            writeLock(request, old, state, sessions);
        }
    }

    private static void writeLock(
            TxnRequest.Builder request, KeyState old, KeyState state, Map<String, Session> sessions) {
        request.addCompare(unchanged(KeyNames.HELD + state.key, old.held));
        Session session = state.session == null ? null : sessions.get(state.session);
        if (session == null) {
            request.addSuccess(delete(KeyNames.HELD + state.key)).addSuccess(delete(KeyNames.RESTING + state.key));
            return;
        }
        ByteString holder = KeyNames.bytes(session.id());
        request.addCompare(unchanged(KeyNames.SESSIONS + session.id(), session.revision()));
        request.addSuccess(put(KeyNames.HELD + state.key, holder, session.lease()));
        if (session.restLease() != 0) {
            request.addSuccess(put(KeyNames.RESTING + state.key, holder, session.restLease()));
        }
    }
}
