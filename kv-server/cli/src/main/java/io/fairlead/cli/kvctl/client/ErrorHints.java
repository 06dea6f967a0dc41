package io.fairlead.cli.kvctl.client;

import io.fairlead.server.observability.diagnostics.ClusterDiagnostics;
import io.fairlead.server.rpc.Code;

/** Suggests remedies for common errors. */
public final class ErrorHints {
    /** The way out of a conflict in a change request. */
    public static final String RESOLVE_CONFLICT =
            "add what you want to keep of the published version to your file, then run"
                    + " 'kvctl config request update ID FILE --base VERSION' ('kvctl config list' shows the version; 0 if it is"
                    + " deleted), or leave the document out with 'update ID --drop DOCUMENT'";

    private ErrorHints() {}

    /** The hint to print after the error, if there is one. */
    static String formatHintSuffix(Code status, String reason) {
        String advice = hintFor(status, reason);
        return advice.isEmpty() ? "" : "\n  " + advice;
    }

    private static String hintFor(Code status, String reason) {
        if (reason.contains("the identity provider")) {
            // The member has responded, so the hints about connections below do not apply.
            return reason.contains("is unavailable") ? "local users can still sign in with 'kvctl login NAME'" : "";
        }
        if (reason.contains("only within these namespaces")) {
            return "the default namespace is public: for a service, document or group, add --namespace";
        }
        if (reason.contains("user name is empty")) {
            return "authentication is enabled: add --user NAME or --token TOKEN, or run 'kvctl login'";
        }
        if (reason.startsWith("cannot merge") && reason.endsWith("the change request")) {
            return RESOLVE_CONFLICT;
        }
        if (reason.contains("another user must approve")) {
            return "ask a second person to run 'kvctl config request approve'";
        }
        if (reason.contains("requires an approved change request")) {
            return "open one with 'kvctl config request create' or 'kvctl config apply'";
        }
        if (reason.contains("the current password is wrong")) {
            return "";
        }
        if (reason.contains("permission denied")) {
            return "use a --user or --token that has the permission, or have an administrator run 'kvctl role grant'"
                    + " or 'kvctl role grant-permission'";
        }
        if (reason.contains("invalid auth token")) {
            return "an API token may be wrong, expired or revoked; with --user, run the command again; with single sign-on, run 'kvctl login'";
        }
        if (reason.contains("no leader") || reason.contains("request timed out")) {
            return "run 'kvctl explain', which asks every member, to see whether the others work";
        }
        if (reason.contains("database space exceeded")) {
            return ClusterDiagnostics.FREE_SPACE;
        }
        if (reason.contains("has been compacted")) {
            return "compaction has removed that revision: use a newer --rev";
        }
        if (reason.contains("TLS handshake failed")) {
            return "set --cacert to the CA certificate of the members; for mutual TLS, also set --cert and --key";
        }
        if (reason.contains("refused") || reason.contains("no response")) {
            return "check that the member is running and that --endpoints has its client address";
        }
        return status == Code.DEADLINE_EXCEEDED ? "increase --command-timeout to wait longer" : "";
    }
}
