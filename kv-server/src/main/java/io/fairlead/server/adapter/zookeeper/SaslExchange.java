package io.fairlead.server.adapter.zookeeper;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.ByteString;
import io.fairlead.kv.auth.Accounts;
import io.fairlead.kv.proto.User;
import io.fairlead.server.auth.SaslSecrets;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The SASL steps of one connection. The protocol has no error text, so the cause of a failure is logged. */
final class SaslExchange {
    /** The first byte of every initial GSSAPI token (RFC 2743). */
    private static final byte GSSAPI_TAG = 0x60;

    private final ConnectionContext shared;
    private final ConnectionCredentials credentials;
    private @Nullable String nonce;

    SaslExchange(ConnectionContext shared, ConnectionCredentials credentials) {
        this.shared = shared;
        this.credentials = credentials;
    }

    /** Returns the server's next token; empty if authentication has failed. */
    CompletionStage<Optional<String>> next(ByteString token) {
        String sent = nonce;
        nonce = null;
        if (!shared.options().hasSasl()) {
            return completedFuture(fail("SASL is disabled by --zookeeper-sasl=false"));
        }
        if (sent == null && token.isEmpty()) {
            nonce = DigestMd5.newNonce();
            return completedFuture(Optional.of(DigestMd5.challenge(nonce)));
        }
        if (sent == null) {
            return completedFuture(fail((token.byteAt(0) == GSSAPI_TAG ? "Kerberos (GSSAPI)" : "the client's mechanism")
                    + " is not supported; use DIGEST-MD5"));
        }
        DigestMd5 response;
        try {
            response = DigestMd5.parse(token, sent);
        } catch (IllegalArgumentException e) {
            return completedFuture(fail(String.valueOf(e.getMessage())));
        }
        return credentials.addSasl(response).thenApply(isAccepted -> conclude(response, isAccepted));
    }

    /** An unknown name is not logged, because it may be a password or a token in the wrong field. */
    private Optional<String> conclude(DigestMd5 response, boolean isAccepted) {
        User user = shared.replica().accounts().user(response.user());
        if (user == null) {
            return fail("the user does not exist; add it with kvctl user add");
        }
        if (Accounts.isSpecial(user)) {
            return fail("SASL needs a user with a password; send an API token with addauth digest");
        }
        Optional<ByteString> secret = SaslSecrets.of(user);
        if (secret.isEmpty()) {
            return fail("the user " + response.user() + " has no SASL secret; set its password again with kvctl user"
                    + " passwd, after all members are upgraded and have --zookeeper-port");
        }
        return isAccepted && response.proves(secret.get())
                ? secret.map(response::confirmation)
                : fail("wrong password for the user " + response.user());
    }

    private Optional<String> fail(String cause) {
        RefusalLog.log("SASL authentication failed: " + cause, credentials.address());
        return Optional.empty();
    }
}
