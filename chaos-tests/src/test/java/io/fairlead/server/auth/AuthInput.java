package io.fairlead.server.auth;

import com.google.protobuf.ByteString;
import io.fairlead.chaos.input.Decoder;
import io.fairlead.kv.auth.Accounts;
import io.fairlead.kv.proto.AuthState;
import io.fairlead.kv.proto.User;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;

/** Fuzz targets for authentication tokens. */
@SuppressWarnings("deprecation") // Deprecated only for applications.
public final class AuthInput {
    private static final User ANN =
            User.newBuilder().setName(ByteString.copyFromUtf8("ann")).build();

    private AuthInput() {}

    /** Returns fuzz targets for simple tokens and JWTs. */
    public static List<Decoder> decoders() throws IOException {
        Path secret = Files.createTempFile("secret", "");
        try {
            Files.writeString(secret, "a secret that servers have in common");
            return List.of(
                    tokenFuzzTarget("simple"), tokenFuzzTarget("jwt,sign-method=HS256,ttl=24h,priv-key=" + secret));
        } finally {
            Files.delete(secret);
        }
    }

    private static Decoder tokenFuzzTarget(String setting) {
        Accounts accounts = new Accounts();
        accounts.set(AuthState.newBuilder()
                .setEnabled(true)
                .setRevision(7)
                .setTokenKey(ByteString.copyFromUtf8("a key"))
                .build());
        accounts.put(ANN);
        Tokens tokens = Tokens.of(setting, Duration.ofDays(1), Clock.systemUTC());
        return Decoder.withTextSamples(
                "tokens: " + setting.substring(0, setting.indexOf(',') < 0 ? setting.length() : setting.indexOf(',')),
                AuthException.class,
                input -> {
                    String token = new String(input, StandardCharsets.UTF_8);
                    var unusedRevision = tokens.revision(token);
                    var unusedHolder = tokens.holder(token, accounts);
                    return null;
                },
                tokens.issue(ANN, accounts.state()).orElseThrow());
    }
}
