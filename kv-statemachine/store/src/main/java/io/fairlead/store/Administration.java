package io.fairlead.store;

import io.fairlead.kv.KvStore;
import io.fairlead.kv.local.LocalMember;
import io.fairlead.kv.proto.AlarmType;
import io.fairlead.raft.Membership;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Member;
import io.fairlead.raft.runtime.ThreadWorkers;
import io.fairlead.raft.spi.Worker;
import io.fairlead.store.StoreException.Reason;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** The operations on a member as a whole: status, backups and membership. <b>Threads:</b> any; only {@link #close} blocks. */
final class Administration implements LocalMember.Listener {
    private static final long POLL_NANOS = 10_000_000;

    private final StoreMember member;
    private final Worker backups = new ThreadWorkers(StoreMember.THREAD_PREFIX).start("backup");
    private final CompletableFuture<RuntimeException> stopped = new CompletableFuture<>();

    /** The operations that the request timeout does not limit. */
    private final Set<CompletableFuture<?>> pending = ConcurrentHashMap.newKeySet();

    Administration(StoreMember member) {
        this.member = member;
        member.addListener(this);
    }

    @SuppressWarnings("CollectionUndefinedEquality") // Futures are compared by identity.
    private CompletableFuture<Boolean> newOperation() {
        CompletableFuture<Boolean> operation = new CompletableFuture<>();
        pending.add(operation);
        var unused = operation.whenComplete((done, failure) -> pending.remove(operation));
        RuntimeException cause = member.stopCause();
        if (cause != null) {
            operation.completeExceptionally(cause);
        }
        return operation;
    }

    @Override
    public void onStopped(RuntimeException cause) {
        pending.forEach(operation -> operation.completeExceptionally(cause));
        stopped.complete(cause);
    }

    CompletionStage<RuntimeException> stopped() {
        return stopped;
    }

    CompletionStage<Boolean> whenReady(Duration timeout) {
        CompletableFuture<Boolean> ready = newOperation();
        pollReady(ready, System.nanoTime(), TimeUnit.NANOSECONDS.convert(timeout));
        return ready;
    }

    private void pollReady(CompletableFuture<Boolean> ready, long startNanos, long timeoutNanos) {
        if (member.isReady()) {
            ready.complete(true);
        } else if (System.nanoTime() - startNanos >= timeoutNanos) {
            ready.completeExceptionally(
                    new StoreException(Reason.UNAVAILABLE, "the store is not ready: " + member.problem()));
        } else if (!ready.isDone()) {
            member.worker().schedule(POLL_NANOS, () -> pollReady(ready, startNanos, timeoutNanos));
        }
    }

    StoreStatus status() {
        RuntimeException cause = member.stopCause();
        Replica replica = member.replica();
        Configuration members = replica == null ? Configuration.empty() : replica.group.configuration();
        long leader =
                replica == null || cause != null ? 0 : replica.group.status().leader();
        String address = member.settings.address();
        Function<Member, String> addressOf =
                each -> replica != null && each.id() == replica.group.memberId() ? address : each.address();
        StoreStatus.State running = member.isReady() ? StoreStatus.State.READY : StoreStatus.State.UNAVAILABLE;
        return new StoreStatus(
                cause == null ? running : StoreStatus.State.STOPPED,
                address,
                members.member(leader).map(addressOf),
                members.members().stream().map(addressOf).sorted().toList(),
                member.revision(),
                Optional.ofNullable(cause == null ? problem() : cause.getMessage())
                        .filter(text -> !text.isEmpty()));
    }

    private String problem() {
        if (member.peek(store -> store.hasAlarm(AlarmType.CORRUPT), false)) {
            return "the members have different data, and no majority agrees: restore a backup";
        }
        String problem = member.problem();
        return problem.isEmpty() && member.peek(store -> store.hasAlarm(AlarmType.NOSPACE), false)
                ? "the store has reached maxBytes"
                : problem;
    }

    Map<String, Number> metrics() {
        Map<String, Number> values = new TreeMap<>();
        member.metrics.addTo(values);
        values.put("store.ready", member.isReady() ? 1L : 0L);
        values.put("store.revision", member.revision());
        values.put("store.compacted_revision", Math.max(0, member.peek(KvStore::compactedRevision, 0L)));
        values.put("store.keys", member.peek(KvStore::keyCount, 0L));
        values.put("store.bytes", member.peek(KvStore::dbSizeInUseBytes, 0L));
        values.put("store.max_bytes", member.settings.maxBytes());
        values.put("store.pending_operations", (long) member.requests.size());
        return Collections.unmodifiableMap(values);
    }

    CompletionStage<Boolean> backup(Path file, boolean linearizable) {
        Path target = file.toAbsolutePath().normalize();
        if (target.startsWith(member.settings.directory().resolve("data"))) {
            throw new IllegalArgumentException(
                    file + " is among the files of the store: choose another place for the backup");
        }
        return member.read(linearizable, false, store -> store).thenCompose(store -> {
            CompletableFuture<Boolean> written = newOperation();
            backups.execute(() -> {
                try {
                    Backups.write(store, target, written::isDone);
                    written.complete(true);
                } catch (IOException | RuntimeException | Error e) {
                    written.completeExceptionally(Failures.of(e));
                }
            });
            return written;
        });
    }

    /** Removes the member at an address, and returns whether there was one. */
    CompletionStage<Boolean> remove(String address) {
        boolean isSelf = address.equals(member.settings.address());
        return member.read(true, false, store -> true)
                .thenCompose(current ->
                        member.requests.submit(new PendingRequests.Request<Boolean>(member.requests, true, 0) {
                            @Override
                            void attempt(Replica replica) {
                                RaftGroup<?> group = replica.group;
                                long version = group.status().configurationIndex();
                                Configuration members = group.configuration();
                                long id = isSelf
                                        ? group.memberId()
                                        : members.members().stream()
                                                .filter(each -> each.address().equals(address))
                                                .mapToLong(Member::id)
                                                .findFirst()
                                                .orElse(0);
                                Membership rest = Membership.of(members).without(id);
                                if (id == 0) {
                                    succeed(false);
                                } else if (rest.voters().isEmpty()) {
                                    fail(Failures.lastMember());
                                } else {
                                    CompletionStage<?> change =
                                            isSelf ? group.leave() : group.changeMembership(rest, version);
                                    var unused = change.whenComplete((done, failure) -> finish(true, failure));
                                }
                            }
                        }));
    }

    void close() {
        backups.close();
    }
}
