package io.fairlead.server.adapter.rest;

import static java.util.Objects.requireNonNullElse;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.fairlead.server.adapter.shared.ConfigErrors;
import io.fairlead.server.adapter.shared.ConfigRequest;
import io.fairlead.server.adapter.shared.JsonStream;
import io.fairlead.server.api.http.HttpBody;
import io.fairlead.server.api.http.RequestFields;
import io.fairlead.server.api.http.WebHandler;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.api.http.WebRoutes;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.service.configcenter.ConfigException;
import io.fairlead.server.service.configcenter.CostlyWork;
import io.fairlead.server.service.configcenter.DocumentId;
import io.fairlead.server.service.configcenter.DocumentScanner;
import io.fairlead.server.service.configcenter.DocumentScope;
import io.fairlead.server.service.configcenter.DocumentSummary;
import io.fairlead.server.service.environment.ArchiveWriter;
import io.fairlead.server.service.environment.Comparison;
import io.fairlead.server.service.environment.DocumentTransfer;
import io.fairlead.server.service.environment.TextSearch;
import io.fairlead.server.service.environment.TransferOptions;
import io.fairlead.server.service.environment.TransferOptions.Policy;
import io.fairlead.server.service.environment.TransferReport;
import io.fairlead.server.service.environment.TransferReport.Outcome;
import io.fairlead.server.service.environment.TransferReport.Step;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/** REST routes to export, import, clone, compare and search the documents of a namespace or group. */
record EnvironmentRoutes(DocumentTransfer transfer, DocumentScanner scanner) {
    /** The query parameters that may be repeated. */
    static final List<String> LISTS = List.of("label", "address", "tags", "document", "targetBase");

    private static final String ROOT = "/config/v1";
    private static final String TRANSFER = " policy apply plan comment diff changes targetBase";
    private static final String TWO_SCOPES = "namespace group toNamespace toGroup";

    void addTo(WebRoutes routes) {
        routes.add("GET", ROOT + "/export", accepting("namespace group format", this::export));
        routes.forDocuments()
                .add("POST", ROOT + "/import", accepting("namespace group" + TRANSFER, this::importArchive));
        routes.add("POST", ROOT + "/clone", accepting(TWO_SCOPES + " document" + TRANSFER, this::copy));
        routes.add("GET", ROOT + "/compare", accepting(TWO_SCOPES, this::compare));
        routes.add(
                "GET", ROOT + "/documents/{document}/compare", accepting(TWO_SCOPES + " mask", this::compareDocument));
        routes.add("GET", ROOT + "/search", accepting("namespace group allNamespaces text tags", this::search));
    }

    /** Rejects other parameters than the given ones: a mistyped group would select a whole namespace. */
    static WebHandler accepting(String parameters, WebHandler handler) {
        return ConfigErrors.withErrorMapping(request -> {
            refuseUnknown(request, parameters);
            for (Map.Entry<String, String> field : request.query().all()) {
                if (field.getKey().matches("(?i)(to)?(namespace|group)|document|plan")
                        && field.getValue().isBlank()) {
                    throw ConfigException.invalid("the parameter '" + field.getKey() + "' is empty");
                }
            }
            return handler.handle(request);
        });
    }

    /** Fails if a request has other query parameters than these, which are separated by spaces, or two values for one. */
    static void refuseUnknown(WebRequest request, String parameters) {
        List<String> known = List.of(parameters.split(" ", -1));
        for (Map.Entry<String, String> field : request.query().all()) {
            if (!known.contains(field.getKey())) {
                throw ConfigException.invalid("unknown parameter '" + RegistryJson.excerpt(field.getKey())
                        + "': this route takes " + String.join(", ", known));
            }
            if (!LISTS.contains(field.getKey())
                    && !field.getValue().equals(request.query().get(field.getKey()))) {
                throw ConfigException.invalid("the parameter '" + field.getKey() + "' has several values");
            }
        }
    }

    static TransferOptions options(RequestFields query, String defaultComment) {
        if (!query.find("apply").orElse("true").matches("(?i)true|false|1|0")) {
            throw ConfigException.invalid("apply must be true or false, not '" + query.get("apply") + "'");
        }
        return new TransferOptions(
                query.find("policy").map(Policy::parse).orElse(Policy.ABORT),
                query.isEnabled("apply"),
                query.find("plan").orElse(""),
                query.find("comment").orElse(defaultComment),
                query.isEnabled("diff"),
                query.isEnabled("changes"),
                bases(query));
    }

    private static Map<String, Long> bases(RequestFields query) {
        Map<String, Long> bases = new HashMap<>();
        for (Map.Entry<String, String> field : query.all()) {
            if (field.getKey().equals("targetBase")) {
                String[] parts = field.getValue().split("@(?=[0-9]{1,18}\\z)", -1);
                if (parts.length != 2 || bases.put(parts[0], Long.valueOf(parts[1])) != null) {
                    throw ConfigException.invalid("targetBase must be GROUP/DOCUMENT@VERSION, once for a document");
                }
            }
        }
        return bases;
    }

    private MemoryBudget memory() {
        return scanner.replica().memory();
    }

    private static DocumentScope scope(WebRequest request) {
        return new DocumentScope(
                request.query().find("namespace").orElse(DocumentId.DEFAULT_NAMESPACE),
                request.query().find("group"),
                Optional.empty());
    }

    private static DocumentScope target(WebRequest request, DocumentScope source) {
        DocumentScope target = new DocumentScope(
                request.query().find("toNamespace").orElse(source.namespace()),
                request.query().find("toGroup").or(source::group),
                Optional.empty());
        if (target.group().isPresent() && source.group().isEmpty()) {
            throw ConfigException.invalid("toGroup needs the group of the source: add the parameter 'group'");
        }
        if (target.equals(source)) {
            throw ConfigException.invalid("source and target are the same: name another one in toNamespace or toGroup");
        }
        return target;
    }

    private static String describe(DocumentScope scope) {
        return scope.group().map(group -> "group " + group + " of ").orElse("") + "namespace " + scope.namespace();
    }

    /** An empty result is most likely a mistyped name, and must not pass for a backup. */
    private CompletionStage<List<DocumentSummary>> listSome(Caller caller, DocumentScope scope, Set<String> names) {
        return scanner.list(caller, List.of(scope), id -> names.isEmpty() || names.contains(id.name()))
                .thenApply(documents -> {
                    Set<String> missing = new TreeSet<>(names);
                    documents.forEach(one -> missing.remove(one.id().name()));
                    if (documents.isEmpty() || !missing.isEmpty()) {
                        throw ConfigException.notFound(describe(scope) + " has no documents that you may read"
                                + (missing.isEmpty() ? "" : " with the names " + missing));
                    }
                    return documents;
                });
    }

    private CompletionStage<WebResponse> export(WebRequest request) {
        String format = request.query().find("format").orElse("v2");
        if (!format.matches("v[12]")) {
            throw ConfigException.invalid("format must be v1 or v2, not '" + format + "'");
        }
        return listSome(request.caller(), scope(request), Set.of())
                .thenApply(documents -> ArchiveWriter.toResponse(
                        scanner,
                        request.caller(),
                        documents,
                        format.equals("v1") ? ArchiveWriter.Format.V1 : ArchiveWriter.Format.V2));
    }

    private CompletionStage<WebResponse> importArchive(WebRequest request) {
        TransferOptions options = options(request.query(), "imported");
        boolean isForm = request.headers().find("content-type").orElse("").startsWith("multipart/");
        if (isForm) {
            throw ConfigException.invalid("send the archive as the body, not in a form; with curl, use --data-binary");
        }
        return transfer.importArchive(request.caller(), request.body().plain(), scope(request), options)
                .thenCompose(report -> toResponse(report, options));
    }

    private CompletionStage<WebResponse> copy(WebRequest request) {
        DocumentScope source = scope(request);
        DocumentScope target = target(request, source);
        TransferOptions options = options(request.query(), "cloned from " + describe(source));
        Set<String> names = request.query().all().stream()
                .filter(field -> field.getKey().equals("document"))
                .map(Map.Entry::getValue)
                .collect(Collectors.toSet());
        return listSome(request.caller(), source, names)
                .thenCompose(documents ->
                        transfer.copy(request.caller(), documents, target.namespace(), target::place, options))
                .thenCompose(report -> toResponse(report, options));
    }

    private CompletionStage<WebResponse> toResponse(TransferReport report, TransferOptions options) {
        boolean isRefused = options.applies() && report.isAborted();
        ObjectNode head = RegistryJson.object();
        if (isRefused) {
            head.put(
                    "error",
                    "nothing was written: the target has "
                            + report.with(Outcome.CONFLICT).size()
                            + " of the documents in another state, such as "
                            + report.with(Outcome.CONFLICT).get(0).id().path()
                            + "; choose the policy skip or overwrite");
        }
        head.put("applied", options.applies() && !isRefused).put("plan", report.plan());
        ObjectNode counts = head.putObject("counts");
        for (Outcome outcome : Outcome.values()) {
            counts.put(label(outcome), report.with(outcome).size());
        }
        JsonStream lists = JsonStream.text(head)
                .add("documents", report::steps, step -> toJson(step, report))
                .add("ignored", report::ignored, TextNode::valueOf);
        if (options.listsChanges()) {
            lists.add("changes", report::changes, ChangeRequestJson::of);
        }
        return CostlyWork.render(
                memory(),
                report.steps().stream().mapToLong(step -> step.id().heapBytes()).sum()
                        + report.changes().stream()
                                .mapToLong(one -> one.draft().content().length())
                                .sum(),
                () -> WebResponse.of(isRefused ? 409 : 200, WebResponse.JSON, lists.render(memory())));
    }

    private static String label(Outcome outcome) {
        return outcome.name().toLowerCase(Locale.ROOT);
    }

    private static ObjectNode toJson(Step step, TransferReport report) {
        ObjectNode json = ConfigJson.of(step.id())
                .put("outcome", label(step.outcome()))
                .put("targetVersion", step.targetVersion());
        if (report.diffs().containsKey(step.id())) {
            json.put("diff", report.diffs().get(step.id()));
        }
        if (!step.differences().isEmpty()) {
            json.set("differences", ConfigJson.array(step.differences()));
        }
        return step.notes().isEmpty() ? json : json.set("notes", ConfigJson.array(step.notes()));
    }

    private CompletionStage<WebResponse> compare(WebRequest request) {
        DocumentScope source = scope(request);
        return Comparison.of(scanner, request.caller(), source, target(request, source))
                .thenCompose(comparison -> {
                    if (comparison.same() == 0 && comparison.differences().isEmpty()) {
                        throw ConfigException.notFound("there are no documents that you may read on both sides");
                    }
                    return JsonStream.text(RegistryJson.object().put("same", comparison.same()))
                            .add("documents", comparison::differences, EnvironmentRoutes::toJson)
                            .toResponse(
                                    memory(), 1024L * comparison.differences().size());
                });
    }

    private static ObjectNode toJson(Comparison.Difference difference) {
        DocumentSummary source = difference.source();
        DocumentSummary target = difference.target();
        ObjectNode json = ConfigJson.of(difference.id())
                .put("state", source == null ? "only-target" : target == null ? "only-source" : "different");
        if (source != null) {
            json.put("sourceVersion", source.version().number());
        }
        if (target != null) {
            json.put("targetVersion", target.version().number());
        }
        return difference.parts().isEmpty() ? json : json.set("differences", ConfigJson.array(difference.parts()));
    }

    /** The diff leads from the target to the source, so it shows what a clone would change. */
    private CompletionStage<WebResponse> compareDocument(WebRequest request) {
        DocumentId id = new ConfigRequest(request).documentId();
        DocumentScope target =
                target(request, new DocumentScope(id.namespace(), Optional.of(id.group()), Optional.empty()));
        return transfer.center()
                .read(request.caller(), List.of(target.place(id), id))
                .thenCompose(both ->
                        scanner.diff(both.get(0), both.get(1), request.query().isEnabled("mask")))
                .thenApply(diff -> WebResponse.of(200, "text/x-diff; charset=utf-8", HttpBody.of(diff)));
    }

    private CompletionStage<WebResponse> search(WebRequest request) {
        RequestFields query = request.query();
        TextSearch search = new TextSearch(
                requireNonNullElse(query.get("text"), ""), new ConfigRequest(request).queryValues("tags"));
        if (search.text().isEmpty() && search.tags().isEmpty()) {
            throw ConfigException.invalid("missing parameter: add what to search for in 'text' or 'tags'");
        }
        if (search.text().contains("\n") || search.text().contains("\r")) {
            throw ConfigException.invalid("the parameter 'text' has a line break, but each line is searched by itself");
        }
        if (query.isEnabled("allNamespaces") && query.find("namespace").isPresent()) {
            throw ConfigException.invalid("give either 'namespace' or 'allNamespaces', not both");
        }
        CompletionStage<List<String>> namespaces = query.isEnabled("allNamespaces")
                ? transfer.center().namespaces(request.caller())
                : completedFuture(List.of(scope(request).namespace()));
        return namespaces
                .thenCompose(names -> scanner.collect(
                        request.caller(),
                        names.stream()
                                .map(name -> new DocumentScope(name, query.find("group"), Optional.empty()))
                                .toList(),
                        any -> true,
                        search::match,
                        TextSearch.Match::heapBytes))
                .thenCompose(matches -> JsonStream.text(RegistryJson.object())
                        .add("documents", () -> matches, EnvironmentRoutes::toJson)
                        .toResponse(
                                memory(),
                                matches.stream()
                                        .mapToLong(TextSearch.Match::heapBytes)
                                        .sum()));
    }

    private static ObjectNode toJson(TextSearch.Match match) {
        ObjectNode json = ConfigJson.of(match.document().id());
        json.setAll(ConfigJson.of(match.document().version()));
        ArrayNode lines = json.put("lineCount", match.lineCount()).putArray("lines");
        match.lines()
                .forEach(line -> lines.addObject()
                        .put("line", line.number())
                        .put("text", line.excerpt())
                        .put("gray", line.isGray()));
        return json;
    }
}
