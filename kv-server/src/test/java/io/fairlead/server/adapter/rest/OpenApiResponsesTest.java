package io.fairlead.server.adapter.rest;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.server.AuthFixture;
import io.fairlead.server.HttpTester;
import io.fairlead.server.HttpTester.HttpResult;
import io.fairlead.server.TestMember;
import java.io.IOException;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Compares real responses with the OpenAPI description. A field that it lacks is an error, as in some Go models. */
class OpenApiResponsesTest {
    /** The expected status, the operation with its query, and the body. Every name in a path is {@code 1}. */
    private static final String REQUESTS = """
            404 sendHeartbeat
            400 registerInstance null
            200 registerInstance {'host':'127.0.0.1','port':PORT,'check':{'kind':'http','path':'/health','further':[{'kind':'tcp'}]}}
            200 registerInstance {'host':'127.0.0.1','checks':[{'id':'a','definition':{'kind':'http','target':'http://127.0.0.1:PORT/health','headers':{'a':['b']}}}]}
            200 registerInstance {'host':'127.0.0.1','port':PORT,'zone':'a','metadata':{'a':'b'},'checks':[{'id':'1','definition':{'kind':'ttl','ttlMillis':600000}}]}
            204 sendHeartbeat null
            204 sendHeartbeat {'connections':2}
            204 reportCheckStatus {'status':'passing','output':'fine'}
            200 resolveService
            200 overrideInstance {'weight':0.5,'zone':'b','metadata':{'a':null,'c':'d'}}
            200 drainInstance?why=a
            200 overrideStatus?value=OUT_OF_SERVICE&keep&why=b
            200 listHostInstances
            409 dismissService
            200 overrideStatus?value=DOWN
            200 getInstance
            200 listInstances
            200 listServices
            200 listPrometheusTargets
            200 listServiceWatchers
            200 listServiceNamespaces
            200 summarizeServices
            200 undrainInstance
            200 removeStatusOverride
            200 removeOverrides
            200 diffRegistry?from=2
            200 getSelfPreservation
            204 endSelfPreservation
            404 getDocument
            200 publishDocument?description=d&tags=t&application=a one
            200 cloneDocuments?toNamespace=1&apply
            200 applyRelease {'instances':[{'service':'1','id':'1','weight':2}],'documents':[{'name':'1','content':'two'}]}
            204 deregisterInstance
            200 summarizeServices
            200 dismissService
            200 listRegistryEvents?from=1
            409 publishDocument?known=1 three
            400 publishDocument?type=json {
            200 validateDocument?type=json {
            200 publishCanary?label=a&percent=5 three
            200 getDocument?label=a
            200 downloadDocument
            200 downloadVersion
            200 listDocuments
            200 listDocumentClients
            200 summarizeDocumentClients
            200 summarizeDocuments
            200 summarizeServices?limit=10
            200 searchHistory?from=1
            200 searchDocuments?text=t
            200 compareNamespaces?toNamespace=1
            200 compareDocument?toNamespace=1
            409 cloneDocuments?toNamespace=1&apply
            200 exportDocuments
            400 importDocuments text
            200 mergeDocument?from=1 merged
            200 previewPromotion
            200 promoteCanary
            200 rollBackDocument?to=1
            200 publishCanary?label=a four
            200 withdrawCanary
            200 diffVersions
            200 deleteDocument
            200 listVersions
            200 listDocumentChanges?from=1
            200 updateNamespace?description=d
            200 getNamespace
            200 listNamespaces
            200 setQuota {'documents':5}
            200 listQuotas
            200 removeQuota
            204 allowWebhookHost
            201 setWebhook {'url':'http://127.0.0.1:1/','events':['request.closed']}
            204 disallowWebhookHost
            200 testWebhook
            200 listWebhooks
            204 removeWebhook
            200 deleteNamespace
            200 protectNamespace
            200 getProtection
            201 createChangeRequest {'changes':[{'name':'new','content':'a','tags':'t'}]}
            200 editChangeRequest {'revision':1,'comment':'c'}
            200 rebaseChangeRequest {'revision':2}
            403 approveChangeRequest {'revision':3}
            200 listChangeRequests
            200 listPendingReviews
            200 publishChangeRequest {'revision':3,'override':'outage'}
            409 closeChangeRequest
            200 getChangeRequest
            201 createChangeRequest {'changes':[{'name':'new','action':'canary','content':'b','rule':{'percent':5}}]}
            200 unprotectNamespace
            200 listMembers
            200 diagnoseCluster
            400 checkNewMember?peerURLs=x
            200 getStatistics
            200 listSlowCalls
            200 convertTimes
            200 convertTimes?revisions=2
            200 getIdentity
            200 addGrant {'type':'service','name':'1','access':'read'}
            200 listGrants
            204 revokeGrant?type=service&name=1
            201 createToken {'name':'1','role':'1','ttl':'1h','namespace':'n'}
            200 listTokens
            204 revokeToken
            204 setAnonymousRole {'role':'1'}
            200 signIn {'name':'root','password':'root'}
            200 getSession
            200 listSessions
            204 endSessions
            204 signOut
            200 listAnonymousRoles
            204 mapGroup {'group':'g','role':'1'}
            200 listGroupMappings
            204 unmapGroup?group=g&role=1
            200 listExternalUsers
            200 listNamespaceAccess
            200 getSsoSettings
            409 startSso
            409 finishSso
            409 startDeviceLogin
            409 pollDeviceLogin
            204 removeAnonymousRole
            200 getApiDescription
            204 changePassword {'currentPassword':'root','password':'root'}
            204 revokeOwnToken
            """;

    private final Set<String> problems = new TreeSet<>();
    private final TestMember member;
    private final HttpTester http;
    private final JsonNode api;

    OpenApiResponsesTest() throws IOException {
        member = new TestMember();
        http = new HttpTester(member.port());
        api = http.send("GET", "/registry/v1/openapi.json").json();
    }

    @Test
    void responses_of_all_operations_match_their_schemas() throws IOException {
        Set<String> notCalled = new TreeSet<>(api.findValuesAsText("operationId"));
        try (member) {
            // Instances of other protocols have more fields.
            assertThat(http.send("PUT", "/v1/agent/service/register", "{\"Name\":\"consul\",\"Tags\":[\"a\"]}")
                            .status())
                    .isEqualTo(200);
            assertThat(http.send("POST", "/nacos/v1/ns/instance?serviceName=nacos&ip=127.0.0.1&port=1")
                            .status())
                    .isEqualTo(200);
            String[] root = AuthFixture.enableAuth(http).addRole("1").rootHeader();
            HttpTester.EventStream watcher = http.openEventStream("/config/v1/documents/1/events", root);
            try (watcher) {
                REQUESTS.replace('\'', '"')
                        .replace("PORT", "" + member.port())
                        .lines()
                        .forEach(line -> notCalled.remove(call(line, root)));
            }
        }
        assertThat(problems).isEmpty();
        assertThat(notCalled)
                .as("only streams are left out")
                .containsExactly("subscribe", "watchDocument", "watchDocuments");
    }

    /** Returns the ID of the operation. */
    private String call(String line, String[] headers) {
        String[] words = (line + " ").split(" ", 3);
        String id = words[1].replaceFirst("\\?.*", "");
        api.get("paths")
                .forEachEntry((template, item) -> item.forEachEntry((method, operation) -> {
                    if (operation.path("operationId").asText().equals(id)) {
                        String path = template.replace("{protocol}", "dns")
                                        .replace("{user}/sessions", "root/sessions")
                                        .replace("{host}", "127.0.0.1")
                                        .replaceAll("\\{\\w+}", "1")
                                + words[1].substring(id.length());
                        HttpResult result = http.send(method.toUpperCase(Locale.ROOT), path, words[2].strip(), headers);
                        checkResponse(id, words[0], operation.get("responses"), result);
                    }
                }));
        return id;
    }

    private void checkResponse(String id, String status, JsonNode responses, HttpResult result) {
        JsonNode content = resolve(responses.get(responses.has(status) ? status : "default"))
                .path("content");
        String type = result.headers().firstValue("content-type").orElse("").replaceFirst(";.*", "");
        boolean isDeclared = content.isEmpty() ? result.body().isEmpty() : content.has(type) || content.has("*/*");
        if (result.status() != Integer.parseInt(status) || !isDeclared) {
            problems.add(id + " returned " + result);
        } else if (type.equals("application/json")) {
            checkValue(id, content.path(type).path("schema"), result.json());
        }
    }

    private void checkValue(String path, JsonNode reference, JsonNode value) {
        JsonNode schema = resolve(reference);
        boolean hasType = switch (schema.path("type").asText()) {
            case "object" -> value.isObject();
            case "array" -> value.isArray();
            case "string" -> value.isTextual();
            case "boolean" -> value.isBoolean();
            case "number" -> value.isNumber();
            case "integer" ->
                value.isInt()
                        || (value.isLong() && schema.path("format").asText().equals("int64"));
            default -> !schema.isMissingNode();
        };
        if (!hasType
                || (schema.has("enum") && schema.get("enum").valueStream().noneMatch(value::equals))
                || !schema.path("required").valueStream().allMatch(name -> value.has(name.asText()))) {
            problems.add(path + " is " + value + ", but its schema is '" + schema + "'");
        } else if (schema.has("items")) {
            value.forEach(item -> checkValue(path + "[]", schema.get("items"), item));
        } else if (schema.has("type")) {
            value.forEachEntry((name, field) -> checkValue(
                    path + "." + name,
                    schema.has("properties")
                            ? schema.get("properties").path(name)
                            : schema.path("additionalProperties"),
                    field));
        }
    }

    private JsonNode resolve(JsonNode node) {
        JsonNode single = node.has("allOf") ? node.at("/allOf/0") : node;
        return single.has("$ref") ? api.at(single.get("$ref").asText().substring(1)) : single;
    }
}
