package io.fairlead.cli.kvctl.client;

import io.fairlead.cli.kvctl.common.Sleeps;
import java.util.function.Supplier;

/** Slows a bulk operation down to the caller's rate limit. A refused request has no effect, so it is safe to repeat. */
public final class RateLimitRetry {
    private static final long PAUSE_MILLIS = 100;

    /** At least one minute. */
    private static final int MAX_ATTEMPTS = 600;

    private RateLimitRetry() {}

    public static <T> T call(Supplier<T> request) {
        for (int attempt = 1; ; attempt++) {
            try {
                return request.get();
            } catch (CallException e) {
                if (!e.isRateLimited() || attempt == MAX_ATTEMPTS) {
                    throw e;
                }
                Sleeps.sleepMillis(PAUSE_MILLIS);
            }
        }
    }
}
