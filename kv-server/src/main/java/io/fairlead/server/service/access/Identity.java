package io.fairlead.server.service.access;

import io.fairlead.kv.KeyRange;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.auth.Rights;
import io.fairlead.kv.proto.User;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;

/**
 * What a caller may know about itself. A client that has only a token cannot find this out through the etcd API.
 *
 * @param rights its permissions; all if authentication is disabled
 * @param hasPassword whether it has a password in the cluster
 * @param roles the names of its roles
 * @param readable the key ranges that it may read, in key order
 * @param writable the key ranges that it may write, in key order
 */
public record Identity(
        Rights rights, boolean hasPassword, List<String> roles, List<KeyRange> readable, List<KeyRange> writable) {
    /** Looks up a caller in this member's state, so that it also works without a quorum. */
    public static CompletionStage<Identity> of(Replica replica, Caller caller) {
        return replica.read(caller, Need.USER, Freshness.LOCAL, Length.LONG, store -> {
            Rights rights = replica.rights(caller);
            User user = store.accounts().user(rights.user());
            return new Identity(
                    rights,
                    !Objects.requireNonNullElse(store.accounts().user(rights.user()), User.getDefaultInstance())
                            .getPassword()
                            .isEmpty(),
                    user == null ? List.of() : store.accounts().rolesOf(user),
                    rights.readable(KeyRange.all()),
                    rights.writable(KeyRange.all()));
        });
    }
}
