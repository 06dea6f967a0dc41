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
    static List<Request> cleanUp() {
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

    Request next() {
        host = random.nextInt(3) == 0 ? any(HOSTS) : host;
        int kind = random.nextInt(20);
        if (kind >= 17 && !reads.isEmpty()) {
            // Repeats a recent read, to compare how its index changes.
            return reads.get(reads.size() - 1 - random.nextInt(Math.min(8, reads.size())));
        }
        Request request = switch (kind) {
            case 0, 1, 2, 3 -> agentWrite();
            case 4, 5 -> catalogWrite();
            case 6, 7, 8 -> keyWrite();
            case 9, 10 -> sessionWrite();
            case 11 ->
                put(
                        "txn",
                        Stream.generate(this::operation)
                                .limit(1 + random.nextInt(3))
                                .collect(Collectors.joining(",", "[", "]")));
            case 12, 13 -> get(keyOrSessionRead());
            default -> get(discoveryRead());
        };
        if (request.method().equals("GET")) {
            reads.add(request);
        }
        return request;
    }

    // Helpers for building requests

    private String any(List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private String any(String... choices) {
        return any(List.of(choices));
    }

    private String sometimes(int oneIn, String text) {
        return random.nextInt(oneIn) == 0 ? text : "";
    }

    private static String object(String... fields) {
        return Stream.of(fields).filter(field -> !field.isEmpty()).collect(Collectors.joining(",", "{", "}"));
    }

    private static String query(String... parameters) {
        String joined = Stream.of(parameters).filter(one -> !one.isEmpty()).collect(Collectors.joining("&"));
        return joined.isEmpty() ? "" : "?" + joined;
    }

    private Request get(String path) {
        return new Request(host, "GET", path, "");
    }

    private Request put(String path, String body) {
        return new Request(host, "PUT", path, body.replace('\'', '"'));
    }

    private String status() {
        return any("passing", "passing", "warning", "critical");
    }

    private String checkId() {
        return any("service:web", "service:web", "service:db", "service:web2:1", "service:web2:2", "disk", "extra");
    }

    private String session() {
        return "<session " + random.nextInt(3) + ">";
    }

    private String key() {
        return keyPrefix + any("a", "a/b", "a/c/d", "lock", "lock");
    }

    private String index(String key) {
        return any("<index " + key + ">", "<index " + key + ">", "0", "1");
    }

    // Random write requests

    /**
     * Returns the service name for an ID. The name never changes on a node, because Consul would keep listing the
     * checks under the old name.
     */
    private String serviceName(String id, String nameField) {
        boolean isApi = id.equals("web2") && nameField.equals("Name") && host.equals(HOSTS.get(2));
        return id.equals("db") ? "db" : isApi ? "api" : "web";
    }

    private String serviceFields(String id, String nameField) {
        String fields = object(
                "'ID':'" + id + "','" + nameField + "':'" + serviceName(id, nameField) + "'",
                sometimes(2, "'Address':'192.0.2." + (1 + random.nextInt(2)) + "'"),
                sometimes(2, "'Port':" + any("80", "8080")),
                sometimes(2, "'Tags':" + any("['blue']", "['Blue','v1']", "[]", "null")),
                sometimes(3, "'Meta':{'version':'" + any("1", "2") + "'}"),
                sometimes(5, "'Weights':{'Passing':5,'Warning':2}"));
        return fields.substring(1, fields.length() - 1);
    }

    private String ttlCheck(String fields) {
        return object(
                fields,
                "'TTL':'1h'",
                sometimes(4, "'Notes':'a note'"),
                random.nextInt(4) == 0 ? "" : "'Status':'" + status() + "'");
    }

    private Request agentWrite() {
        String id = any(SERVICE_IDS);
        return switch (random.nextInt(14)) {
            case 0, 1, 2, 3, 4 ->
                put(
                        "agent/service/register"
                                + (wasInMaintenance.contains(host + id)
                                        ? ""
                                        : sometimes(5, "?replace-existing-checks=true")),
                        object(
                                serviceFields(id, "Name"),
                                random.nextInt(4) == 0
                                        ? ""
                                        : id.equals("web2")
                                                ? "'Checks':[" + ttlCheck("") + "," + ttlCheck("") + "]"
                                                : "'Check':" + ttlCheck("")));
            case 5 -> put("agent/service/deregister/" + id, "");
            case 6 ->
                put(
                        "agent/check/register",
                        ttlCheck(any("'Name':'disk'", "'ID':'extra','Name':'Extra','ServiceID':'" + id + "'")));
            case 7 -> put("agent/check/deregister/" + checkId(), "");
            case 8 -> {
                wasInMaintenance.add(host + id);
                yield put(
                        "agent/service/maintenance/" + id
                                + query("enable=" + any("true", "false"), sometimes(2, "reason=work")),
                        "");
            }
            case 9 -> put("agent/maintenance?enable=" + any("true", "false", "false"), "");
            case 10 ->
                put(
                        "agent/check/update/" + checkId(),
                        object("'Status':'" + status() + "'", sometimes(2, "'Output':'text'")));
            default ->
                put(
                        "agent/check/" + any("pass/", "pass/", "warn/", "fail/") + checkId()
                                + sometimes(3, "?note=text"),
                        "");
        };
    }

    private Request catalogWrite() {
        String node = "'Node':'" + any(EXTERNAL) + "'";
        String id = any(SERVICE_IDS);
        if (random.nextInt(4) == 0) {
            return put(
                    "catalog/deregister",
                    object(node, any("", "'ServiceID':'" + id + "'", "'CheckID':'" + checkId() + "'")));
        }
        String check = any(
                "'CheckID':'disk','Name':'Disk'",
                "'CheckID':'service:" + id + "','Name':'Alive','ServiceID':'" + id + "'");
        return put(
                "catalog/register",
                object(
                        node,
                        "'Address':'198.51.100." + any("1", "1", "2") + "'",
                        sometimes(3, "'NodeMeta':{'env':'" + any("prod", "test") + "'}"),
                        sometimes(6, "'TaggedAddresses':{'wan':'203.0.113.1'}"),
                        sometimes(6, "'SkipNodeUpdate':true"),
                        sometimes(20, "'Datacenter':'elsewhere'"),
                        random.nextInt(4) == 0 ? "" : "'Service':" + object(serviceFields(id, "Service")),
                        sometimes(
                                2,
                                "'Check':"
                                        + object(
                                                check,
                                                "'Status':'" + status() + "'",
                                                sometimes(3, "'Output':'text'")))));
    }

    private Request keyWrite() {
        String key = key();
        if (random.nextInt(5) == 0) {
            return new Request(
                    host, "DELETE", "kv/" + key + any("", "?recurse", "?cas=" + index(key), "?dc=elsewhere"), "");
        }
        String mode = any(
                "", "", "cas=" + index(key), "acquire=" + session(), "acquire=" + session(), "release=" + session());
        return put(
                "kv/" + key + query(mode, sometimes(4, "flags=" + any("7", "18446744073709551615", "x"))),
                any("", "1", "2"));
    }

    private Request sessionWrite() {
        return switch (random.nextInt(6)) {
            case 0 -> put("session/destroy/" + session(), "");
            case 1 -> put("session/renew/" + session(), "");
            default ->
                put(
                        "session/create",
                        object(
                                "'LockDelay':" + any("'0s'", "'0s'", "'0s'", "'60s'"),
                                sometimes(3, "'Name':'leader'"),
                                sometimes(3, "'TTL':" + any("'1h'", "'3600s'", "'1s'")),
                                sometimes(3, "'Behavior':'delete'"),
                                sometimes(4, "'Node':'" + any(nodes) + "'"),
                                any(
                                        "",
                                        "'Checks':[]",
                                        "'NodeChecks':" + any("[]", "['disk']", "['serfHealth','disk']"),
                                        "'Checks':['serfHealth','" + checkId() + "']",
                                        "'ServiceChecks':[{'ID':'" + checkId() + "'}]")));
        };
    }

    private String operation() {
        String verb = any(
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
        String key = key();
        return "{'KV':"
                + object(
                        "'Verb':'" + verb + "','Key':'" + key + "'",
                        // Always write a new value. Rewriting the same value changes the index only in Consul, which
                        // resets LockIndex.
                        "'Value':'" + (1000 + random.nextInt(9000)) + "'",
                        sometimes(4, "'Flags':7"),
                        "'Index':" + index(key),
                        "'Session':'" + session() + "'")
                + "}";
    }

    // Random read requests

    private String keyOrSessionRead() {
        return switch (random.nextInt(8)) {
            case 0 -> "session/" + any("list", "info/" + session(), "node/" + any(nodes));
            case 1 -> "session/list";
            case 2, 3 ->
                "kv/" + keyPrefix + any("", "a", "a/") + any("?recurse", "?keys", "?keys&separator=/", "?recurse&raw");
            default -> "kv/" + key() + any("", "", "", "?raw", "?consistent", "?stale");
        };
    }

    private String filter(String... expressions) {
        return sometimes(3, "filter=" + URLEncoder.encode(any(expressions), UTF_8));
    }

    private String discoveryRead() {
        String service = any("web", "web", "db", "api");
        String tag = sometimes(4, "tag=blue");
        String meta = sometimes(6, "node-meta=env:prod");
        String mode = sometimes(4, any("stale", "consistent", "max_stale=1m", "dc=dc1", "dc=elsewhere"));
        Supplier<String> checks = () -> filter("Status != passing", "ServiceName == web", "note in Notes");
        Supplier<String> services =
                () -> filter("Port == 80", "Meta.version != 1", "Tags is empty", "Service matches `^w`");
        return switch (random.nextInt(14)) {
            case 0 -> "catalog/services" + query(meta, mode);
            case 1 -> "catalog/nodes" + query(meta, mode, filter("Meta.env == prod", "env not in Meta"));
            case 2 -> "catalog/" + any("node/", "node-services/") + any(nodes) + query(mode, services.get());
            case 3, 4 ->
                "catalog/service/" + service
                        + query(tag, meta, mode, filter("ServicePort != 80", "NodeMeta.env == test", "Typo == 1"));
            case 5 -> "health/checks/" + service + query(meta, mode, checks.get());
            case 6 -> "health/node/" + any(nodes) + query(mode, checks.get());
            case 7 -> "health/state/" + any("any", "passing", "warning", "critical") + query(meta, mode, checks.get());
            case 8 -> "agent/services" + query(services.get());
            case 9 -> "agent/checks" + query(checks.get());
            case 10 ->
                "agent/"
                        + any(
                                "service/" + any(SERVICE_IDS),
                                "health/service/id/" + any(SERVICE_IDS),
                                "health/service/name/" + service + "?format=text");
            default ->
                "health/service/" + service
                        + query(
                                sometimes(3, "passing"),
                                tag,
                                meta,
                                mode,
                                filter(
                                        "Checks.Status != passing",
                                        "Service.Meta.version == 2",
                                        "v1 in Service.Tags and Node.Node != ext1"));
        };
    }
}
