package io.fairlead.server.nacos;

import io.fairlead.server.config.DocumentId;

/** A document as a client has written it, who knows it by no other spelling. */
record DataId(String tenant, String group, String name) {
    DocumentId id() {
        return new DocumentId(ServiceName.namespace(tenant), ServiceName.group(group), name);
    }
}
