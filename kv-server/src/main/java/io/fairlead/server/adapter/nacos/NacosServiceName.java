package io.fairlead.server.adapter.nacos;

import io.fairlead.kv.KeyRange;
import io.fairlead.kv.auth.Need;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.ServiceKey;

/** A service name as the client spelled it. Clients recognize only their own spelling in responses. */
record NacosServiceName(String namespace, String group, String name) {
    /** The name may have the group in it, as {@code GROUP@@name}. */
    static NacosServiceName of(String namespace, String group, String name) {
        String[] parts = name.split("@@", 2);
        String bare = parts[parts.length - 1];
        if (bare.isBlank()) {
            throw new IllegalArgumentException("Param 'serviceName' is illegal, serviceName is blank");
        }
        return new NacosServiceName(namespace(namespace), group(parts.length == 2 ? parts[0] : group), bare);
    }

    /** An empty or missing namespace means {@code public}. */
    static String namespace(String value) {
        return value.isEmpty() ? InstanceKey.DEFAULT_NAMESPACE : value;
    }

    static String group(String value) {
        return value.isEmpty() ? InstanceKey.DEFAULT_GROUP : value;
    }

    String groupedName() {
        return group + "@@" + name;
    }

    ServiceKey key() {
        return new ServiceKey(namespace, group, name);
    }

    KeyRange range() {
        return InstanceKey.ofService(namespace, group, name);
    }

    /** The permission to change some instance, for requests that may turn out to change none. */
    Need anyWrite() {
        KeyRange range = range();
        return new Need.OnRange(range, (rights, attached) -> rights.mayWriteAny(range));
    }
}
