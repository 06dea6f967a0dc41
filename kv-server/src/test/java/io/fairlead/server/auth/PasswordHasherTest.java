package io.fairlead.server.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests bcrypt password hashing and the queue of pending password checks. */
class PasswordHasherTest {
    private final PasswordHasher passwords = new PasswordHasher(4);

    private static <T> T awaitResult(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(60, TimeUnit.SECONDS);
    }

    @Test
    void only_the_hashed_password_is_accepted() throws Exception {
        ByteString hash = awaitResult(passwords.hashPassword("here", () -> false, "pässword"));

        assertThat(hash.toStringUtf8()).startsWith("$2a$04$");
        for (int i = 0; i < 2; i++) {
            assertThat(awaitResult(passwords.verify("here", () -> false, "pässword", hash)))
                    .isTrue();
            assertThat(awaitResult(passwords.verify("here", () -> false, "password", hash)))
                    .isFalse();
            assertThat(awaitResult(passwords.verify("here", () -> false, "", hash)))
                    .isFalse();
        }
        assertThat(awaitResult(passwords.verify("here", () -> false, "", ByteString.EMPTY)))
                .isFalse();
        assertThat(awaitResult(passwords.verify("here", () -> false, "x", ByteString.copyFromUtf8("no hash"))))
                .isFalse();
    }

    @Test
    void verification_handles_hashes_with_different_costs() throws Exception {
        ByteString hash = ByteString.copyFromUtf8("$2a$10$N9qo8uLOickgx2ZMRZoMyeIjZAgcfl7p92ldGxad68LJZdL17lhWy");

        assertThat(awaitResult(passwords.verify("here", () -> false, "some other", hash)))
                .isFalse();
        assertThat(awaitResult(passwords.verify(
                        "here", () -> false, "abc", awaitResult(passwords.hashPassword("here", () -> false, "abc")))))
                .isTrue();
    }

    /** Running bcrypt separately for each of the 1,000 requests would exceed the test's timeout. */
    @Test
    @Tag("extended")
    void queued_requests_with_the_same_password_share_one_check() throws Exception {
        ByteString hash = awaitResult(new PasswordHasher(13).hashPassword("here", () -> false, "secret"));
        List<CompletableFuture<Boolean>> checks = new ArrayList<>();
        for (int i = 0; i < 1000; i++) {
            checks.add(
                    passwords.verify("host " + i, () -> false, "secret", hash).toCompletableFuture());
        }
        var wrong = passwords.verify("here", () -> false, "guess", hash);

        assertThat(awaitResult(wrong)).isFalse();
        assertThat(checks).allMatch(CompletableFuture::join);
    }

    @Test
    void cancelled_request_is_not_hashed() {
        assertThatThrownBy(() -> awaitResult(passwords.hashPassword("here", () -> true, "x")))
                .hasCauseInstanceOf(RejectedExecutionException.class);
    }

    @Test
    void full_queue_still_admits_a_request_from_a_new_host() throws Exception {
        CompletableFuture<Boolean> isCancelled = new CompletableFuture<>();
        int queued = 0;
        for (int i = 0; i < 5000; i++) {
            queued += passwords
                            .hashPassword("host " + i % 10, isCancelled::join, "x")
                            .toCompletableFuture()
                            .isDone()
                    ? 0
                    : 1;
        }
        var lone = passwords.hashPassword("lone client", () -> false, "x");
        isCancelled.complete(true);

        assertThat(queued).isBetween(2000, 2500);
        assertThat(awaitResult(lone).isEmpty()).isFalse();
    }

    @Test
    @Tag("extended")
    void burst_from_one_host_does_not_starve_other_hosts() throws Exception {
        // The hashing threads block on this future until all requests are queued.
        CompletableFuture<Boolean> isCancelled = new CompletableFuture<>();
        AtomicInteger done = new AtomicInteger();
        List<CompletableFuture<?>> burst = new ArrayList<>();
        for (int i = 0; i < 500; i++) {
            burst.add(passwords
                    .hashPassword("flooder", isCancelled::join, "x")
                    .thenRun(done::incrementAndGet)
                    .toCompletableFuture());
        }

        // Count when the request is dequeued, so that the time to hash it does not matter.
        AtomicInteger doneBefore = new AtomicInteger();
        var lone = passwords.hashPassword(
                "lone client",
                () -> {
                    doneBefore.set(done.get());
                    return false;
                },
                "x");
        isCancelled.complete(false);
        awaitResult(lone);

        assertThat(doneBefore.get()).isLessThan(400);
        awaitResult(CompletableFuture.allOf(burst.toArray(CompletableFuture[]::new)));
    }
}
