package io.fairlead.server.adapter.consul;

import io.fairlead.kv.KeyRange;
import io.fairlead.kv.auth.Rights;
import io.fairlead.kv.keys.SystemKeys;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.server.replica.DirectWriteCheck;
import java.util.Optional;

/**
 * Keeps etcd clients from forging or removing sessions and locks. Roles of the previous release have a permission on
 * these records, because Consul clients needed it.
 */
final class ConsulWriteCheck implements DirectWriteCheck {
    private static final Optional<String> REFUSAL = Optional.of("only the root role may change keys below "
            + SystemKeys.CONSUL_ROOT + " through the etcd API; use the Consul API");

    /** No key is empty, so no permission starts with the empty key. */
    @Override
    public Optional<String> refusal(Rights rights, PutRequest put) {
        return REFUSAL;
    }

    /** A user who may write every key can still empty the store. */
    @Override
    public Optional<String> deletionRefusal(Rights rights, KeyRange range) {
        return rights.mayWrite(ALL_KEYS) ? Optional.empty() : REFUSAL;
    }
}
