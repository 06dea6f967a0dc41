package io.fairlead.server.service.configcenter;

import io.fairlead.kv.KeyRange;
import io.fairlead.kv.auth.Need;
import java.util.List;
import java.util.Optional;

/**
 * Selects the documents to list or watch.
 *
 * @param namespace the namespace
 * @param group the group; empty for all
 * @param name the document name; empty for all
 */
public record DocumentScope(String namespace, Optional<String> group, Optional<String> name) {
    /** All documents of a namespace. */
    public static DocumentScope of(String namespace) {
        return new DocumentScope(namespace, Optional.empty(), Optional.empty());
    }

    /** One document. */
    public static DocumentScope of(DocumentId id) {
        return new DocumentScope(id.namespace(), Optional.of(id.group()), Optional.of(id.name()));
    }

    /**
     * Returns the keys of the documents and histories below a namespace, group and name, of which the later ones may be
     * left out.
     *
     * @param isPrefix whether the last name is only the beginning of a name
     */
    public static List<KeyRange> withHistory(List<String> names, boolean isPrefix) {
        return ConfigKeys.documentsAndHistories(names, isPrefix);
    }

    /** {@return the name that a document has when it is copied into this namespace or group} */
    public DocumentId place(DocumentId id) {
        return new DocumentId(namespace, group.orElse(id.group()), id.name());
    }

    /** Whether this is one document, and not a list. */
    boolean isDocument() {
        return group.isPresent() && name.isPresent();
    }

    /** The requirement for reading the {@link #range}: a list is filtered, and a single document is refused. */
    Need need(KeyRange range) {
        return isDocument() ? Need.reading(range) : Need.listing(range);
    }

    /** {@return the key range of these documents, for watches and permission checks} */
    public KeyRange range() {
        return isDocument()
                ? KeyRange.of(ConfigKeys.documentKey(new DocumentId(namespace, group.orElseThrow(), name.orElseThrow()))
                        .toByteArray())
                : KeyRange.ofPrefix(ConfigKeys.documentsPrefix(namespace, group).toByteArray());
    }
}
