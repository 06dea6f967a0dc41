package io.fairlead.server.auth;

import com.google.protobuf.InvalidProtocolBufferException;
import io.fairlead.kv.proto.AuthenticateRequest;
import java.util.Base64;
import java.util.Optional;

/**
 * A name and password in place of a token. Only etcd's Status and MemberList accept it, so that kvctl can diagnose a
 * cluster in which no login can succeed.
 */
public final class DiagnosticLogin {
    /** The gRPC header. It is not that of a token, because etcd may log an invalid token. */
    public static final String HEADER = "fairlead-login";

    /** No token contains a space. */
    private static final String PREFIX = "Login ";

    private DiagnosticLogin() {}

    /** Returns the value of the header. */
    public static String encode(AuthenticateRequest login) {
        return PREFIX + Base64.getEncoder().encodeToString(login.toByteArray());
    }

    /** Returns the name and password in a caller's token; empty if it is anything else. */
    public static Optional<AuthenticateRequest> decode(String token) {
        try {
            return token.startsWith(PREFIX)
                    ? Optional.of(
                            AuthenticateRequest.parseFrom(Base64.getDecoder().decode(token.substring(PREFIX.length()))))
                    : Optional.empty();
        } catch (IllegalArgumentException | InvalidProtocolBufferException e) {
            return Optional.empty();
        }
    }
}
