package io.fairlead.server.nacos;

import io.fairlead.kv.KeyRange;
import io.fairlead.server.registry.InstanceKey;
import io.fairlead.server.registry.ServiceKey;

/** A service as a client has written it, who knows it by no other spelling. */
record ServiceName(String namespace, String group, String name) {
    /** The name may have the group in it, as {@code GROUP@@name}. */
    static ServiceName of(String namespace, String group, String name) {
        String[] parts = name.split("@@", 2);
        String bare = parts[parts.length - 1];
        if (bare.isBlank()) {
            throw new IllegalArgumentException("Param 'serviceName' is illegal, serviceName is blank");
        }
        return new ServiceName(namespace(namespace), group(parts.length == 2 ? parts[0] : group), bare);
    }

    /** {@code public}, nothing and no word at all are one namespace. */
    static String namespace(String written) {
        return written.isEmpty() ? InstanceKey.NAMESPACE : written;
    }

    static String group(String written) {
        return written.isEmpty() ? InstanceKey.GROUP : written;
    }

    String withGroup() {
        return group + "@@" + name;
    }

    ServiceKey key() {
        return new ServiceKey(namespace, group, name);
    }

    KeyRange range() {
        return InstanceKey.ofService(namespace, group, name);
    }
}
