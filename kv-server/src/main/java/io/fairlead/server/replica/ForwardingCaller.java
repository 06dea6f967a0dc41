package io.fairlead.server.replica;

import io.fairlead.server.limits.RetainedVersions;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The base class for every caller that wraps another. Most of {@link Caller}'s methods have defaults, so a wrapper that
 * omits one still compiles, and silently loses write throttling, backpressure or tracing.
 *
 * <p>A wrapper of {@link Caller#SERVER} does not have the server's permissions. <b>Threads:</b> any.
 */
public abstract class ForwardingCaller implements BuiltInCaller {
    private final Caller delegate;

    /** Creates a caller that forwards all methods to {@code delegate}. */
    protected ForwardingCaller(Caller delegate) {
        this.delegate = delegate;
    }

    @Override
    public String token() {
        return delegate.token();
    }

    @Override
    public String commonName() {
        return delegate.commonName();
    }

    @Override
    public String call() {
        return delegate.call();
    }

    @Override
    public @Nullable Protocol protocol() {
        return delegate.protocol();
    }

    @Override
    public String path() {
        return delegate.path();
    }

    @Override
    public @Nullable Owner owner() {
        return delegate.owner();
    }

    @Override
    public String traceParent() {
        return delegate.traceParent();
    }

    @Override
    public FloodGate.@Nullable Lane lane() {
        return delegate.lane();
    }

    @Override
    public void afterReadBarrier(Barriers barriers, Consumer<@Nullable Throwable> then) {
        delegate.afterReadBarrier(barriers, then);
    }

    @Override
    public Duration maxStaleness() {
        return delegate.maxStaleness();
    }

    @Override
    public void noteWrite() {
        delegate.noteWrite();
    }

    @Override
    public @Nullable Throwable featureLevelFailure() {
        return delegate.featureLevelFailure();
    }

    @Override
    public void reserveForWait(long keptBytes) {
        delegate.reserveForWait(keptBytes);
    }

    @Override
    public void noteRead(RetainedVersions.Version version) {
        delegate.noteRead(version);
    }

    @Override
    public String address() {
        return delegate.address();
    }

    @Override
    public boolean isProxy() {
        return delegate.isProxy();
    }

    @Override
    public boolean isCancelled() {
        return delegate.isCancelled();
    }

    @Override
    public boolean hasBackpressure() {
        return delegate.hasBackpressure();
    }

    @Override
    public void whenCaughtUp(Runnable action) {
        delegate.whenCaughtUp(action);
    }

    @Override
    public void whenCancelled(Runnable action) {
        delegate.whenCancelled(action);
    }
}
