package io.fairlead.server.service.environment;

import io.fairlead.server.service.configcenter.ContentType;
import io.fairlead.server.service.configcenter.DocumentDetails;
import io.fairlead.server.service.configcenter.DocumentId;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** Maps the types of Nacos. One that the config center lacks, such as xml, is stored as plain text and remembered. */
public final class NacosTypes {
    /** Nacos itself turns every further type into plain text. */
    private static final Set<String> OTHER_TYPES = Set.of("xml", "html");

    private NacosTypes() {}

    /** {@return the type to store a document with} {@code stated} may be empty. */
    public static ContentType storedType(DocumentId id, String stated) {
        return stated.isEmpty()
                ? ContentType.fromDocumentName(id.name())
                : ContentType.find(stated).orElse(ContentType.TEXT);
    }

    /** {@return the changes of details, with the one that remembers a stated type} */
    public static Map<String, String> withDeclaredType(Map<String, String> details, String stated) {
        Map<String, String> all = new HashMap<>(details);
        if (!stated.isEmpty()) {
            String type = stated.toLowerCase(Locale.ROOT);
            all.put(DocumentDetails.DECLARED_TYPE, OTHER_TYPES.contains(type) ? type : "");
        }
        return Map.copyOf(all);
    }

    /** {@return whether this type is stored as plain text and remembered} */
    public static boolean isDeclaredOnly(String stated) {
        return OTHER_TYPES.contains(stated.toLowerCase(Locale.ROOT));
    }
}
