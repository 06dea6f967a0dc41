package io.fairlead.server.replica;

import io.fairlead.server.common.Internal;
import io.fairlead.server.limits.RetainedVersions;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The context of a request: the client's identity, address and cancellation state. Every request to {@link Replica} has
 * a caller, so that deadlines, permissions, quotas and auditing are handled in one place. <b>Threads:</b> any.
 */
public interface Caller {
    /** The prefix of a token in the HTTP {@code Authorization} header. */
    String BEARER = "Bearer ";

    /** The server itself. */
    Caller SERVER = new Caller() {
        @Override
        public String address() {
            return "";
        }

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public void whenCancelled(Runnable action) {
            // The server never cancels.
        }
    };

    /** {@return the authentication token; empty if there is none} */
    default String token() {
        return "";
    }

    /** {@return the token in a header value, without the optional {@code Bearer} prefix; empty if there is none} */
    static String tokenIn(@Nullable CharSequence header) {
        if (header == null) {
            return "";
        }
        String value = header.toString().strip();
        return value.startsWith(BEARER) ? value.substring(BEARER.length()).strip() : value;
    }

    /** {@return the common name of the client certificate, or empty} It is the user name if there is no token. */
    default String commonName() {
        return "";
    }

    /** {@return the name of the operation in its protocol} */
    default String call() {
        return "";
    }

    /** {@return the client's protocol, whose anonymous role applies if there are no credentials; null if none does} */
    @Internal
    default @Nullable Protocol protocol() {
        return Protocol.ofCall(call());
    }

    /** {@return the path of an HTTP request, without its query; else empty} The audit log names it. */
    @Internal
    default String path() {
        return "";
    }

    /** {@return the owner that this caller is or wraps; null for a request} */
    @Internal
    default @Nullable Owner owner() {
        return null;
    }

    /** {@return the value of the W3C {@code traceparent} header; empty if there is none} */
    default String traceParent() {
        return "";
    }

    /** {@return the connection's write throttling state; null if it has only one request in flight at a time} */
    default FloodGate.@Nullable Lane lane() {
        return null;
    }

    /**
     * Runs a callback after a read barrier that starts after this call, as a linearizable read requires. Concurrent
     * callers may share a barrier.
     *
     * @param barriers starts the barrier; for a shared barrier, that of any caller may be used
     * @param then receives the failure, or null on success; called on any thread, must neither block nor throw
     */
    default void afterReadBarrier(Barriers barriers, Consumer<@Nullable Throwable> then) {
        behind(barriers, then);
    }

    /** @deprecated Use {@link #afterReadBarrier(Barriers, Consumer)}. */
    @Deprecated
    default void behind(Barriers barriers, Consumer<@Nullable Throwable> then) {
        barriers.begin().whenComplete((any, failure) -> then.accept(failure));
    }

    /** {@return the age of the data that this caller accepts when no quorum is reachable; zero for none} */
    @Internal
    default Duration maxStaleness() {
        return Duration.ZERO;
    }

    /** Called, before its stage completes, when a write of this caller has changed the store or may still do so. */
    default void noteWrite() {}

    /**
     * {@return why this request could not wait for a new cluster's feature level; null if it could} Its writes fail with
     * this error, because they may have been prepared for too low a level.
     */
    default @Nullable Throwable featureLevelFailure() {
        return null;
    }

    /**
     * Declares that the request is about to wait for a change, so that its memory counts as a subscription from now on.
     * Throws a {@code LimitExceededException} if there is no memory for it. {@link LongPoll} calls this.
     *
     * @param keptBytes the heap that the handler keeps while it waits, apart from the request itself
     */
    @Internal
    default void reserveForWait(long keptBytes) {}

    /** Called when the request reads a version of an index, which a streamed response then keeps in memory. */
    @Internal
    default void noteRead(RetainedVersions.Version version) {}

    /** {@return the client address, for logs; empty for internal calls} */
    String address();

    /** {@return whether {@link #address} is that of a trusted proxy that has not named its client} */
    @Internal
    default boolean isProxy() {
        return false;
    }

    /** {@return whether the request was cancelled or has timed out} Work that has not started can then be skipped. */
    default boolean isCancelled() {
        return hasGivenUp();
    }

    /** @deprecated Use {@link #isCancelled()}. */
    @Deprecated
    default boolean hasGivenUp() {
        return false;
    }

    /**
     * {@return whether backpressure applies: too many responses are unread, by this caller or in total} No reads should
     * be executed for the caller until that ends.
     */
    default boolean hasBackpressure() {
        return isBehind();
    }

    /** @deprecated Use {@link #hasBackpressure()}. */
    @Deprecated
    default boolean isBehind() {
        return false;
    }

    /**
     * Runs an action when some responses have been consumed or discarded. The caller may still be {@linkplain #hasBackpressure
     * under backpressure}.
     *
     * @param action called on any thread, must not block
     */
    default void whenCaughtUp(Runnable action) {
        action.run();
    }

    /**
     * Runs an action once if the request is cancelled before its response; immediately if it is cancelled already.
     *
     * @param action called on any thread, must not block; replaces the previous action
     */
    default void whenCancelled(Runnable action) {
        whenGivenUp(action);
    }

    /** @deprecated Use {@link #whenCancelled(Runnable)}. */
    @Deprecated
    default void whenGivenUp(Runnable action) {}
}
