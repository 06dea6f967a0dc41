package io.fairlead.server.service.review;

import io.fairlead.kv.KeyRange;
import io.fairlead.kv.auth.Accounts;
import io.fairlead.kv.auth.Rights;
import io.fairlead.kv.proto.User;
import io.fairlead.server.auth.ApiTokens;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.service.access.ApiTokenStore;
import io.fairlead.server.service.configcenter.ConfigLimits;
import io.fairlead.server.service.configcenter.DocumentId;
import io.fairlead.server.service.configcenter.DocumentScope;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a caller may do with change requests. An API token counts as its user and as all who have issued it. A token
 * with a role could be in the hands of any person, so it never approves, and what it writes needs two approvals.
 *
 * @param name empty without credentials, and while authentication is disabled
 * @param isPerson false also for a token with a role, and for the tokens that one has issued
 * @param rights the caller's permissions
 * @param issuers all who have issued the caller's API token
 * @param isPipeline whether the caller is a token with a role for which its creator is responsible
 * @param grants limit which writers may approve
 */
public record Participant(
        String name, boolean isPerson, Rights rights, List<String> issuers, boolean isPipeline, ApproveGrants grants) {
    static Participant of(Replica replica, Caller caller) {
        Rights rights = replica.rights(caller);
        String name = rights.isAnonymous() ? "" : replica.user(caller);
        Accounts accounts = replica.accounts();
        User user = accounts.user(name);
        if (user == null) {
            return new Participant(name, false, rights, List.of(), false, new ApproveGrants(List.of(), List.of()));
        }
        List<String> issuers =
                ApiTokenStore.issuersOf(user.hasApiToken() ? user : ApiTokens.findLongLived(caller.token(), accounts));
        return new Participant(
                name,
                !Accounts.isSpecial(user) && issuers.stream().noneMatch(ApiTokenStore::isRoleToken),
                rights,
                issuers,
                user.getApiToken().getPipeline(),
                ApproveGrants.of(accounts, accounts.rolesOf(user)));
    }

    /** Returns how many approvals ensure that one is not by the person behind this caller. Without a name, none is accepted. */
    int approvalsNeeded() {
        return isPerson || isPipeline || name.isEmpty() ? 1 : 2;
    }

    /** A request shows earlier and unpublished texts, so it needs the permissions of the history too. */
    private static Stream<KeyRange> rangesOf(List<DocumentId> documents) {
        return documents.stream()
                .flatMap(id ->
                        DocumentScope.withHistory(List.of(id.namespace(), id.group(), id.name()), false).stream());
    }

    static boolean mayWrite(Rights rights, List<DocumentId> documents) {
        return rangesOf(documents).allMatch(range -> rights.mayRead(range) && rights.mayWrite(range));
    }

    boolean mayRead(ChangeRequest request) {
        return rangesOf(request.documents()).allMatch(rights::mayRead);
    }

    /** {@return whether the caller may edit or close a request} */
    public boolean mayEdit(ChangeRequest request) {
        return request.closing() == null && mayWrite(rights, request.documents());
    }

    /** {@return why the caller is not a second person for a request; empty if it is one} */
    public Optional<String> approvalRefusal(ChangeRequest request) {
        if (!isPerson) {
            return Optional.of(
                    "only an authenticated user can approve, not a token with a role or a caller without credentials"
                            + (issuers.stream().anyMatch(ApiTokenStore::isRoleToken)
                                    ? "; a token with a role has issued this token"
                                    : ""));
        }
        if (request.draft().editors().contains("")) {
            return Optional.of(
                    "the change request was written without credentials, so its author is unknown; create it again");
        }
        if (request.draft().editors().contains(name)) {
            return Optional.of(
                    "'" + name + "' has written or edited this change request; another user must approve it");
        }
        return sharedPerson(request.draft().editors(), request.draft().issuers())
                .map(person ->
                        "'" + person + "' has created an API token that is involved, and so could be both author and"
                                + " approver; another user must approve it, without a token from '" + person + "'")
                .or(() -> repeatedApproval(request))
                .or(() -> missingGrant(request));
    }

    private Optional<String> repeatedApproval(ChangeRequest request) {
        return request.keptApprovals().stream()
                .flatMap(earlier -> sharedPerson(List.of(earlier.signature().user()), earlier.issuers()).stream())
                .findFirst()
                .map(person -> "'" + person
                        + "', or a token from that user, has already approved; another user must approve it too");
    }

    /**
     * Returns a person who could be behind both this caller and an earlier step. That the user root has issued both tokens
     * means no more than that it has set both passwords.
     */
    private Optional<String> sharedPerson(List<String> users, List<String> theirIssuers) {
        if (users.contains(name) || theirIssuers.contains(name)) {
            return Optional.of(name);
        }
        return issuers.stream()
                .filter(one -> users.contains(one) || (theirIssuers.contains(one) && !one.equals(Accounts.ROOT)))
                .findFirst();
    }

    private Optional<String> missingGrant(ChangeRequest request) {
        if (rights.isRoot() || rights.administered().contains(request.namespace())) {
            return Optional.empty();
        }
        return request.documents().stream()
                .filter(id -> !grants.allow(id))
                .findFirst()
                .map(id -> "approving a change of " + id.path()
                        + " needs an approve grant, or admin access to the namespace");
    }

    ChangeRequest.Signature sign(String comment) {
        ConfigLimits.COMMENT.check(comment.length());
        return new ChangeRequest.Signature(name, System.currentTimeMillis(), comment);
    }
}
