package io.fairlead.server.replica;

import io.fairlead.kv.KeyRange;
import io.fairlead.kv.auth.Rights;
import io.fairlead.kv.proto.PutRequest;
import java.util.Optional;

/**
 * Checks what a record claims when a client writes it through the etcd API instead of the API of its service, for
 * example an author or an alias. The permission on the key is checked separately. The root role may write anything.
 *
 * <p><b>Threads:</b> any; must not block, and must not throw for a malformed record.
 */
public interface DirectWriteCheck {
    /** As in etcd, a user who may write all of these may also delete them all. */
    KeyRange ALL_KEYS = KeyRange.between(new byte[1], null);

    /** Returns why a user with these permissions may not make this put; empty if it may. */
    Optional<String> refusal(Rights rights, PutRequest put);

    /** Returns why a user with these permissions may not delete a range that includes such records; empty if it may. */
    default Optional<String> deletionRefusal(Rights rights, KeyRange range) {
        return Optional.empty();
    }
}
