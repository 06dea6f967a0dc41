package io.fairlead.examples;

import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.github.resilience4j.ratelimiter.RateLimiter;
import io.github.resilience4j.ratelimiter.RateLimiterConfig;
import io.github.resilience4j.ratelimiter.RequestNotPermitted;
import io.github.resilience4j.retry.Retry;
import io.github.resilience4j.retry.RetryConfig;
import java.time.Duration;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Guards calls with Resilience4j, as the rules for them say. */
public final class WithResilience4j {
    private WithResilience4j() {}

    /** The same call with what the rules ask for around it. Made once for each version of the rules: it counts calls. */
    public static <T> Supplier<T> guarded(String name, Rules rules, Supplier<T> call) {
        Supplier<T> guarded = call;
        if (rules.breaker() != null) {
            Rules.Breaker breaker = rules.breaker();
            guarded = CircuitBreaker.of(name, CircuitBreakerConfig.custom()
                            .failureRateThreshold(breaker.failurePercent())
                            .slidingWindowSize(breaker.ofCalls())
                            .minimumNumberOfCalls(breaker.ofCalls())
                            .waitDurationInOpenState(Duration.ofSeconds(breaker.openSeconds()))
                            .build())
                    .decorateSupplier(guarded);
        }
        if (rules.limit() != null) {
            guarded = RateLimiter.decorateSupplier(RateLimiter.of(name, RateLimiterConfig.custom()
                    .limitForPeriod(rules.limit().requests())
                    .limitRefreshPeriod(Duration.ofSeconds(rules.limit().perSeconds()))
                    .timeoutDuration(Duration.ZERO)
                    .build()), guarded);
        }
        if (rules.retry() != null) {
            guarded = Retry.decorateSupplier(Retry.of(name, RetryConfig.custom()
                    .maxAttempts(rules.retry().attempts())
                    .waitDuration(Duration.ofMillis(rules.retry().waitMillis()))
                    .ignoreExceptions(RequestNotPermitted.class)
                    .build()), guarded);
        }
        return guarded;
    }

    /** Makes 100 calls whenever the rules change, and says how many were let through. Argument: the members' URLs. */
    public static void main(String... args) throws InterruptedException {
        Follower.follow(args[0], json -> Rules.read(json).forEach((name, rules) -> {
            Supplier<String> call = guarded(name, rules, () -> "paid");
            long done = IntStream.range(0, 100).filter(i -> isDone(call)).count();
            System.out.println(name + ": " + done + " of 100 calls were let through");
        }));
    }

    private static boolean isDone(Supplier<String> call) {
        try {
            return call.get() != null;
        } catch (RequestNotPermitted e) {
            return false;
        }
    }
}
