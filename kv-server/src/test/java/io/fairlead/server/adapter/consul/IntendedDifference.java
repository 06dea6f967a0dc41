package io.fairlead.server.adapter.consul;

import java.util.List;

/**
 * A way in which Fairlead's responses differ from Consul's on purpose. The patterns must match a whole {@link Mismatch}.
 *
 * @param request matches the method and the path
 * @param where matches the place in the response, such as {@code /status} or {@code /body/0/Port}
 */
record IntendedDifference(String reason, String request, String where, String consul, String fairlead) {
    static final String ABSENT = "(absent)";
    private static final String NONE = "\\(absent\\)";
    private static final String ANY = ".*";

    static final List<IntendedDifference> ALL = List.of(
            new IntendedDifference(
                    "A check that is registered again keeps its output with its status. Consul can drop it.",
                    "GET (agent|health)/.*",
                    ".*/Output",
                    "",
                    "text"),
            new IntendedDifference(
                    "A check has the same form everywhere. Here Consul omits its type and adds an empty definition.",
                    "GET agent/health/.*",
                    "/body/Checks/\\d+/(Type|Definition/.*)",
                    "|0s|null|false",
                    "ttl|maintenance|\\(absent\\)"),
            new IntendedDifference(
                    "The service of a member has Consul's default port.",
                    "GET catalog/node.*",
                    "/body/Services/[^/]+/Port",
                    "\\d+",
                    "8300"),
            new IntendedDifference(
                    "A member does not run a version of Consul.",
                    "GET catalog/node.*",
                    "/body/Services/[^/]+/Meta/version",
                    "\\d+\\.\\d+\\.\\d+",
                    NONE),
            new IntendedDifference(
                    "A member is not a Consul server: it has none of Consul's protocol versions.",
                    "GET catalog/node.*",
                    "/body/Services/[^/]+/Meta/(raft_version|serf_protocol_.*)",
                    "\\d",
                    NONE),
            new IntendedDifference(
                    "A check shows its service's present tags. In Consul it can keep earlier ones.",
                    "GET (agent|health)/.*",
                    "/body(/.*Checks)?/[^/]+/ServiceTags(/\\d+)?",
                    ANY,
                    ANY),
            new IntendedDifference(
                    "Text always names its character set.",
                    "GET agent/health/.*",
                    "/content-type",
                    "text/plain",
                    "text/plain; charset=utf-8"),
            new IntendedDifference(
                    "Later versions of Consul respond with 404 to an unknown ID, and clients then register again.",
                    "PUT agent/.*",
                    "/status|/body",
                    "(500 )?.*(Unknown|does not|No service registered).*",
                    "(404 )?(Unknown (check|service) ID|ServiceID .* does not exist).*"),
            new IntendedDifference(
                    "Later versions of Consul also respond with 404 when an unknown ID is deregistered.",
                    "PUT agent/(service|check)/deregister/.*",
                    "/status",
                    "200 .*",
                    "404 Unknown (check|service) ID.*"),
            new IntendedDifference(
                    "A service or node is one record with its checks, so the index of either also moves with the other.",
                    "GET (catalog/(node|nodes|node-services)|health/(node|checks|state))\\b.*",
                    "/index",
                    "same|lower",
                    "higher"),
            new IntendedDifference(
                    "A list of services with a condition can depend on anything in the catalog.",
                    "GET catalog/services\\?.*(node-meta|filter)=.*",
                    "/index",
                    "same|lower",
                    "higher"),
            new IntendedDifference(
                    "Each server chooses the IDs of nodes.", "GET .*", ".*/ID", "[0-9a-f-]{36}", "[0-9a-f-]{36}"),
            new IntendedDifference(
                    "A content hash is opaque.",
                    "GET agent/.*",
                    "/x-consul-contenthash|.*/ContentHash",
                    "[0-9a-f]+",
                    "[0-9a-f]+"),
            new IntendedDifference(
                    "The agent endpoints read the catalog, so they support blocking queries.",
                    "GET agent/.*",
                    "/(index|x-consul-knownleader|x-consul-lastcontact)",
                    NONE,
                    ANY),
            new IntendedDifference(
                    "The agent endpoints read the catalog, so a check has its indexes.",
                    "GET agent/.*",
                    ".*/(Create|Modify)Index",
                    "0",
                    "1"),
            new IntendedDifference(
                    "Later versions of Consul name the datacenter of a service.",
                    "GET agent/.*",
                    ".*/Datacenter",
                    NONE,
                    "dc1"),
            new IntendedDifference(
                    "Consul returns null or an empty value, as it was registered. Not every client accepts null.",
                    "GET .*",
                    ".*(Meta|Tags|Services)",
                    "null",
                    "\\{}|\\[]"),
            new IntendedDifference(
                    "An error has no query headers. Consul sends empty ones with some.",
                    "GET .*(dc=elsewhere).*",
                    "/(index|x-consul-.*)",
                    ANY,
                    NONE),
            new IntendedDifference(
                    "LockIndex counts the acquisitions, as Consul documents. Consul resets it with every plain write.",
                    ".* (kv/.*|txn)",
                    ".*/LockIndex",
                    "\\d+",
                    "[1-9]\\d*"),
            new IntendedDifference(
                    "A raw value is always plain text, as in later versions of Consul.",
                    "GET kv/.*raw",
                    "/content-type",
                    NONE,
                    "text/plain.*"),
            new IntendedDifference(
                    "Invalid input gets status 400, so that clients do not retry it.",
                    ANY,
                    "/status",
                    "500 .*(Selector .* is not valid|Invalid Session TTL|strconv.ParseUint).*",
                    "400 .*"),
            new IntendedDifference(
                    "Consul's index also moves with changes that are not part of the result.",
                    "GET .*",
                    "/index",
                    "higher|lower",
                    "same"),
            new IntendedDifference(
                    "Later versions of Consul have these fields.",
                    "PUT txn",
                    "/body/Results/\\d+/(Node|Service|Check)",
                    NONE,
                    "null"));

    /** One value in which two responses differ. */
    record Mismatch(String request, String where, String consul, String fairlead) {}

    boolean matchesMismatch(Mismatch found) {
        return found.request().matches(request)
                && found.where().matches(where)
                && found.consul().matches("(?s)" + consul)
                && found.fairlead().matches("(?s)" + fairlead);
    }
}
