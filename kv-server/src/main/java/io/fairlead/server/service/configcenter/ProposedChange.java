package io.fairlead.server.service.configcenter;

import static java.util.Objects.requireNonNull;

import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A change of a document that is stored to be made later.
 *
 * @param target the document and the versions that the change is based on
 * @param type the format of the content
 * @param content the new text; empty for a deletion
 * @param baseContent the text of the base version, which the history may drop
 * @param details see {@link EditRequest#details}
 * @param rule the rule of a canary release; otherwise null
 */
public record ProposedChange(
        Target target,
        ContentType type,
        String content,
        String baseContent,
        Map<String, String> details,
        @Nullable GrayRule rule) {
    /** Sorts the details, so that equal changes have the same stored form. */
    public ProposedChange {
        details = new TreeMap<>(details);
    }

    /** The kind of change. */
    public enum Action {
        PUBLISH,
        DELETE,
        CANARY,
        PROMOTE
    }

    /** A document with its published version and its canary release; 0 where there is none. */
    public record Target(DocumentId id, Action action, long base, long canary) {
        /** {@return a target that is based on the present state of a document} */
        public static Target of(DocumentId id, Action action, @Nullable Document document) {
            if (document == null) {
                return new Target(id, action, 0, 0);
            }
            // A publication leaves the canary release as it is, and so does not depend on it.
            long canary = action == Action.PUBLISH ? 0 : document.grayNumber();
            return new Target(id, action, document.current().number(), canary);
        }

        /** {@return whether the document still has these versions} */
        public boolean matches(@Nullable Document document) {
            return equals(of(id, action, document));
        }
    }

    /** {@return an estimate of the heap that this change uses} */
    public long heapBytes() {
        return 512 + 2L * (content.length() + baseContent.length());
    }

    ConfigChange applyTo(EditContext context) {
        if (!target.matches(context.document())) {
            throw ConfigException.conflict(
                    "version conflict: " + target.id.path()
                            + " or its canary release has changed since the change request was written; rebase or edit the request");
        }
        return switch (target.action) {
            case PUBLISH -> context.publish(type, content);
            case DELETE -> context.delete();
            case CANARY -> context.releaseGray(type, content, requireNonNull(rule));
            case PROMOTE -> context.promoteGray(DocumentDraft.unchecked(type, content));
        };
    }
}
