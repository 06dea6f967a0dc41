package io.fairlead.server.adapter.nacos;

import io.fairlead.kv.KeyRange;
import io.fairlead.server.service.configcenter.DocumentId;
import io.fairlead.server.service.configcenter.DocumentScope;

/** A document ID exactly as the client spelled it. Clients recognize only their own spelling in responses. */
record DataId(String tenant, String group, String name) {
    /** Estimates the heap of a listener of this document, with its store watch and a pending push. */
    long listenerBytes() {
        return 1_024 + 6L * (tenant.length() + group.length() + name.length());
    }

    KeyRange range() {
        return DocumentScope.of(id()).range();
    }

    DocumentId id() {
        return new DocumentId(NacosServiceName.namespace(tenant), NacosServiceName.group(group), name);
    }
}
