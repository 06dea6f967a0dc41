package io.fairlead.client;

import io.fairlead.client.FairleadException.Reason;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.function.Supplier;

/**
 * Supplies the authorization header, and tells a wrong token from one that the cluster accepted in an earlier run. A
 * cluster that has lost its data has lost its tokens too, and that must not prevent a start from the cache.
 *
 * <p><b>Threads:</b> any.
 */
final class Credentials {
    private final Supplier<String> authorization;
    private final String cachedDigest;
    private volatile String sent = "";
    private volatile String accepted = "";

    Credentials(Supplier<String> authorization, String cachedDigest) {
        this.authorization = authorization;
        this.cachedDigest = cachedDigest;
    }

    /** Empty if there are no credentials. */
    String header() {
        String header = authorization.get();
        sent = header;
        return header;
    }

    void onAccepted(String header) {
        accepted = header;
    }

    String acceptedDigest() {
        return accepted.isEmpty() ? cachedDigest : digest(accepted);
    }

    /** Whether the cause of a failure is in the cluster, as opposed to the application's settings. */
    boolean isOutage(FairleadException failure) {
        return failure.reason() == Reason.UNAVAILABLE
                || (failure.reason() == Reason.UNAUTHENTICATED
                        && !cachedDigest.isEmpty()
                        && cachedDigest.equals(digest(sent)));
    }

    /** Empty for a password, which could be guessed from its digest. */
    private static String digest(String header) {
        try {
            return header.startsWith("Bearer ")
                    ? HexFormat.of()
                            .formatHex(MessageDigest.getInstance("SHA-256")
                                    .digest(header.getBytes(StandardCharsets.UTF_8)))
                    : "";
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
