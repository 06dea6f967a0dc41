package io.fairlead.server.service.review;

import static java.util.Objects.requireNonNullElse;

import io.fairlead.server.service.configcenter.DocumentId;
import io.fairlead.server.service.configcenter.ProposedChange;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A stored draft of changes in one namespace, without its texts.
 *
 * @param id unique in the cluster
 * @param namespace the namespace of all its documents
 * @param created in epoch milliseconds
 * @param draft the part that an edit replaces
 * @param approval the approval of this draft, if it has one
 * @param closing null while the request is open
 */
public record ChangeRequest(
        long id,
        String namespace,
        long created,
        Draft draft,
        @Nullable Signature approval,
        @Nullable Closing closing) {
    /**
     * One revision of a request.
     *
     * @param revision increases with each edit
     * @param edit the last editor, with the comment of the request
     * @param editors the author, then all who have edited the request. An empty name is a caller without credentials
     * @param targets the documents
     * @param digest the SHA-256 of the stored texts
     * @param bytes the size of the stored texts
     */
    public record Draft(
            long revision,
            Signature edit,
            List<String> editors,
            List<ProposedChange.Target> targets,
            String digest,
            long bytes) {}

    /** The user, the time in epoch milliseconds and the comment of a step. */
    public record Signature(String user, long time, String comment) {}

    /** The end of a request. If it was published, {@code versions} has the new version of each document; otherwise it is empty. */
    public record Closing(Signature signature, List<Long> versions, boolean overridden) {}

    /** {@return the user who created the request} */
    public String author() {
        return draft.editors.get(0);
    }

    /** {@return open, approved, published or closed} */
    public String state() {
        if (closing != null) {
            return closing.versions.isEmpty() ? "closed" : "published";
        }
        return approval == null ? "open" : "approved";
    }

    /** {@return the time of the last step} */
    public long updated() {
        return closing != null ? closing.signature.time : requireNonNullElse(approval, draft.edit).time;
    }

    List<DocumentId> documents() {
        return draft.targets.stream().map(ProposedChange.Target::id).toList();
    }

    ChangeRequest editedTo(Draft next) {
        return new ChangeRequest(id, namespace, created, next, null, null);
    }

    ChangeRequest approvedBy(Signature signature) {
        return new ChangeRequest(id, namespace, created, draft, signature, null);
    }

    ChangeRequest closedWith(Closing end) {
        return new ChangeRequest(id, namespace, created, draft, approval, end);
    }
}
