package io.fairlead.kv;

/**
 * The errors that the store returns. Where etcd has the same error, the gRPC status code and the message are identical
 * to etcd's, because clients compare them.
 */
public enum KvError {
    KEY_NOT_PROVIDED(Code.INVALID_ARGUMENT, "key is not provided"),
    KEY_NOT_FOUND(Code.INVALID_ARGUMENT, "key not found"),
    VALUE_PROVIDED(Code.INVALID_ARGUMENT, "value is provided"),
    LEASE_PROVIDED(Code.INVALID_ARGUMENT, "lease is provided"),
    TOO_MANY_OPS(Code.INVALID_ARGUMENT, "too many operations in txn request"),
    DUPLICATE_KEY(Code.INVALID_ARGUMENT, "duplicate key given in txn request"),
    INVALID_SORT_OPTION(Code.INVALID_ARGUMENT, "invalid sort option"),
    REQUEST_TOO_LARGE(Code.INVALID_ARGUMENT, "request is too large"),
    INVALID_ALARM(Code.INVALID_ARGUMENT, "invalid alarm request"),
    MALFORMED_COMMAND(Code.INVALID_ARGUMENT, "malformed request"),
    COMPACTED(Code.OUT_OF_RANGE, "mvcc: required revision has been compacted"),
    FUTURE_REVISION(Code.OUT_OF_RANGE, "mvcc: required revision is a future revision"),
    NO_SPACE(Code.RESOURCE_EXHAUSTED, "mvcc: database space exceeded"),
    LEASE_NOT_FOUND(Code.NOT_FOUND, "requested lease not found"),
    LEASE_EXISTS(Code.FAILED_PRECONDITION, "lease already exists"),
    LEASE_TTL_TOO_LARGE(Code.OUT_OF_RANGE, "too large lease TTL"),
    LEADER_CHANGED(Code.UNAVAILABLE, "leader changed"),
    /** The response would be too large. The request had no effect. */
    RESPONSE_TOO_LARGE(Code.RESOURCE_EXHAUSTED, "response is too large, request fewer keys at a time"),
    /** The request was fully executed, but its response is too large to return. */
    DONE_RESPONSE_TOO_LARGE(Code.RESOURCE_EXHAUSTED, "request was executed, but its response is too large"),
    /** The request exceeds a limit that is set for a user or a key prefix. */
    LIMIT_EXCEEDED(Code.RESOURCE_EXHAUSTED, "limit exceeded"),
    MALFORMED_LIMIT(Code.INVALID_ARGUMENT, "malformed limit"),
    CORRUPT(Code.DATA_LOSS, "corrupt cluster"),
    UNIMPLEMENTED(Code.UNIMPLEMENTED, "not implemented"),
    AUTH_NOT_ENABLED(Code.FAILED_PRECONDITION, "authentication is not enabled"),
    AUTH_FAILED(Code.INVALID_ARGUMENT, "authentication failed, invalid user ID or password"),
    INVALID_AUTH_TOKEN(Code.UNAUTHENTICATED, "invalid auth token"),
    /** Users or roles have changed since the token was issued. */
    AUTH_OLD_REVISION(Code.INVALID_ARGUMENT, "revision of auth store is old"),
    USER_EMPTY(Code.INVALID_ARGUMENT, "user name is empty"),
    USER_EXISTS(Code.FAILED_PRECONDITION, "user name already exists"),
    USER_NOT_FOUND(Code.FAILED_PRECONDITION, "user name not found"),
    ROLE_EMPTY(Code.INVALID_ARGUMENT, "role name is empty"),
    ROLE_EXISTS(Code.FAILED_PRECONDITION, "role name already exists"),
    ROLE_NOT_FOUND(Code.FAILED_PRECONDITION, "role name not found"),
    ROLE_NOT_GRANTED(Code.FAILED_PRECONDITION, "role is not granted to the user"),
    NAME_TOO_LONG(Code.INVALID_ARGUMENT, "the name has more than 1024 bytes"),
    PERMISSION_NOT_GIVEN(Code.INVALID_ARGUMENT, "permission not given"),
    PERMISSION_NOT_GRANTED(Code.FAILED_PRECONDITION, "permission is not granted to the role"),
    PERMISSION_DENIED(Code.PERMISSION_DENIED, "permission denied"),
    INVALID_AUTH_MANAGEMENT(Code.INVALID_ARGUMENT, "invalid auth management"),
    ROOT_USER_MISSING(Code.FAILED_PRECONDITION, "root user does not exist"),
    ROOT_ROLE_MISSING(Code.FAILED_PRECONDITION, "root user does not have root role"),
    /** The request needs a higher {@link FeatureLevel} than the cluster has. */
    NOT_CAPABLE(Code.FAILED_PRECONDITION, "not capable"),
    /** A key with its value, a user or a role would be larger than its limit. */
    ITEM_TOO_LARGE(Code.INVALID_ARGUMENT, "limit exceeded"),
    /** The total of a built-in limit is reached. A retry fails until data is deleted or the limit is raised. */
    CAPACITY_EXCEEDED(Code.RESOURCE_EXHAUSTED, "limit exceeded"),
    /** The sum of a counter and the added number does not fit into 64 bits. */
    COUNTER_OVERFLOW(Code.OUT_OF_RANGE, "the counter would overflow"),
    /** A numbered write was not applied and never will be. */
    WRITE_SKIPPED(Code.FAILED_PRECONDITION, "the write was not applied"),
    /** The store no longer knows whether an earlier attempt of a numbered write was applied. */
    RESULT_DROPPED(Code.FAILED_PRECONDITION, "too many store clients are writing to keep all results");

    private final int code;
    private final String message;

    KvError(int code, String message) {
        this.code = code;
        this.message = "etcdserver: " + message;
    }

    /** Returns the numeric gRPC status code. */
    public int grpcCode() {
        return code;
    }

    /** Returns the gRPC status message. */
    public String message() {
        return message;
    }

    /** The numeric gRPC status codes. */
    private static final class Code {
        static final int INVALID_ARGUMENT = 3;
        static final int NOT_FOUND = 5;
        static final int PERMISSION_DENIED = 7;
        static final int RESOURCE_EXHAUSTED = 8;
        static final int FAILED_PRECONDITION = 9;
        static final int OUT_OF_RANGE = 11;
        static final int UNIMPLEMENTED = 12;
        static final int UNAVAILABLE = 14;
        static final int DATA_LOSS = 15;
        static final int UNAUTHENTICATED = 16;

        private Code() {}
    }
}
