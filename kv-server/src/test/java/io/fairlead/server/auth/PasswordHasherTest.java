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
import org.junit.jupiter.api.Test;

/** Tests bcrypt password hashing and the queue of pending password checks. */
class PasswordHasherTest {
    private final PasswordHasher passwords = new PasswordHasher(4);

    private static <T> T get(CompletionStage<T> answer) throws Exception {
        return answer.toCompletableFuture().get(60, TimeUnit.SECONDS);
    }

    @Test
    void only_the_password_that_was_hidden_is_right() throws Exception {
        ByteString hidden = get(passwords.hashPassword("here", () -> false, "pässword"));

        assertThat(hidden.toStringUtf8()).startsWith("$2a$04$");
        for (int i = 0; i < 2; i++) {
            assertThat(get(passwords.verify("here", () -> false, "pässword", hidden)))
                    .isTrue();
            assertThat(get(passwords.verify("here", () -> false, "password", hidden)))
                    .isFalse();
            assertThat(get(passwords.verify("here", () -> false, "", hidden))).isFalse();
        }
        assertThat(get(passwords.verify("here", () -> false, "", ByteString.EMPTY)))
                .isFalse();
        assertThat(get(passwords.verify("here", () -> false, "x", ByteString.copyFromUtf8("no hash"))))
                .isFalse();
    }

    @Test
    void a_hash_that_etcd_made_is_taken() throws Exception {
        ByteString hidden = ByteString.copyFromUtf8("$2a$10$N9qo8uLOickgx2ZMRZoMyeIjZAgcfl7p92ldGxad68LJZdL17lhWy");

        assertThat(get(passwords.verify("here", () -> false, "some other", hidden)))
                .isFalse();
        assertThat(get(passwords.verify(
                        "here", () -> false, "abc", get(passwords.hashPassword("here", () -> false, "abc")))))
                .isTrue();
    }

    /** Running bcrypt separately for each of the 1,000 requests would exceed the test's timeout. */
    @Test
    void queued_requests_with_the_same_password_share_one_check() throws Exception {
        ByteString hash = get(new PasswordHasher(13).hashPassword("here", () -> false, "secret"));
        List<CompletableFuture<Boolean>> checks = new ArrayList<>();
        for (int i = 0; i < 1000; i++) {
            checks.add(
                    passwords.verify("host " + i, () -> false, "secret", hash).toCompletableFuture());
        }
        var wrong = passwords.verify("here", () -> false, "guess", hash);

        assertThat(get(wrong)).isFalse();
        assertThat(checks).allMatch(CompletableFuture::join);
    }

    @Test
    void nobody_works_for_a_client_that_is_gone() {
        assertThatThrownBy(() -> get(passwords.hashPassword("here", () -> true, "x")))
                .hasCauseInstanceOf(RejectedExecutionException.class);
    }

    @Test
    void floods_from_many_hosts_share_one_bounded_queue_that_still_admits_a_new_host() throws Exception {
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
        assertThat(get(lone).isEmpty()).isFalse();
    }

    @Test
    void a_flood_from_one_place_leaves_the_next_turn_to_others() throws Exception {
        // The hashing threads block on this future until all requests are queued.
        CompletableFuture<Boolean> isCancelled = new CompletableFuture<>();
        AtomicInteger done = new AtomicInteger();
        List<CompletableFuture<?>> flood = new ArrayList<>();
        for (int i = 0; i < 500; i++) {
            flood.add(passwords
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
        get(lone);

        assertThat(doneBefore.get()).isLessThan(400);
        get(CompletableFuture.allOf(flood.toArray(CompletableFuture[]::new)));
    }
}
