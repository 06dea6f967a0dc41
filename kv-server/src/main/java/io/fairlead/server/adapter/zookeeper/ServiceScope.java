package io.fairlead.server.adapter.zookeeper;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KeyRange;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.RegistryScope;
import java.util.List;
import java.util.Locale;

/**
 * The part of the registry that a path stands for.
 *
 * @param keys the instance keys of the services at or below the path
 */
record ServiceScope(Level level, KeyRange keys) {
    enum Level {
        /** A node on the way to services, such as {@code /services}. A permission on services does not allow changing it. */
        ABOVE,
        /** A node that belongs to a service and is not an instance, such as {@code /services/NAME}. */
        SERVICE,
        INSTANCE
    }

    /** The same services in another namespace and group than the default ones. */
    ServiceScope movedTo(RegistryScope scope) {
        ByteString service = ByteString.copyFrom(keys.from())
                .substring(RegistryScope.DEFAULT.range().from().length);
        return new ServiceScope(
                level,
                KeyRange.ofPrefix(ByteString.copyFrom(scope.range().from())
                        .concat(service)
                        .toByteArray()));
    }

    /** The scope of one service in the default namespace and group. */
    static ServiceScope of(Level level, String service) {
        return new ServiceScope(
                level, InstanceKey.ofService(InstanceKey.DEFAULT_NAMESPACE, InstanceKey.DEFAULT_GROUP, service));
    }

    /** The scope of the services in the default namespace and group whose names begin with a prefix. */
    static ServiceScope ofPrefix(Level level, String prefix) {
        return new ServiceScope(
                level,
                InstanceKey.below(
                        List.of(
                                InstanceKey.DEFAULT_NAMESPACE,
                                InstanceKey.DEFAULT_GROUP,
                                prefix.toLowerCase(Locale.ROOT)),
                        true));
    }
}
