package io.fairlead.server;

import io.fairlead.server.HttpTester.HttpResult;
import io.fairlead.server.api.http.WebRoutes.Route;
import java.util.Map;

/** Calls any HTTP route with a request that is valid for a named service, instance, document or key. */
final class RouteCalls {
    /** Request bodies, keyed by route suffix. NAME is replaced by the name of the target object. */
    private static final Map<String, String> BODIES = Map.ofEntries(
            Map.entry("/grants", "{'access':'write','type':'service','name':'NAME'}"),
            Map.entry("/auth/v1/groups", "{'group':'staff','role':'NAME'}"),
            Map.entry("/v1/agent/service/register", "{'Name':'NAME','Check':{'TTL':'1h'}}"),
            Map.entry("/v1/agent/check/register", "{'Name':'NAME-check','ServiceID':'NAME','TTL':'1h'}"),
            Map.entry("/v1/agent/check/update/{id*}", "{'Status':'passing'}"),
            Map.entry("/v1/catalog/register", "{'Node':'n','Address':'10.0.0.1','Service':{'Service':'NAME'}}"),
            Map.entry("/v1/catalog/deregister", "{'Node':'n','ServiceID':'NAME'}"),
            Map.entry("/v1/import", "[{'key':'NAME','value':'eA=='}]"),
            Map.entry(
                    "/v1/txn",
                    "[{'KV':{'Verb':'set','Key':'NAME','Value':'eA=='}},{'KV':{'Verb':'get','Key':'NAME'}}]"),
            Map.entry("PUT /registry/v1/services/{service}/instances/{id}", "{'host':'10.0.0.2'}"),
            Map.entry("POST /registry/v1/releases", "{'instances':[{'service':'NAME','id':'NAME','weight':2}]}"),
            Map.entry(
                    "/apps/{app}",
                    "{'instance':{'instanceId':'NAME','app':'NAME','hostName':'h','ipAddr':'10.0.0.1',"
                            + "'vipAddress':'NAME','dataCenterInfo':{'name':'MyOwn'}}}"));

    /** Query strings for the routes that reject unknown parameters. */
    private static final Map<String, String> QUERIES = Map.ofEntries(
            Map.entry("GET /config/v1/export", ""),
            Map.entry("GET /config/v1/quotas", ""),
            Map.entry("GET /config/v1/webhooks", "?namespace=public"),
            Map.entry("DELETE /auth/v1/roles/{role}/grants", "?type=service&name=NAME"),
            Map.entry("DELETE /auth/v1/groups", "?group=staff&role=NAME"),
            Map.entry("PUT /config/v1/protection", ""),
            Map.entry("DELETE /config/v1/protection", ""),
            Map.entry("GET /config/v1/change-requests", ""),
            Map.entry("POST /config/v1/import", "?apply"),
            Map.entry("POST /config/v1/clone", "?document=NAME&toNamespace=copy"),
            Map.entry("GET /config/v1/compare", "?toNamespace=copy"),
            Map.entry("GET /config/v1/documents/{document}/compare", "?toNamespace=copy"),
            Map.entry("GET /config/v1/search", "?text=NAME"),
            Map.entry("PUT /config/v1/namespaces/{namespace}", "?description=x"),
            Map.entry("DELETE /config/v1/namespaces/{namespace}", "?apply"),
            Map.entry("GET /config/v1/changes", "?from=1"),
            Map.entry("POST /config/v1/documents/{document}/validate", ""),
            Map.entry("POST /config/v1/documents/{document}/merge", "?from=1"),
            Map.entry("GET /config/v1/documents/{document}/gray/promote", ""),
            Map.entry("GET /registry/v1/summary", ""),
            Map.entry("GET /config/v1/summary", ""),
            Map.entry("GET /config/v1/documents/{document}/clients", ""),
            Map.entry("GET /cluster/v1/history", "?from=1"),
            Map.entry("GET /cluster/v1/new-member", "?peerURLs=http://127.0.0.1:1"));

    private RouteCalls() {}

    static HttpResult call(HttpTester http, Route route, String object, String[] credentials) {
        String name = route.method() + " " + route.template();
        String path = route.template()
                .replace("{version}", "1")
                .replace("{state}", "any")
                .replace("{profiles}", "default")
                .replace("{label}", "public")
                .replace("{protocol}", "dns")
                .replace("{resource*}", object + "/default/public/" + object)
                .replace("{file}", object + "-default.yml")
                .replaceAll("\\{[^}]*}", object);
        String query = name.contains("/auth/v1/")
                ? ""
                : "?from=1&to=1&value=UP&percent=5&enable=true&serviceName=NAME&ip=10.0.0.1&port=1&healthy=true"
                        + "&dataId=NAME&group=DEFAULT_GROUP&content=x&namespaceId=public&pageNo=1&pageSize=10"
                        + "&Listening-Configs=NAME%02DEFAULT_GROUP%02%01&groupName=DEFAULT_GROUP&nid=1&namespaceName=x";
        query = QUERIES.getOrDefault(name, query);
        String body = route.method().equals("GET") || QUERIES.containsKey(name)
                ? ""
                : BODIES.entrySet().stream()
                        .filter(known -> name.endsWith(known.getKey()))
                        .map(known -> known.getValue().replace('\'', '"').replace("NAME", object))
                        .findFirst()
                        .orElse("{}");
        return http.send(route.method(), path + query.replace("NAME", object), body, credentials);
    }
}
