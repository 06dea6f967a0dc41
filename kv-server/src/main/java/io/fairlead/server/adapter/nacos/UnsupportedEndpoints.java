package io.fairlead.server.adapter.nacos;

import io.fairlead.server.api.http.WebResponse;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** Responds to requests for Nacos' paths that have no route, and says what to use instead. */
final class UnsupportedEndpoints {
    private static final int MAX_QUOTED_PATH_LENGTH = 512;

    /** The start of a path of any version, up to the name of the module. */
    private static final String VERSION = "(/nacos)?/v[123](/admin|/console|/client)?/";

    private record Reason(Pattern paths, String text) {
        Reason(String paths, String text) {
            this(Pattern.compile(VERSION + "(" + paths + ")(/.*)?"), text);
        }
    }

    private static final List<Reason> REASONS = List.of(
            new Reason("(cs|core)/ops/log", "use --log-level"),
            new Reason("cs/ops", "there is no database and no local cache of documents"),
            new Reason("cs/capacity", "use quotas for key prefixes"),
            new Reason("cs/metrics", "metrics are not collected from clients"),
            new Reason("cs/communication|ns/(distro|raft)", "members do not use Nacos' internal protocols"),
            new Reason("ns/(ops|operator|client)/distro", "every member serves every instance"),
            new Reason("ns/(ops|operator)/push", "pushes are not counted"),
            new Reason("ns/instance/statuses", "use /v1/ns/instance/statuses?key="),
            new Reason("core/cluster", "change the members with etcdctl member"),
            new Reason("core/ops", "there are no JRaft groups and no ID generators"),
            new Reason("core/loader", "connections are neither listed nor rebalanced"),
            new Reason("auth", "manage users, roles and grants with kvctl or /auth/v1"),
            new Reason("(console/)?server/(announcement|guide)", "Nacos' console is not included; use /ui"),
            new Reason("ai", "there is no MCP or agent registry"));

    private UnsupportedEndpoints() {}

    /** The status is 501 for a part of Nacos that is left out, 405 for another method, and otherwise 404. */
    static WebResponse respond(String method, String path, Set<String> allowed) {
        String quoted = path.substring(0, Math.min(path.length(), MAX_QUOTED_PATH_LENGTH));
        String message = method + " " + quoted + " is not supported";
        boolean isPlain = !quoted.matches("(/nacos)?/v[23](/.*)?");
        if (!allowed.isEmpty()) {
            String methods = String.join(", ", allowed);
            return NacosHttpApi.errorResponse(
                            NacosError.UNSUPPORTED.failure(405, message + "; this path has " + methods), isPlain)
                    .withHeader("allow", methods);
        }
        return NacosHttpApi.errorResponse(
                REASONS.stream()
                        .filter(reason -> reason.paths.matcher(quoted).matches())
                        .findFirst()
                        .map(reason -> NacosError.UNSUPPORTED.failure(message + "; " + reason.text))
                        .orElseGet(() -> NacosError.NOT_FOUND.failure(message + "; no such endpoint")),
                isPlain);
    }
}
