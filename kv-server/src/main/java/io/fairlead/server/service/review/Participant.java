package io.fairlead.server.service.review;

import io.fairlead.kv.KeyRange;
import io.fairlead.kv.auth.Accounts;
import io.fairlead.kv.auth.Rights;
import io.fairlead.kv.proto.User;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.service.configcenter.ConfigLimits;
import io.fairlead.server.service.configcenter.DocumentId;
import io.fairlead.server.service.configcenter.DocumentScope;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a caller may do with change requests. An API token that is bound to a user counts as that user.
 *
 * @param name empty without credentials, and while authentication is disabled
 * @param isPerson false also for a token with a role, which the author might hold
 * @param rights the caller's permissions
 */
public record Participant(String name, boolean isPerson, Rights rights) {
    static Participant of(Replica replica, Caller caller) {
        Rights rights = replica.rights(caller);
        String name = rights.isAnonymous() ? "" : replica.user(caller);
        User user = replica.accounts().user(name);
        return new Participant(name, user != null && !Accounts.isSpecial(user), rights);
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
                    "only an authenticated user can approve, not a token with a role or a caller without credentials");
        }
        if (request.draft().editors().contains("")) {
            return Optional.of(
                    "the change request was written without credentials, so its author is unknown; create it again");
        }
        return request.draft().editors().contains(name)
                ? Optional.of("'" + name + "' has written or edited this change request; another user must approve it")
                : Optional.empty();
    }

    ChangeRequest.Signature sign(String comment) {
        ConfigLimits.COMMENT.check(comment.length());
        return new ChangeRequest.Signature(name, System.currentTimeMillis(), comment);
    }
}
