package io.fairlead.server.service.configcenter;

import io.fairlead.kv.KeyRange;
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

    /** {@return the key range of these documents, for watches and permission checks} */
    public KeyRange range() {
        return group.isPresent() && name.isPresent()
                ? KeyRange.of(ConfigKeys.documentKey(new DocumentId(namespace, group.get(), name.get()))
                        .toByteArray())
                : KeyRange.ofPrefix(ConfigKeys.documentsPrefix(namespace, group).toByteArray());
    }
}
