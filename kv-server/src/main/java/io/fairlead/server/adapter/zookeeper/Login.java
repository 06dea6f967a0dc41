package io.fairlead.server.adapter.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.fairlead.kv.auth.Accounts;
import io.fairlead.kv.auth.Rights;
import io.fairlead.kv.proto.User;
import io.fairlead.server.auth.ApiTokens;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Owner;
import io.fairlead.server.replica.Replica;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * An owner of a session, in a form that can be stored. Like an {@link Owner}, it ends with its user, password or API
 * token.
 *
 * @param account the name of the user, or of the record of the API token
 * @param fingerprint changes with the password or token; empty for a client certificate
 */
record Login(String account, String fingerprint) {
    /** Returns the login of a caller; null if it is anonymous or has no valid credentials. */
    static @Nullable Login of(Caller caller, Replica replica, Accounts accounts) {
        User apiToken = ApiTokens.findLongLived(caller.token(), accounts);
        User user = accounts.user(replica.user(caller));
        if (user == null || user.getAnonymous()) {
            return null;
        }
        User account = apiToken == null ? user : apiToken;
        return new Login(account.getName().toStringUtf8(), caller.token().isEmpty() ? "" : fingerprintOf(account));
    }

    private static String fingerprintOf(User account) {
        return ConnectionCredentials.digest(
                "SHA-256", account.getPassword().concat(account.getApiToken().getHash()));
    }

    /** Returns the login's current permissions; null if it has ended. */
    @Nullable Rights rights(Replica replica, Accounts accounts) {
        User record = accounts.user(account);
        boolean isValid = record != null
                && (fingerprint.isEmpty() || fingerprint.equals(fingerprintOf(record)))
                && !replica.user(Owner.ofUser(account, ConnectionCredentials.CALL))
                        .isEmpty(); // A token can expire.
        if (record != null && isValid && record.hasApiToken()) {
            replica.tokenUses().record(record.getApiToken()); // An idle session depends on its token too.
        }
        return record != null && isValid ? accounts.permissionsOf(ApiTokens.userOf(record)) : null;
    }

    static ByteString encode(List<Login> logins) {
        return ByteString.copyFromUtf8(logins.stream()
                .map(login -> URLEncoder.encode(login.account, UTF_8) + " " + login.fingerprint)
                .collect(Collectors.joining("\n")));
    }

    /** A malformed line yields a login that has ended. */
    static List<Login> decode(ByteString value) {
        return value.toStringUtf8().lines().map(Login::decode).toList();
    }

    private static Login decode(String line) {
        String[] parts = line.split(" ", 2);
        try {
            return new Login(URLDecoder.decode(parts[0], UTF_8), parts[parts.length - 1]);
        } catch (IllegalArgumentException e) {
            return new Login("", "");
        }
    }
}
