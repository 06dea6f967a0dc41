package io.fairlead.server.service.review;

import io.fairlead.kv.KeyRange;
import io.fairlead.kv.auth.Accounts;
import io.fairlead.kv.auth.Rights;
import io.fairlead.kv.proto.ApiToken;
import io.fairlead.kv.proto.User;
import io.fairlead.server.auth.ApiTokens;
import io.fairlead.server.service.configcenter.DocumentScope;
import java.util.ArrayList;
import java.util.List;

/** Finds the API tokens that can give a person a second identity in a protected namespace. */
final class SetupWarnings {
    private static final int MAX_NAMES = 10;

    private SetupWarnings() {}

    /** Scans all users. */
    static List<String> of(Accounts accounts, String namespace) {
        KeyRange documents = DocumentScope.of(namespace).range();
        List<String> withRole = new ArrayList<>();
        List<String> pipelines = new ArrayList<>();
        List<String> forUsers = new ArrayList<>();
        for (User record : accounts.users()) {
            if (!isWritingToken(record, documents, accounts)) {
                continue;
            }
            ApiToken token = record.getApiToken();
            String name = record.getName().toStringUtf8().substring(ApiTokens.USER_PREFIX.length());
            String user = token.getUser();
            if (user.isEmpty()) {
                (token.getPipeline() ? pipelines : withRole).add(name);
            } else if (!name.startsWith(user + ":")
                    && !user.equals(token.getCreator())
                    && !user.equals(Accounts.ROOT)) {
                forUsers.add(name);
            }
        }
        List<String> warnings = new ArrayList<>();
        add(
                warnings,
                "Tokens with a role can write documents",
                withRole,
                "Any person could hold them, so their change requests need two approvals. Give applications a role"
                        + " that only reads documents, and pipelines a token from 'kvctl token create --pipeline'.");
        // A grant for one group or document leaves the others open.
        if (ApproveGrants.of(accounts, List.of()).all().stream().noneMatch(keys -> keys.contains(documents.from()))) {
            add(
                    warnings,
                    "Writers can approve the requests of pipeline tokens",
                    pipelines,
                    "A writer who can read such a token could publish alone. Limit the approvers with 'kvctl role grant ROLE approve namespace NAME'.");
        }
        add(
                warnings,
                "Tokens that were created for other users can write documents",
                forUsers,
                "A person who holds one in addition to their own account could publish alone. Replace them with"
                        + " personal tokens or tokens with a role.");
        return warnings;
    }

    private static boolean isWritingToken(User record, KeyRange documents, Accounts accounts) {
        if (!record.hasApiToken() || ApiTokens.hasExpired(record.getApiToken(), System.currentTimeMillis())) {
            return false;
        }
        Rights rights = accounts.permissionsOf(ApiTokens.userOf(record));
        return rights != null && rights.mayWriteAny(documents);
    }

    private static void add(List<String> warnings, String finding, List<String> tokens, String advice) {
        if (!tokens.isEmpty()) {
            int shown = Math.min(MAX_NAMES, tokens.size());
            warnings.add(finding + ": " + String.join(", ", tokens.subList(0, shown))
                    + (shown < tokens.size() ? " and " + (tokens.size() - shown) + " more" : "") + ". " + advice);
        }
    }
}
