package io.fairlead.server.adapter.rest;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.auth.Rights;
import io.fairlead.kv.proto.Member;
import io.fairlead.server.adapter.shared.ConfigRequest;
import io.fairlead.server.api.http.WebErrors;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.api.http.WebRoutes;
import io.fairlead.server.common.Json;
import io.fairlead.server.limits.WorkerPools;
import io.fairlead.server.members.NewMemberCheck;
import io.fairlead.server.members.PeerFanOut;
import io.fairlead.server.members.PeerHttpHandler;
import io.fairlead.server.observability.diagnostics.ClusterDiagnostics;
import io.fairlead.server.observability.diagnostics.MemberStats;
import io.fairlead.server.observability.diagnostics.MemberStatus;
import io.fairlead.server.observability.diagnostics.PeerDiagnosticsEndpoints;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import io.fairlead.server.service.configcenter.ConfigCenter;
import io.fairlead.server.service.configcenter.DocumentId;
import io.fairlead.server.service.configcenter.DocumentScope;
import io.fairlead.server.service.registry.InstanceKey;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The REST routes for cluster-wide diagnostics: {@code /cluster/v1/...}, the watchers of a service, and the readers of
 * a document. Entries about other users' clients are shown only to root, and to those who may write the service or
 * document that the clients use.
 *
 * <p><b>Threads:</b> any.
 */
public final class ClusterRoutes {
    private static final String ROOT = "/cluster/v1";

    private static final int MAX_REVISIONS = RestLimits.REVISIONS.maxInt();
    private static final Pattern REVISIONS = Pattern.compile("\\d{1,18}(,\\d{1,18})*");

    private final Replica replica;
    private final PeerFanOut fanOut;
    private final Semaphore queries = new Semaphore(RestLimits.CLUSTER_QUERIES.maxInt());

    private ClusterRoutes(Replica replica, PeerFanOut fanOut) {
        this.replica = replica;
        this.fanOut = fanOut;
    }

    /** Adds the routes, and the peer endpoints that they query. */
    public static void add(
            WebRoutes routes,
            PeerHttpHandler peerHandler,
            Replica replica,
            PeerFanOut fanOut,
            MemberStats stats,
            ConfigCenter center) {
        new PeerDiagnosticsEndpoints(replica, stats, center.versionTracker()).addTo(peerHandler);
        ClusterRoutes own = new ClusterRoutes(replica, fanOut);
        // Stale reads let a user's password be checked without a quorum, when these routes are needed most.
        routes.withStaleReads(Duration.ZERO)
                .add("GET", ROOT + "/members", request -> own.members(request).thenApply(RegistryJson::response))
                .add("GET", ROOT + "/explain", own::explain)
                .add("GET", ROOT + "/hour", own::hour)
                .add("GET", ROOT + "/slow-calls", own::slowCalls)
                .add(
                        "GET",
                        "/config/v1/documents/{document}/clients",
                        EnvironmentRoutes.accepting(
                                "namespace group q state offset limit stale", request -> own.clients(request, center)));
        routes.add("GET", ROOT + "/new-member", EnvironmentRoutes.accepting("peerURLs replaces", own::checkNewMember))
                .add("GET", ROOT + "/times", own::times)
                .add("GET", "/registry/v1/services/{service}/watchers", own::watchers)
                .add("GET", "/config/v1/documents/{document}/readers", own::readers);
    }

    /** Checks the caller's permission, and then queries a peer endpoint on all members. */
    private CompletionStage<Map<Long, String>> queryAllMembers(WebRequest request, Need need, String uri) {
        return replica.read(request.caller(), need, Freshness.LOCAL, Length.SHORT, any -> uri)
                .thenCompose(this::query);
    }

    /** Each query holds the responses of all members. They are parsed off the network threads. */
    private CompletionStage<Map<Long, String>> query(String uri) {
        if (!queries.tryAcquire()) {
            throw RestLimits.CLUSTER_QUERIES.busy(RestLimits.CLUSTER_QUERIES.maxText());
        }
        return CompletableFuture.completedFuture(uri)
                .thenCompose(fanOut::poll)
                .whenCompleteAsync((responses, failure) -> queries.release(), WorkerPools.RENDER);
    }

    private static JsonNode parse(String json) {
        try {
            return Json.MAPPER.readTree(json);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("a member returned invalid JSON", e);
        }
    }

    /** Builds one JSON object per member, including members that did not respond. */
    private ObjectNode perMember(Map<Long, String> responses, BiConsumer<Member, ObjectNode> decorator) {
        ObjectNode result = RegistryJson.object();
        ArrayNode list = result.putArray("members");
        for (Member member : fanOut.members()) {
            String own = responses.get(member.getID());
            ObjectNode one = list.addObject()
                    .put("id", Long.toHexString(member.getID()))
                    .put("name", member.getName())
                    .put("answers", own != null);
            if (own != null) {
                one.setAll((ObjectNode) parse(own));
            }
            decorator.accept(member, one);
        }
        return result;
    }

    private CompletionStage<ObjectNode> members(WebRequest request) {
        return queryAllMembers(request, Need.USER, PeerDiagnosticsEndpoints.STATE)
                .thenApply(responses -> {
                    long newest = responses.values().stream()
                            .mapToLong(one -> parse(one).path("applied").asLong())
                            .max()
                            .orElse(0);
                    // The peer port has no authentication, so its address is not shown to anonymous callers.
                    boolean isAnonymous = replica.rights(request.caller()).isAnonymous();
                    boolean isRoot = replica.rights(request.caller()).isRoot();
                    return perMember(responses, (member, one) -> {
                                one.put("isSelf", member.getID() == replica.memberId());
                                one.put("isLearner", member.getIsLearner());
                                one.set("clientURLs", Json.MAPPER.valueToTree(member.getClientURLsList()));
                                one.set(
                                        "peerURLs",
                                        Json.MAPPER.valueToTree(isAnonymous ? List.of() : member.getPeerURLsList()));
                                if (!isRoot) { // A cause can name the keys of any team.
                                    one.path("failingJobs").forEach(job -> ((ObjectNode) job).remove("cause"));
                                    if (one.get("failingSsoChecks") instanceof ObjectNode checks) {
                                        checks.remove("cause");
                                    }
                                }
                                if (one.path("answers").asBoolean()) {
                                    one.put(
                                            "behind",
                                            newest - one.path("applied").asLong());
                                }
                            })
                            .put("quotaBytes", replica.quotaBytes());
                });
    }

    /** What {@code kvctl explain} reports, as this member sees it. */
    private CompletionStage<WebResponse> explain(WebRequest request) {
        // All three at once, because each waits for the timeout of a member that does not respond.
        long lastMinute = System.currentTimeMillis() / 1000 - 60;
        var hour = queryAllMembers(request, Need.USER, PeerDiagnosticsEndpoints.HOUR + "?after=" + lastMinute)
                .thenApply(responses -> perMember(responses, (member, one) -> {}));
        var slow = queryAllMembers(request, Need.USER, PeerDiagnosticsEndpoints.SLOW)
                .thenApply(responses -> mergeLists("calls", responses, visibleTo(request, Rights::isRoot)));
        return members(request)
                .thenCompose(state -> hour.thenCombine(slow, (samples, calls) -> {
                    List<MemberStatus> statuses = state.path("members")
                            .valueStream()
                            .map(one -> MemberStatus.of(one, replica.quotaBytes()))
                            .toList();
                    return ClusterDiagnostics.diagnoseAsMember(statuses, state, samples, calls);
                }))
                .thenApply(findings -> RegistryJson.response(
                        RegistryJson.object().set("findings", Json.MAPPER.valueToTree(findings))));
    }

    private CompletionStage<WebResponse> checkNewMember(WebRequest request) {
        List<String> urls = new ConfigRequest(request).queryValues("peerURLs");
        Optional<String> replaced = request.query().find("replaces");
        return queryAllMembers(request, Need.ROOT, PeerDiagnosticsEndpoints.STATE)
                .thenApply(responses -> {
                    List<Member> all = fanOut.members();
                    List<Member> staying = all.stream()
                            .filter(member -> !replaced.equals(Optional.of(Long.toHexString(member.getID()))))
                            .toList();
                    if (replaced.isPresent() && staying.size() == all.size()) {
                        throw new WebException(404, "the member to replace does not exist");
                    }
                    List<Member> voters = staying.stream()
                            .filter(member -> !member.getIsLearner())
                            .toList();
                    long running = voters.stream()
                            .map(member -> responses.getOrDefault(member.getID(), "{}"))
                            .filter(state ->
                                    !parse(state).path("leader").asText("0").equals("0"))
                            .count();
                    return NewMemberCheck.urlProblem(urls, staying)
                            .map(problem -> WebErrors.of(400, problem))
                            .or(() -> NewMemberCheck.quorumProblem(running, voters.size())
                                    .map(problem -> WebErrors.of(409, problem)))
                            .orElseGet(() -> WebResponse.empty(204));
                });
    }

    private CompletionStage<WebResponse> hour(WebRequest request) {
        long after = request.query().number("after", 0, 0, Long.MAX_VALUE);
        return queryAllMembers(request, Need.USER, PeerDiagnosticsEndpoints.HOUR + "?after=" + after)
                .thenApply(responses -> RegistryJson.response(perMember(responses, (member, one) -> {})));
    }

    private CompletionStage<WebResponse> slowCalls(WebRequest request) {
        return queryAllMembers(request, Need.USER, PeerDiagnosticsEndpoints.SLOW)
                .thenApply(responses ->
                        RegistryJson.response(mergeLists("calls", responses, visibleTo(request, Rights::isRoot))));
    }

    /** Returns the revision that was current {@code at} a time, or the times of the given {@code revisions}. */
    private CompletionStage<WebResponse> times(WebRequest request) {
        ObjectNode result = RegistryJson.object();
        if (request.query().find("revisions").isEmpty()) {
            long millis = request.query().number("at", System.currentTimeMillis(), 0, Long.MAX_VALUE);
            return replica.read(
                            request.caller(),
                            Need.USER,
                            Freshness.LINEARIZABLE,
                            Length.SHORT,
                            store -> store.revisionAt(millis))
                    .thenApply(revision -> RegistryJson.response(result.put("revision", revision)));
        }
        long[] revisions = revisions(request.query().find("revisions").orElseThrow());
        return replica.read(
                        request.caller(),
                        Need.USER,
                        Freshness.LOCAL,
                        Length.SHORT,
                        store -> LongStream.of(revisions).map(store::timeOf).toArray())
                .thenApply(millis -> RegistryJson.response(result.set("millis", Json.MAPPER.valueToTree(millis))));
    }

    private static long[] revisions(String text) {
        String[] parts = text.split(",", MAX_REVISIONS + 1);
        if (RestLimits.REVISIONS.isExceededBy(parts.length)
                || !REVISIONS.matcher(text).matches()) {
            throw new WebException(
                    400, "revisions must be a comma-separated list of at most " + MAX_REVISIONS + " integers");
        }
        return Stream.of(parts).mapToLong(Long::parseLong).toArray();
    }

    private CompletionStage<WebResponse> watchers(WebRequest request) {
        KeyRange range = InstanceKey.ofService(
                request.query().find("namespace").orElse(InstanceKey.DEFAULT_NAMESPACE),
                request.query().find("group").orElse(InstanceKey.DEFAULT_GROUP),
                request.parameter("service"));
        return queryAllMembers(request, Need.reading(range), PeerDiagnosticsEndpoints.watchersUri(range))
                .thenApply(responses -> RegistryJson.response(
                        mergeLists("watchers", responses, visibleTo(request, rights -> rights.mayWrite(range)))));
    }

    /** Lists the clients that have read a document and those that watch it. */
    private CompletionStage<WebResponse> readers(WebRequest request) {
        return reports(request, "").thenApply(reports -> RegistryJson.response(reports.retain("readers", "watchers")));
    }

    private CompletionStage<WebResponse> clients(WebRequest request, ConfigCenter center) {
        ListQuery query = ListQuery.of(request);
        // The document is read last, so that no client has a newer version.
        return reports(request, "&all=true")
                .thenCompose(reports -> center.readWithoutContent(
                                request.caller(), List.of(new ConfigRequest(request).documentId()))
                        .thenApplyAsync(
                                found -> RegistryJson.response(ClientList.page(reports, found.get(0), query)
                                        .setAll(reports.retain("missingMembers", "restricted"))),
                                WorkerPools.RENDER));
    }

    private CompletionStage<ObjectNode> reports(WebRequest request, String options) {
        DocumentId document = new ConfigRequest(request).documentId();
        KeyRange range = DocumentScope.of(document).range();
        String uri = PeerDiagnosticsEndpoints.READERS + "?namespace=" + encoded(document.namespace()) + "&group="
                + encoded(document.group()) + "&document=" + encoded(document.name()) + options;
        return queryAllMembers(request, Need.reading(range), uri)
                .thenCompose(readers -> query(PeerDiagnosticsEndpoints.watchersUri(range))
                        .thenApply(watchers -> {
                            Predicate<JsonNode> isVisible = visibleTo(request, rights -> rights.mayWrite(range));
                            return mergeLists("readers", readers, isVisible)
                                    .put("missingMembers", fanOut.members().size() - readers.size())
                                    .put("restricted", !isVisible.test(RegistryJson.object()))
                                    .setAll(mergeLists("watchers", watchers, isVisible));
                        }));
    }

    /** Selects all entries or the caller's own. Anonymous callers share one user name, so they have no own entries. */
    private Predicate<JsonNode> visibleTo(WebRequest request, Predicate<Rights> maySeeAll) {
        Rights rights = replica.rights(request.caller());
        if (rights.isAnonymous()) {
            return entry -> false;
        }
        return maySeeAll.test(rights)
                ? entry -> true
                : entry -> !rights.user().isEmpty()
                        && rights.user().equals(entry.path("user").asText());
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    /** Merges the members' lists into one, and labels each entry with its member. */
    private ObjectNode mergeLists(String name, Map<Long, String> responses, Predicate<JsonNode> isVisible) {
        ObjectNode result = RegistryJson.object();
        ArrayNode all = result.putArray(name);
        for (Member member : fanOut.members()) {
            String own = responses.get(member.getID());
            if (own != null) {
                parse(own)
                        .valueStream()
                        .filter(isVisible)
                        .forEach(one -> all.add(((ObjectNode) one).put("member", member.getName())));
            }
        }
        return result;
    }
}
