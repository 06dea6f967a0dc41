package io.fairlead.server.service.review;

import static java.util.Objects.requireNonNullElse;

import io.fairlead.server.service.access.ApiTokenStore;
import io.fairlead.server.service.configcenter.DocumentId;
import io.fairlead.server.service.configcenter.ProposedChange;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A stored draft of changes in one namespace, without its texts.
 *
 * <p>Members of the previous release skip the fields that they do not know, and drop them when they write. A record
 * without them never needs fewer approvals than that release asked for.
 *
 * @param id unique in the cluster
 * @param namespace the namespace of all its documents
 * @param created in epoch milliseconds
 * @param draft the part that an edit replaces
 * @param approval the last approval of this draft, once it has all that it needs
 * @param closing null while the request is open
 * @param approvals the approvals of this draft so far
 * @param source the label by which a tool finds its own requests; may be empty
 */
public record ChangeRequest(
        long id,
        String namespace,
        long created,
        Draft draft,
        @Nullable Signature approval,
        @Nullable Closing closing,
        List<Approval> approvals,
        String source) {
    /** Completes a record of the previous release, in which one approval was always enough. */
    public ChangeRequest {
        source = requireNonNullElse(source, "");
        approvals = requireNonNullElse(
                approvals, approval == null ? List.of() : List.of(new Approval(approval, List.of())));
        if (closing == null && approvals.size() < draft.approvalsNeeded()) {
            approval = null;
        }
    }

    /**
     * One revision of a request.
     *
     * @param revision increases with each edit
     * @param edit the last editor, with the comment of the request
     * @param editors the author, then all who have edited the request. An empty name is a caller without credentials
     * @param targets the documents
     * @param digest the SHA-256 of the stored texts
     * @param bytes the size of the stored texts
     * @param issuers all who have issued an API token that an editor used
     * @param approvalsNeeded 2 if an editor could be any person, including the first approver; otherwise 1
     */
    public record Draft(
            long revision,
            Signature edit,
            List<String> editors,
            List<ProposedChange.Target> targets,
            String digest,
            long bytes,
            List<String> issuers,
            int approvalsNeeded) {
        /** Completes a record of the previous release. */
        public Draft {
            issuers = requireNonNullElse(issuers, List.of());
            if (approvalsNeeded == 0) {
                approvalsNeeded = editors.stream().anyMatch(ApiTokenStore::isRoleToken) ? 2 : 1;
            }
        }
    }

    /** An approval, and all who have issued the API token that it was given with. */
    public record Approval(Signature signature, List<String> issuers) {}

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
        if (closing != null) {
            return closing.signature.time;
        }
        return approvals.isEmpty() ? draft.edit.time : approvals.get(approvals.size() - 1).signature.time;
    }

    List<DocumentId> documents() {
        return draft.targets.stream().map(ProposedChange.Target::id).toList();
    }

    boolean onlyDeletes() {
        return draft.targets.stream().allMatch(target -> target.action() == ProposedChange.Action.DELETE);
    }

    ChangeRequest editedTo(Draft next) {
        return new ChangeRequest(id, namespace, created, next, null, null, List.of(), source);
    }

    /** Returns the approvals that stay when one is added. If there are enough already, it replaces the oldest. */
    List<Approval> keptApprovals() {
        return approval == null ? approvals : approvals.subList(1, approvals.size());
    }

    ChangeRequest approvedBy(Approval added) {
        List<Approval> all =
                Stream.concat(keptApprovals().stream(), Stream.of(added)).toList();
        return new ChangeRequest(id, namespace, created, draft, added.signature, null, all, source);
    }

    ChangeRequest withSource(String label) {
        return new ChangeRequest(id, namespace, created, draft, approval, closing, approvals, label);
    }

    ChangeRequest closedWith(Closing end) {
        return new ChangeRequest(id, namespace, created, draft, approval, end, approvals, source);
    }
}
