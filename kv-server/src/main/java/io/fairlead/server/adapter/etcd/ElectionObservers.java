package io.fairlead.server.adapter.etcd;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.local.LockKeys;
import io.fairlead.kv.proto.Event;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.LeaderRequest;
import io.fairlead.kv.proto.LeaderResponse;
import io.fairlead.kv.proto.RangeResponse;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.rpc.Code;
import io.fairlead.server.rpc.Requests;
import io.fairlead.server.rpc.Responses;
import io.fairlead.server.rpc.RpcError;
import org.jspecify.annotations.Nullable;

/** Implements the Election service's Observe method, which streams each leader and the values it proclaims. */
record ElectionObservers(Replica replica, LockQueue queue, EtcdResponder responder) {
    Requests<LeaderRequest> observe(Caller caller, Responses responses) {
        return new Observer(caller, responses);
    }

    /**
     * One Observe call. Reads the leader, watches its key until it is deleted, and repeats.
     *
     * <p><b>Threads:</b> any, one step at a time; the current watch is guarded by this object.
     */
    private final class Observer implements Requests<LeaderRequest> {
        private final Caller caller;
        private final Responses responses;
        private final MemoryBudget.Account account = replica.memory().open(MemoryBudget.Use.SUBSCRIPTIONS);
        private final Runnable unregister;
        private boolean hasStarted;
        private @Nullable KeyWatch keyWatch;
        private boolean closed;

        Observer(Caller caller, Responses responses) {
            this.caller = caller;
            this.responses = responses;
            this.unregister =
                    replica.staleReads().quorum().register(() -> false, cause -> responses.fail(EtcdErrors.of(cause)));
        }

        @Override
        public void next(LeaderRequest request) {
            if (hasStarted) {
                return;
            }
            hasStarted = true;
            if (account.tryReserve(LockQueue.waiterBytes(request.getName(), ByteString.EMPTY))) {
                readLeader(request.getName());
            } else {
                responses.fail(EtcdErrors.of(account.exceeded()));
            }
        }

        private void readLeader(ByteString name) {
            queue.head(caller, name).whenComplete((found, failure) -> {
                if (failure != null) {
                    responses.fail(
                            new RpcError(Code.UNKNOWN, EtcdErrors.of(failure).message()));
                } else if (found.getKvsCount() == 0) {
                    KeyRange all = KeyRange.ofPrefix(LockKeys.prefixOf(name).toByteArray());
                    watchUntil(name, all, found, Event.EventType.PUT);
                } else {
                    sendLeader(found.getHeader().getRevision(), found.getKvs(0));
                    KeyRange leader = KeyRange.of(found.getKvs(0).getKey().toByteArray());
                    watchUntil(name, leader, found, Event.EventType.DELETE);
                }
            });
        }

        /** Sends each new value until an event of type {@code endEventType} occurs, then reads the leader again. */
        private synchronized void watchUntil(
                ByteString name, KeyRange range, RangeResponse since, Event.EventType endEventType) {
            if (closed) {
                return;
            }
            boolean[] ended = new boolean[1];
            Runnable restart = () -> {
                if (!ended[0]) {
                    ended[0] = true;
                    stopWatching();
                    readLeader(name);
                }
            };
            keyWatch = new KeyWatch(
                    replica,
                    caller,
                    range,
                    since.getHeader().getRevision() + 1,
                    event -> {
                        if (event.getType() == endEventType) {
                            restart.run();
                        } else if (!ended[0] && event.getType() == Event.EventType.PUT) {
                            sendLeader(event.getKv().getModRevision(), event.getKv());
                        }
                    },
                    restart,
                    responses::fail,
                    this::isReady);
        }

        private boolean isReady(Runnable resume) {
            if (!EtcdLimits.UNREAD_EVENTS.isExceededBy(responses.waitingBytes())) {
                return true;
            }
            responses.whenDrained(resume);
            return false;
        }

        private synchronized void stopWatching() {
            if (keyWatch != null) {
                keyWatch.close();
                keyWatch = null;
            }
        }

        private void sendLeader(long revision, KeyValue leader) {
            responses.send(LeaderResponse.newBuilder()
                    .setHeader(responder.header(revision))
                    .setKv(leader)
                    .build()
                    .toByteArray());
        }

        @Override
        public synchronized void closed() {
            closed = true;
            unregister.run();
            account.close();
            stopWatching();
        }
    }
}
