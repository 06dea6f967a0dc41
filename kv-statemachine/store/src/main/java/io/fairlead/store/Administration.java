package io.fairlead.store;

import io.fairlead.raft.Membership;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Member;
import io.fairlead.raft.runtime.ThreadWorkers;
import io.fairlead.raft.spi.Worker;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The operations on a member as a whole: backups and membership. <b>Threads:</b> any; only {@link #close} blocks. */
final class Administration {

    private final StoreMember member;
    private final Worker backups = new ThreadWorkers(StoreMember.THREAD_PREFIX).start("backup");
    private final StoreState state;

    Administration(StoreMember member, StoreState state) {
        this.member = member;
        this.state = state;
    }

    CompletionStage<Boolean> backup(Path file, boolean linearizable) {
        Path target = file.toAbsolutePath().normalize();
        if (target.startsWith(member.settings.directory().resolve("data"))) {
            throw new IllegalArgumentException(
                    file + " is among the files of the store: choose another place for the backup");
        }
        return member.read(linearizable, false, store -> store).thenCompose(store -> {
            CompletableFuture<Boolean> written = state.newOperation();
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
                .thenCompose(current -> member.requests.submit(new ReplicaRequest<Boolean>(member.requests, true, 0) {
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
                            CompletionStage<?> change = isSelf ? group.leave() : group.changeMembership(rest, version);
                            var unused = change.whenComplete((done, failure) -> finish(true, failure));
                        }
                    }
                }));
    }

    void close() {
        backups.close();
    }
}
