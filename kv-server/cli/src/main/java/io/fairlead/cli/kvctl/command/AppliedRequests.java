package io.fairlead.cli.kvctl.command;

import static io.fairlead.cli.kvctl.command.ConfigApi.queryParameter;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.cli.kvctl.client.CallException;
import io.fairlead.cli.kvctl.file.DocumentDirectory;
import io.fairlead.server.common.Json;
import io.fairlead.server.service.access.ApiTokenStore;
import io.fairlead.server.service.configcenter.DocumentId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The change requests of {@code config apply}. A run replaces those of the caller's earlier runs for the same documents.
 *
 * @param group the only group of this run; null for all
 * @param source tells apart the directories that share a namespace
 * @param prunes whether the directory also decides about documents for which it has no file
 */
record AppliedRequests(
        ConfigApi api,
        DocumentDirectory directory,
        String namespace,
        @Nullable String group,
        String source,
        boolean prunes) {
    static final String DEFAULT_COMMENT = "kvctl config apply";

    private static final String SOURCE_PREFIX = "apply:";
    private static final int PAGE = 200;

    /** Returns the caller's open requests that this run replaces, and warns of others that may contradict it. */
    List<Long> findEarlier(CommandContext context) {
        List<JsonNode> found = listOpen().stream()
                .filter(request -> overlaps(request, hasSameSource(request)))
                .toList();
        if (found.isEmpty()) {
            return List.of();
        }
        JsonNode self = new AccessApi(context).get("/self");
        String user =
                self.path("anonymous").asBoolean() ? "" : self.path("user").asText();
        List<Long> own = new ArrayList<>();
        for (JsonNode request : found) {
            String author = request.path("author").asText();
            // The previous release stored no source.
            boolean isApplied = request.path("source").asText().startsWith(SOURCE_PREFIX)
                    || request.path("comment").asText().equals(DEFAULT_COMMENT);
            // A pipeline gets another name when its token is replaced. Two repositories can have the same source, so
            // the documents must match too.
            boolean isPredecessor = ApiTokenStore.isRoleToken(author)
                    && ApiTokenStore.isRoleToken(user)
                    && hasSameSource(request)
                    && overlaps(request, false);
            if ((isApplied && author.equals(user)) || isPredecessor) {
                own.add(request.path("id").asLong());
            } else {
                context.terminal()
                        .warn("Note: change request " + request.path("id") + " by "
                                + ConfigApi.replaceControlCharacters(author)
                                + " concerns these documents, and stays open.");
            }
        }
        return own;
    }

    private List<JsonNode> listOpen() {
        List<JsonNode> all = new ArrayList<>();
        JsonNode page;
        do {
            page = api.get(ChangeRequestCommands.PATH + "?limit=" + PAGE + queryParameter("namespace", namespace)
                            + (all.isEmpty()
                                    ? ""
                                    : "&before=" + all.get(all.size() - 1).path("id")))
                    .path("requests");
            page.forEach(all::add);
        } while (page.size() == PAGE);
        return all;
    }

    private boolean hasSameSource(JsonNode request) {
        return request.path("source").asText().equals(SOURCE_PREFIX + source);
    }

    /** The revert of a new file leaves no trace in the directory, so only the source shows that it came from there. */
    private boolean overlaps(JsonNode request, boolean hasSameSource) {
        return request.path("changes")
                .valueStream()
                .map(change -> new DocumentId(
                        namespace,
                        change.path("group").asText(),
                        change.path("name").asText()))
                .filter(id -> group == null || group.equals(id.group()))
                .anyMatch(id -> directory.documents().containsKey(id)
                        || ((hasSameSource || prunes) && !directory.excludes(id)));
    }

    /** Returns whether a request has the texts of one of the batches, so that it may keep its approval. */
    boolean matchesAny(long id, List<List<ApplyPlan.Change>> batches) {
        List<List<String>> stored = api.get(ChangeRequestCommands.PATH + "/" + id)
                .path("changes")
                .valueStream()
                .map(AppliedRequests::comparedFields)
                .toList();
        return batches.stream()
                .anyMatch(batch -> stored.equals(batch.stream()
                        .map(change -> comparedFields(toJson(change)))
                        .toList()));
    }

    private static List<String> comparedFields(JsonNode change) {
        return List.of("group", "name", "action", "base", "content").stream()
                .map(field -> change.path(field).asText())
                .toList();
    }

    static ObjectNode toJson(ApplyPlan.Change change) {
        return change.toJson("canary")
                .put("base", change.base())
                .put("action", change.fields() == null ? "delete" : "publish");
    }

    JsonNode open(List<ApplyPlan.Change> changes, String comment, boolean validates) {
        ObjectNode body = Json.MAPPER
                .createObjectNode()
                .put("namespace", namespace)
                .put("comment", comment)
                .put("source", SOURCE_PREFIX + source);
        changes.forEach(change -> body.withArray("changes").add(toJson(change)));
        try {
            return ChangeRequestCommands.send(api, "POST", "?validate=" + validates, body);
        } catch (CallException e) {
            if (!e.reason().startsWith("unknown field 'source'")) {
                throw e;
            }
            // The member runs the previous release.
            return ChangeRequestCommands.open(api, namespace, comment, body.path("changes"), validates);
        }
    }

    /** Fails if the request has been published meanwhile, because the plan of this run is then outdated. */
    void close(long id) {
        try {
            ChangeRequestCommands.send(
                    api,
                    "POST",
                    "/" + id + "/close",
                    Json.MAPPER.createObjectNode().put("comment", "replaced by a later kvctl config apply"));
        } catch (CallException e) {
            if (!e.reason().endsWith("is already closed")) {
                throw e;
            }
        }
    }
}
