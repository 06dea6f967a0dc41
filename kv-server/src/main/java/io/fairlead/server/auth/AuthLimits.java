package io.fairlead.server.auth;

import io.fairlead.kv.apply.SelfServiceLimits;
import io.fairlead.kv.auth.Accounts;
import io.fairlead.kv.keys.SystemKeys;
import io.fairlead.server.limits.Limit;
import io.fairlead.server.limits.LimitGroup;

/** The limits of logins and tokens. */
public final class AuthLimits {
    /** The limits of this class. */
    public static final LimitGroup GROUP = new LimitGroup("Logins and tokens");

    /** Checked before a login waits for anything. */
    public static final Limit LOGIN = GROUP.number(
            "login_characters",
            "Length of the user name and the password of a login together",
            2048,
            "characters",
            "The login fails like one with a wrong password.");

    static final Limit USER_SESSIONS = GROUP.number(
            "sessions_per_user",
            "Number of sign-in sessions of one user",
            Accounts.MAX_SESSIONS_PER_USER,
            "",
            "The session that would expire first ends.");
    static final Limit SESSIONS = GROUP.number(
            "sign_in_sessions",
            "Number of stored sign-in sessions, including ended ones",
            Accounts.MAX_SESSIONS,
            "",
            "The user with the most sessions loses one.");
    private static final String ROOT_ONLY = "Only root can add more.";
    static final Limit OWN_TOKENS = GROUP.number(
            "personal_tokens",
            "Number of personal tokens of a user without the root role",
            SelfServiceLimits.TOKENS_PER_USER,
            "",
            ROOT_ONLY);
    static final Limit TEAM_TOKENS = GROUP.number(
            "administered_tokens",
            "Number of role tokens per administered namespace",
            SelfServiceLimits.TOKENS_PER_TEAM,
            "",
            ROOT_ONLY);
    static final Limit TEAM_ROLES = GROUP.number(
            "administered_roles",
            "Number of roles per administered namespace",
            SelfServiceLimits.ROLES_PER_TEAM,
            "",
            ROOT_ONLY);
    static final Limit TEAM_MAPPINGS = GROUP.number(
            "administered_group_mappings",
            "Number of group mappings per administered namespace",
            SelfServiceLimits.MAPPINGS_PER_TEAM,
            "",
            ROOT_ONLY);
    static final Limit TEAM_GRANTS = GROUP.number(
            "administered_grant_bytes",
            "Size of the grants in an administered namespace",
            SelfServiceLimits.GRANT_BYTES_PER_NAMESPACE,
            "bytes",
            ROOT_ONLY);
    static final Limit SELF_SERVICE = GROUP.variable(
            "self_service_share",
            "Users, roles and permissions in the cluster, for self-service",
            "75% of each total in `" + SystemKeys.AUTH_LIMIT + "`",
            ROOT_ONLY);
    static final Limit HOST_PASSWORD_CHECKS =
            GROUP.number("queued_password_checks_per_host", "Number of queued password checks from one host", 1000, "");
    static final Limit PASSWORD_CHECKS = GROUP.number(
            "queued_password_checks",
            "Number of queued password checks from all hosts",
            4000,
            "",
            "Logins are rejected. Above half of this number, each host may queue only one.");
    static final Limit TOKEN_CACHE = GROUP.variable(
            "token_cache_bytes",
            "Memory for verified tokens",
            "1/32 of the heap",
            "Tokens are dropped and verified again at their next use. A simple token that is older than its TTL then"
                    + " expires. The users with the most tokens are affected first.");

    static final long MAX_TOKEN_CACHE_BYTES = Runtime.getRuntime().maxMemory() / 32;

    private AuthLimits() {}

    /** Estimates the heap of a cached token, including the user name that it contains. */
    static long cachedBytes(String token) {
        return 200 + 2L * token.length();
    }
}
