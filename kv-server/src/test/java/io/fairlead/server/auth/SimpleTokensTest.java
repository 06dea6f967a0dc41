package io.fairlead.server.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KvError;
import io.fairlead.kv.auth.Accounts;
import io.fairlead.kv.proto.AuthState;
import io.fairlead.kv.proto.User;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the validity and expiry of simple authentication tokens. */
@SuppressWarnings("deprecation") // Deprecated only for applications.
class SimpleTokensTest {
    private static final Duration TTL = Duration.ofMinutes(5);

    private final ManualClock clock = new ManualClock();
    private final Accounts accounts = new Accounts();
    private final Tokens tokens = new SimpleTokens(TTL, clock, () -> clock.nanos, 10_000);

    /** A clock that the test advances manually. */
    private static final class ManualClock extends Clock {
        private Instant now = Instant.parse("2026-01-01T00:00:00Z");

        private long nanos;

        void advance(Duration time) {
            nanos += time.toNanos();
            now = now.plus(time);
        }

        @Override
        public Instant instant() {
            return now;
        }

        @Override
        public ZoneId getZone() {
            return ZoneOffset.UTC;
        }

        @Override
        public Clock withZone(ZoneId zone) {
            return this;
        }
    }

    @BeforeEach
    void enableAuthentication() {
        accounts.set(newAuthState(3, "a key"));
        accounts.put(newUser("ann", "hidden"));
    }

    private static AuthState newAuthState(long revision, String key) {
        return AuthState.newBuilder()
                .setEnabled(!key.isEmpty())
                .setRevision(revision)
                .setTokenKey(ByteString.copyFromUtf8(key))
                .build();
    }

    private static User newUser(String name, String password) {
        return User.newBuilder()
                .setName(ByteString.copyFromUtf8(name))
                .setPassword(ByteString.copyFromUtf8(password))
                .build();
    }

    private String issueToken() {
        return tokens.issue(newUser("ann", "hidden"), accounts.state()).orElseThrow();
    }

    private void assertTokenInvalid(Tokens member, String token) {
        assertThatThrownBy(() -> member.holder(token, accounts))
                .isInstanceOfSatisfying(
                        AuthException.class,
                        denied -> assertThat(denied.reason()).isEqualTo(KvError.INVALID_AUTH_TOKEN));
    }

    @Test
    void token_is_valid_on_every_member_and_after_a_restart() {
        String token = issueToken();

        assertThat(tokens.holder(token, accounts)).isEqualTo("ann");
        assertThat(new SimpleTokens(TTL, clock).holder(token, accounts)).isEqualTo("ann");
    }

    @Test
    void token_expires_only_after_being_unused_for_its_ttl() {
        String token = issueToken();
        for (int i = 0; i < 10; i++) {
            clock.advance(TTL.minusSeconds(1));
            assertThat(tokens.holder(token, accounts)).isEqualTo("ann");
        }

        clock.advance(TTL);

        assertTokenInvalid(tokens, token);
        assertTokenInvalid(tokens, token);
    }

    @Test
    void token_is_invalidated_by_password_change_key_change_or_user_deletion() {
        String token = issueToken();
        tokens.holder(token, accounts);

        accounts.put(newUser("ann", "another"));
        assertTokenInvalid(tokens, token);
        accounts.put(newUser("ann", "hidden"));
        assertThat(tokens.holder(token, accounts)).isEqualTo("ann");

        accounts.set(newAuthState(4, "another key"));
        assertTokenInvalid(tokens, token);
        accounts.set(newAuthState(4, "a key"));
        accounts.removeUser("ann");
        assertTokenInvalid(tokens, token);
    }

    @Test
    void truncated_or_modified_token_is_rejected() {
        String token = issueToken();
        accounts.put(newUser("bob", "hidden"));

        for (int length = 0; length < token.length(); length++) {
            assertTokenInvalid(tokens, token.substring(0, length));
        }
        for (int i = 0; i < token.length() - 1; i++) { // Skip the last Base64 character, which has unused bits.
            char other = token.charAt(i) == 'A' ? 'B' : 'A';
            assertTokenInvalid(tokens, token.substring(0, i) + other + token.substring(i + 1));
        }
        assertTokenInvalid(tokens, "byJWtJwZRrDYJkKH.42");
        assertTokenInvalid(tokens, "ä\u0000 ".repeat(1 << 18));
    }

    @Test
    void full_cache_evicts_the_user_with_the_most_tokens() {
        accounts.put(newUser("bob", "hidden"));
        String bobs = tokens.issue(newUser("bob", "hidden"), accounts.state()).orElseThrow();
        String anns = issueToken();
        clock.advance(TTL.minusSeconds(1));
        tokens.holder(bobs, accounts);
        tokens.holder(anns, accounts);

        for (int i = 0; i < 100; i++) {
            clock.advance(Duration.ofSeconds(1));
            tokens.holder(issueToken(), accounts);
        }

        assertThat(tokens.holder(bobs, accounts)).isEqualTo("bob");
        assertTokenInvalid(tokens, anns);
    }

    @Test
    void token_carries_its_auth_revision() {
        assertThat(tokens.revision(issueToken())).isEqualTo(3);
        assertThat(tokens.revision("none")).isZero();
    }

    @Test
    void token_in_use_survives_a_wall_clock_jump() {
        String token = issueToken();
        tokens.holder(token, accounts);

        clock.now = clock.now.plus(Duration.ofDays(1));

        assertThat(tokens.holder(token, accounts)).isEqualTo("ann");
    }
}
