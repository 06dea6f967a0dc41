package io.fairlead.server.service.registry;

import io.fairlead.kv.auth.Rights;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.ServerReads;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Checks what the registry's records claim when a client writes them through the etcd API. A malformed record passes,
 * because no reader uses it.
 */
final class DirectRegistryWrites {
    private DirectRegistryWrites() {}

    /** Installs the checks. */
    static void install(Replica replica, RegistryCache cache) {
        replica.admission().checkDirectWrites(InstanceKey.KEY_PREFIX, (rights, put) -> {
            InstanceKey key = InstanceKey.parseOrNull(put.getKey());
            return key == null ? Optional.empty() : checkInstance(rights, put, stored(replica, key), cache.latest());
        });
        for (String prefix : List.of(
                StoredInstance.OVERRIDES_PREFIX, ConnectionCountStore.KEY_PREFIX, LostServices.DISMISSED_PREFIX)) {
            replica.admission().checkDirectWrites(prefix, (rights, put) -> checkCompanion(rights, put, prefix));
        }
    }

    private static @Nullable Instance stored(Replica replica, InstanceKey key) {
        return ServerReads.localOr(
                        replica,
                        Optional.<Instance>empty(),
                        store -> Optional.ofNullable(
                                StoredInstance.read(store, key).instance()))
                .orElse(null);
    }

    private static Optional<String> checkInstance(
            Rights rights, PutRequest put, @Nullable Instance before, RegistrySnapshot registry) {
        if (put.getIgnoreValue()) {
            // The event of this write repeats the stored author.
            return before == null ? Optional.empty() : checkAuthor(rights, before.change());
        }
        Instance after;
        try {
            after = InstanceJson.read(put.getValue().toByteArray());
            var unused = after.key();
        } catch (IllegalArgumentException malformed) {
            return Optional.empty();
        }
        return checkAuthor(rights, after.change())
                .or(() -> Alias.firstForbidden(rights, before, after, registry).map(Alias::refusal));
    }

    private static Optional<String> checkAuthor(Rights rights, ChangeInfo change) {
        if (change.why().startsWith(RegistryEvent.DEREGISTRATION_PREFIX)) {
            // The author would also be named for a later deletion by another user.
            return Optional.of("'change.why' must not begin with '" + RegistryEvent.DEREGISTRATION_PREFIX + "'");
        }
        return change.by().isEmpty() || change.isBy(rights.user())
                ? Optional.empty()
                : Optional.of("'change.by' of an instance must be empty or the name of the user who writes it");
    }

    /** Overrides and loads change how an instance is used, so they need the permission on it. */
    private static Optional<String> checkCompanion(Rights rights, PutRequest put, String prefix) {
        try {
            return rights.mayWrite(InstanceKey.parse(prefix, put.getKey()).range())
                    ? Optional.empty()
                    : Optional.of("the overrides and the load of an instance need write permission on the instance");
        } catch (IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }
}
