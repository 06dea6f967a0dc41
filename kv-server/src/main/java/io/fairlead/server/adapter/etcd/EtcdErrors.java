package io.fairlead.server.adapter.etcd;

import io.fairlead.kv.KvError;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.mvcc.ReadAbortedException;
import io.fairlead.kv.mvcc.StoreClosedException;
import io.fairlead.server.auth.AuthException;
import io.fairlead.server.auth.NoTokenException;
import io.fairlead.server.common.Failures;
import io.fairlead.server.limits.LimitExceededException;
import io.fairlead.server.members.MemberException;
import io.fairlead.server.replica.RefusedException;
import io.fairlead.server.replica.ReplicaException;
import io.fairlead.server.replica.StoreLimits;
import io.fairlead.server.rpc.Code;
import io.fairlead.server.rpc.RpcError;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** etcd's errors. Clients compare the message text, so nothing may be added to it. */
final class EtcdErrors {
    private static final Logger LOG = LoggerFactory.getLogger(EtcdErrors.class);

    static final RpcError NO_LEADER = new RpcError(Code.UNAVAILABLE, "etcdserver: no leader");
    static final RpcError TIMED_OUT = new RpcError(Code.UNAVAILABLE, "etcdserver: request timed out");
    static final RpcError LEADER_CHANGED = new RpcError(Code.UNAVAILABLE, "etcdserver: leader changed");
    static final RpcError STOPPED = new RpcError(Code.UNAVAILABLE, "etcdserver: server stopped");
    static final RpcError TOO_MANY_REQUESTS = new RpcError(Code.RESOURCE_EXHAUSTED, "etcdserver: too many requests");
    static final RpcError TOO_LARGE = new RpcError(Code.INVALID_ARGUMENT, "etcdserver: request is too large");
    static final RpcError GIVEN_UP = new RpcError(Code.DEADLINE_EXCEEDED, "context deadline exceeded");

    private EtcdErrors() {}

    /** Converts a store error. */
    static RpcError of(KvResult refused) {
        StoreLimits.countEtcdError(refused.error());
        return new RpcError(Code.of(refused.error().grpcCode()), refused.errorMessage());
    }

    /** Converts a store error. */
    static RpcError of(KvError error) {
        StoreLimits.countEtcdError(error);
        return new RpcError(Code.of(error.grpcCode()), error.message());
    }

    /** Converts a failure to the error that etcd returns in the same situation. */
    static RpcError of(Throwable failure) {
        Throwable cause = Failures.unwrap(failure);
        if (cause instanceof RefusedException rejected) {
            return new RpcError(of(rejected.reason()).code(), String.valueOf(rejected.getMessage()));
        }
        if (cause instanceof RequestException refused) {
            return refused.error();
        }
        if (cause instanceof AuthException denied) {
            return of(denied.reason());
        }
        if (cause instanceof NoTokenException) {
            return new RpcError(Code.UNKNOWN, String.valueOf(cause.getMessage()));
        }
        if (cause instanceof ReplicaException known) {
            return switch (known.reason()) {
                case NO_LEADER, INCOMPLETE -> NO_LEADER;
                case LEADER_CHANGED -> LEADER_CHANGED;
                case TIMED_OUT -> TIMED_OUT;
                case OVERLOADED -> TOO_MANY_REQUESTS;
                case LIMITED -> new RpcError(Code.RESOURCE_EXHAUSTED, String.valueOf(known.getMessage()));
                case TOO_LARGE -> TOO_LARGE;
                case GIVEN_UP -> GIVEN_UP;
                case STOPPED -> STOPPED;
            };
        }
        if (cause instanceof LimitExceededException exceeded) {
            return new RpcError(Code.RESOURCE_EXHAUSTED, exceeded.getMessage());
        }
        if (cause instanceof ReadAbortedException aborted) {
            return new RpcError(Code.RESOURCE_EXHAUSTED, String.valueOf(aborted.getMessage()));
        }
        if (cause instanceof StoreClosedException) {
            return STOPPED;
        }
        if (cause instanceof RejectedExecutionException) {
            return TOO_MANY_REQUESTS;
        }
        if (cause instanceof MemberException refused) {
            return of(refused.reason());
        }
        LOG.error("etcd API request failed unexpectedly; the client receives INTERNAL", cause);
        return new RpcError(Code.INTERNAL, "internal error: " + cause);
    }

    /** Converts a membership error. etcd returns some of these as UNKNOWN, and clients expect that. */
    private static RpcError of(MemberException.Reason reason) {
        return switch (reason) {
            case BAD_URLS -> new RpcError(Code.INVALID_ARGUMENT, "etcdserver: given member URLs are invalid");
            case KNOWN_URLS -> new RpcError(Code.FAILED_PRECONDITION, "etcdserver: Peer URLs already exists");
            case TOO_MANY_LEARNERS ->
                new RpcError(Code.FAILED_PRECONDITION, "etcdserver: too many learner members in cluster");
            case TOO_FEW_STARTED ->
                new RpcError(Code.UNKNOWN, "etcdserver: re-configuration failed due to not enough started members");
            case UNHEALTHY -> new RpcError(Code.UNAVAILABLE, "etcdserver: unhealthy cluster");
            case NOT_FOUND -> new RpcError(Code.NOT_FOUND, "etcdserver: member not found");
            case NOT_A_LEARNER ->
                new RpcError(Code.FAILED_PRECONDITION, "etcdserver: can only promote a learner member");
            case LEARNER_BEHIND ->
                new RpcError(
                        Code.FAILED_PRECONDITION,
                        "etcdserver: can only promote a learner member which is in sync with leader");
            case NOT_LEADER -> new RpcError(Code.FAILED_PRECONDITION, "etcdserver: not leader");
            case BAD_SUCCESSOR -> new RpcError(Code.FAILED_PRECONDITION, "etcdserver: bad leader transferee");
            case NOT_HANDED_OVER ->
                new RpcError(Code.UNKNOWN, "etcdserver: request timed out, leader transfer took too long");
        };
    }
}
