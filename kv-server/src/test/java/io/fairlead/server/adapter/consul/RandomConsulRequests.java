package io.fairlead.server.adapter.consul;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Generates random Consul requests from a seed. It uses few names, so that requests often touch data written by earlier
 * ones.
 */
final class RandomConsulRequests {
    static final List<String> HOSTS = List.of("127.0.0.1", "127.0.0.2", "127.0.0.3");

    /** Consul's agents undo what others register on their nodes, so catalog writes go to nodes without an agent. */
    private static final List<String> EXTERNAL = List.of("ext1", "ext2");

    private static final List<String> SERVICE_IDS = List.of("web", "web2", "db");

    private final Random random;
    private final String keyPrefix;
    private final List<String> nodes;
    private final List<Request> reads = new ArrayList<>();

    /**
     * The services that have been in maintenance mode. Their checks are never replaced, because that ends maintenance
     * mode in Consul but not in Fairlead.
     */
    private final Set<String> wasInMaintenance = new HashSet<>();

    private String host = HOSTS.get(0);

    /** A request from a host. See {@link ComparedServer} for its placeholders. */
    record Request(String host, String method, String path, String body) {
        @Override
        public String toString() {
            return method + " " + path + " " + body + " from " + host;
        }
    }

    RandomConsulRequests(long seed, String serverNode) {
        random = new Random(seed);
        // Each seed has its own keys, because lock delays from the previous seed may still be active.
        keyPrefix = "seed" + seed + "/";
        nodes = List.of(serverNode, HOSTS.get(1), HOSTS.get(2), "ext1", "ext2", "nowhere");
    }

    /** Returns the requests that deregister everything a random sequence may have registered. */
    static List<Request> buildCleanupRequests() {
        List<Request> requests = new ArrayList<>();
        for (String host : HOSTS) {
            Stream.concat(
                            SERVICE_IDS.stream().map(id -> "service/deregister/" + id),
                            Stream.of("check/deregister/disk", "check/deregister/extra", "maintenance?enable=false"))
                    .forEach(path -> requests.add(new Request(host, "PUT", "agent/" + path, "")));
        }
        EXTERNAL.forEach(node ->
                requests.add(new Request(HOSTS.get(0), "PUT", "catalog/deregister", "{\"Node\":\"" + node + "\"}")));
        return requests;
    }

    Request nextRequest() {
        host = random.nextInt(3) == 0 ? pickRandom(HOSTS) : host;
        int kind = random.nextInt(20);
        if (kind >= 17 && !reads.isEmpty()) {
            // Repeats a recent read, to compare how its index changes.
            return reads.get(reads.size() - 1 - random.nextInt(Math.min(8, reads.size())));
        }
        Request request = switch (kind) {
            case 0, 1, 2, 3 -> randomAgentWriteRequest();
            case 4, 5 -> randomCatalogWriteRequest();
            case 6, 7, 8 -> randomKeyWriteRequest();
            case 9, 10 -> randomSessionWriteRequest();
            case 11 ->
                newPutRequest(
                        "txn",
                        Stream.generate(this::randomTxnOperation)
                                .limit(1 + random.nextInt(3))
                                .collect(Collectors.joining(",", "[", "]")));
            case 12, 13 -> newGetRequest(randomKeyOrSessionReadPath());
            default -> newGetRequest(randomDiscoveryReadPath());
        };
        if (request.method().equals("GET")) {
            reads.add(request);
        }
        return request;
    }

    // Helpers for building requests

    private String pickRandom(List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private String pickRandom(String... choices) {
        return pickRandom(List.of(choices));
    }

    private String randomlyInclude(int oneIn, String text) {
        return random.nextInt(oneIn) == 0 ? text : "";
    }

    private static String jsonObject(String... fields) {
        return Stream.of(fields).filter(field -> !field.isEmpty()).collect(Collectors.joining(",", "{", "}"));
    }

    private static String queryString(String... parameters) {
        String joined =
                Stream.of(parameters).filter(parameter -> !parameter.isEmpty()).collect(Collectors.joining("&"));
        return joined.isEmpty() ? "" : "?" + joined;
    }

    private Request newGetRequest(String path) {
        return new Request(host, "GET", path, "");
    }

    private Request newPutRequest(String path, String body) {
        return new Request(host, "PUT", path, body.replace('\'', '"'));
    }

    private String randomStatus() {
        return pickRandom("passing", "passing", "warning", "critical");
    }

    private String randomCheckId() {
        return pickRandom(
                "service:web", "service:web", "service:db", "service:web2:1", "service:web2:2", "disk", "extra");
    }

    private String randomSessionPlaceholder() {
        return "<session " + random.nextInt(3) + ">";
    }

    private String randomKey() {
        return keyPrefix + pickRandom("a", "a/b", "a/c/d", "lock", "lock");
    }

    private String randomIndex(String key) {
        return pickRandom("<index " + key + ">", "<index " + key + ">", "0", "1");
    }

    // Random write requests

    /**
     * Returns the service name for an ID. The name never changes on a node, because Consul would keep listing the
     * checks under the old name.
     */
    private String serviceNameForId(String id, String nameField) {
        boolean isApi = id.equals("web2") && nameField.equals("Name") && host.equals(HOSTS.get(2));
        return id.equals("db") ? "db" : isApi ? "api" : "web";
    }

    private String randomServiceJsonFields(String id, String nameField) {
        String fields = jsonObject(
                "'ID':'" + id + "','" + nameField + "':'" + serviceNameForId(id, nameField) + "'",
                randomlyInclude(2, "'Address':'192.0.2." + (1 + random.nextInt(2)) + "'"),
                randomlyInclude(2, "'Port':" + pickRandom("80", "8080")),
                randomlyInclude(2, "'Tags':" + pickRandom("['blue']", "['Blue','v1']", "[]", "null")),
                randomlyInclude(3, "'Meta':{'version':'" + pickRandom("1", "2") + "'}"),
                randomlyInclude(5, "'Weights':{'Passing':5,'Warning':2}"));
        return fields.substring(1, fields.length() - 1);
    }

    private String randomTtlCheckJson(String fields) {
        return jsonObject(
                fields,
                "'TTL':'1h'",
                randomlyInclude(4, "'Notes':'a note'"),
                random.nextInt(4) == 0 ? "" : "'Status':'" + randomStatus() + "'");
    }

    private Request randomAgentWriteRequest() {
        String id = pickRandom(SERVICE_IDS);
        return switch (random.nextInt(14)) {
            case 0, 1, 2, 3, 4 ->
                newPutRequest(
                        "agent/service/register"
                                + (wasInMaintenance.contains(host + id)
                                        ? ""
                                        : randomlyInclude(5, "?replace-existing-checks=true")),
                        jsonObject(
                                randomServiceJsonFields(id, "Name"),
                                random.nextInt(4) == 0
                                        ? ""
                                        : id.equals("web2")
                                                ? "'Checks':[" + randomTtlCheckJson("") + "," + randomTtlCheckJson("")
                                                        + "]"
                                                : "'Check':" + randomTtlCheckJson("")));
            case 5 -> newPutRequest("agent/service/deregister/" + id, "");
            case 6 ->
                newPutRequest(
                        "agent/check/register",
                        randomTtlCheckJson(
                                pickRandom("'Name':'disk'", "'ID':'extra','Name':'Extra','ServiceID':'" + id + "'")));
            case 7 -> newPutRequest("agent/check/deregister/" + randomCheckId(), "");
            case 8 -> {
                wasInMaintenance.add(host + id);
                yield newPutRequest(
                        "agent/service/maintenance/" + id
                                + queryString(
                                        "enable=" + pickRandom("true", "false"), randomlyInclude(2, "reason=work")),
                        "");
            }
            case 9 -> newPutRequest("agent/maintenance?enable=" + pickRandom("true", "false", "false"), "");
            case 10 ->
                newPutRequest(
                        "agent/check/update/" + randomCheckId(),
                        jsonObject("'Status':'" + randomStatus() + "'", randomlyInclude(2, "'Output':'text'")));
            default ->
                newPutRequest(
                        "agent/check/" + pickRandom("pass/", "pass/", "warn/", "fail/") + randomCheckId()
                                + randomlyInclude(3, "?note=text"),
                        "");
        };
    }

    private Request randomCatalogWriteRequest() {
        String node = "'Node':'" + pickRandom(EXTERNAL) + "'";
        String id = pickRandom(SERVICE_IDS);
        if (random.nextInt(4) == 0) {
            return newPutRequest(
                    "catalog/deregister",
                    jsonObject(
                            node, pickRandom("", "'ServiceID':'" + id + "'", "'CheckID':'" + randomCheckId() + "'")));
        }
        String check = pickRandom(
                "'CheckID':'disk','Name':'Disk'",
                "'CheckID':'service:" + id + "','Name':'Alive','ServiceID':'" + id + "'");
        return newPutRequest(
                "catalog/register",
                jsonObject(
                        node,
                        "'Address':'198.51.100." + pickRandom("1", "1", "2") + "'",
                        randomlyInclude(3, "'NodeMeta':{'env':'" + pickRandom("prod", "test") + "'}"),
                        randomlyInclude(6, "'TaggedAddresses':{'wan':'203.0.113.1'}"),
                        randomlyInclude(6, "'SkipNodeUpdate':true"),
                        randomlyInclude(20, "'Datacenter':'elsewhere'"),
                        random.nextInt(4) == 0 ? "" : "'Service':" + jsonObject(randomServiceJsonFields(id, "Service")),
                        randomlyInclude(
                                2,
                                "'Check':"
                                        + jsonObject(
                                                check,
                                                "'Status':'" + randomStatus() + "'",
                                                randomlyInclude(3, "'Output':'text'")))));
    }

    private Request randomKeyWriteRequest() {
        String key = randomKey();
        if (random.nextInt(5) == 0) {
            return new Request(
                    host,
                    "DELETE",
                    "kv/" + key + pickRandom("", "?recurse", "?cas=" + randomIndex(key), "?dc=elsewhere"),
                    "");
        }
        String mode = pickRandom(
                "",
                "",
                "cas=" + randomIndex(key),
                "acquire=" + randomSessionPlaceholder(),
                "acquire=" + randomSessionPlaceholder(),
                "release=" + randomSessionPlaceholder());
        return newPutRequest(
                "kv/" + key
                        + queryString(
                                mode, randomlyInclude(4, "flags=" + pickRandom("7", "18446744073709551615", "x"))),
                pickRandom("", "1", "2"));
    }

    private Request randomSessionWriteRequest() {
        return switch (random.nextInt(6)) {
            case 0 -> newPutRequest("session/destroy/" + randomSessionPlaceholder(), "");
            case 1 -> newPutRequest("session/renew/" + randomSessionPlaceholder(), "");
            default ->
                newPutRequest(
                        "session/create",
                        jsonObject(
                                "'LockDelay':" + pickRandom("'0s'", "'0s'", "'0s'", "'60s'"),
                                randomlyInclude(3, "'Name':'leader'"),
                                randomlyInclude(3, "'TTL':" + pickRandom("'1h'", "'3600s'", "'1s'")),
                                randomlyInclude(3, "'Behavior':'delete'"),
                                randomlyInclude(4, "'Node':'" + pickRandom(nodes) + "'"),
                                pickRandom(
                                        "",
                                        "'Checks':[]",
                                        "'NodeChecks':" + pickRandom("[]", "['disk']", "['serfHealth','disk']"),
                                        "'Checks':['serfHealth','" + randomCheckId() + "']",
                                        "'ServiceChecks':[{'ID':'" + randomCheckId() + "'}]")));
        };
    }

    private String randomTxnOperation() {
        String verb = pickRandom(
                "set",
                "set",
                "cas",
                "lock",
                "unlock",
                "get",
                "get-tree",
                "check-index",
                "check-session",
                "check-not-exists",
                "delete",
                "delete-tree",
                "delete-cas");
        String key = randomKey();
        return "{'KV':"
                + jsonObject(
                        "'Verb':'" + verb + "','Key':'" + key + "'",
                        // Always write a new value. Rewriting the same value changes the index only in Consul, which
                        // resets LockIndex.
                        "'Value':'" + (1000 + random.nextInt(9000)) + "'",
                        randomlyInclude(4, "'Flags':7"),
                        "'Index':" + randomIndex(key),
                        "'Session':'" + randomSessionPlaceholder() + "'")
                + "}";
    }

    // Random read requests

    private String randomKeyOrSessionReadPath() {
        return switch (random.nextInt(8)) {
            case 0 ->
                "session/" + pickRandom("list", "info/" + randomSessionPlaceholder(), "node/" + pickRandom(nodes));
            case 1 -> "session/list";
            case 2, 3 ->
                "kv/" + keyPrefix + pickRandom("", "a", "a/")
                        + pickRandom("?recurse", "?keys", "?keys&separator=/", "?recurse&raw");
            default -> "kv/" + randomKey() + pickRandom("", "", "", "?raw", "?consistent", "?stale");
        };
    }

    private String randomFilter(String... expressions) {
        return randomlyInclude(3, "filter=" + URLEncoder.encode(pickRandom(expressions), UTF_8));
    }

    private String randomDiscoveryReadPath() {
        String service = pickRandom("web", "web", "db", "api");
        String tag = randomlyInclude(4, "tag=blue");
        String meta = randomlyInclude(6, "node-meta=env:prod");
        String mode = randomlyInclude(4, pickRandom("stale", "consistent", "max_stale=1m", "dc=dc1", "dc=elsewhere"));
        Supplier<String> checks = () -> randomFilter("Status != passing", "ServiceName == web", "note in Notes");
        Supplier<String> services =
                () -> randomFilter("Port == 80", "Meta.version != 1", "Tags is empty", "Service matches `^w`");
        return switch (random.nextInt(14)) {
            case 0 -> "catalog/services" + queryString(meta, mode);
            case 1 -> "catalog/nodes" + queryString(meta, mode, randomFilter("Meta.env == prod", "env not in Meta"));
            case 2 ->
                "catalog/" + pickRandom("node/", "node-services/") + pickRandom(nodes)
                        + queryString(mode, services.get());
            case 3, 4 ->
                "catalog/service/" + service
                        + queryString(
                                tag,
                                meta,
                                mode,
                                randomFilter("ServicePort != 80", "NodeMeta.env == test", "Typo == 1"));
            case 5 -> "health/checks/" + service + queryString(meta, mode, checks.get());
            case 6 -> "health/node/" + pickRandom(nodes) + queryString(mode, checks.get());
            case 7 ->
                "health/state/" + pickRandom("any", "passing", "warning", "critical")
                        + queryString(meta, mode, checks.get());
            case 8 -> "agent/services" + queryString(services.get());
            case 9 -> "agent/checks" + queryString(checks.get());
            case 10 ->
                "agent/"
                        + pickRandom(
                                "service/" + pickRandom(SERVICE_IDS),
                                "health/service/id/" + pickRandom(SERVICE_IDS),
                                "health/service/name/" + service + "?format=text");
            default ->
                "health/service/" + service
                        + queryString(
                                randomlyInclude(3, "passing"),
                                tag,
                                meta,
                                mode,
                                randomFilter(
                                        "Checks.Status != passing",
                                        "Service.Meta.version == 2",
                                        "v1 in Service.Tags and Node.Node != ext1"));
        };
    }
}
