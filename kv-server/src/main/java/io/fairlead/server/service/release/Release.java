package io.fairlead.server.service.release;

import io.fairlead.server.service.configcenter.DocumentDraft;
import io.fairlead.server.service.configcenter.EditRequest;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.InstanceKey;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * A set of instance and configuration changes that take effect at one revision.
 *
 * @param reason a short, human-readable reason
 * @param instances changes of registered instances
 * @param documents the documents to publish
 * @param deletions the documents to delete
 */
public record Release(
        String reason, List<InstanceUpdate> instances, List<DocumentUpdate> documents, List<EditRequest> deletions) {
    /** Creates a release without deletions. */
    public Release(String reason, List<InstanceUpdate> instances, List<DocumentUpdate> documents) {
        this(reason, instances, documents, List.of());
    }

    /**
     * A change of an instance.
     *
     * @param key identifies the instance
     * @param change computes the new record from the current one; may be called more than once
     */
    public record InstanceUpdate(InstanceKey key, UnaryOperator<Instance> change) {}

    /**
     * A document to publish.
     *
     * @param edit the author, the document and the expected version
     * @param draft the content
     */
    public record DocumentUpdate(EditRequest edit, DocumentDraft draft) {}
}
