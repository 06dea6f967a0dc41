package io.fairlead.server.adapter.rest;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.server.adapter.shared.ConfigErrors;
import io.fairlead.server.adapter.shared.ConfigRequest;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.api.http.WebHandler;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.api.http.WebRoutes;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.service.configcenter.CostlyWork;
import io.fairlead.server.service.configcenter.DocumentId;
import io.fairlead.server.service.review.ChangeRequest;
import io.fairlead.server.service.review.ChangeRequests;
import io.fairlead.server.service.review.Protection;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Predicate;

/** The routes {@code /config/v1/change-requests} and {@code /config/v1/protection}. */
final class ChangeRequestRoutes {
    private static final String REQUESTS = "/config/v1/change-requests";
    private static final String REQUEST = REQUESTS + "/{request}";
    private static final String PROTECTION = "/config/v1/protection";

    private final ChangeRequests requests;
    private final Protection protection;
    private final RequestBodies bodies;
    private final MemoryBudget memory;

    ChangeRequestRoutes(ChangeRequests requests, Replica replica) {
        this.requests = requests;
        this.protection = new Protection(replica);
        this.bodies = new RequestBodies(replica);
        this.memory = replica.memory();
    }

    void addTo(WebRoutes routes) {
        add(
                routes,
                "GET",
                PROTECTION,
                "namespace",
                http -> protection
                        .isOn(http.caller(), namespace(http))
                        .thenCompose(isOn -> protectionResponse(http, isOn)));
        add(routes, "PUT", PROTECTION, "namespace", http -> setProtection(http, true));
        add(routes, "DELETE", PROTECTION, "namespace", http -> setProtection(http, false));
        add(routes, "GET", REQUESTS, "namespace state limit before", this::list);
        add(
                routes.forDocuments(),
                "POST",
                REQUESTS,
                "namespace validate",
                http -> bodies.parse(http, body -> create(http, body)));
        add(
                routes,
                "GET",
                REQUEST,
                "",
                http -> requests.get(http.caller(), id(http)).thenCompose(view -> respond(200, http, view)));
        add(
                routes.forDocuments(),
                "PUT",
                REQUEST,
                "validate",
                step(List.of("revision", "comment", "changes"), this::edit));
        add(
                routes,
                "POST",
                REQUEST + "/rebase",
                "",
                step(List.of("revision"), (http, body) -> requests.rebase(http.caller(), id(http), revision(body))));
        add(
                routes,
                "POST",
                REQUEST + "/approve",
                "",
                step(
                        List.of("revision", "comment"),
                        (http, body) -> requests.approve(http.caller(), id(http), revision(body), comment(body))));
        add(routes, "POST", REQUEST + "/publish", "", step(List.of("revision", "override"), this::publish));
        add(
                routes,
                "POST",
                REQUEST + "/close",
                "",
                step(
                        List.of("revision", "comment"),
                        (http, body) -> requests.close(
                                http.caller(), id(http), ChangeRequestJson.number(body, "revision"), comment(body))));
    }

    private static void add(WebRoutes routes, String method, String path, String parameters, WebHandler handler) {
        routes.add(method, path, ConfigErrors.withErrorMapping(http -> {
            UnknownInput.checkParameters(http, parameters);
            return handler.handle(http);
        }));
    }

    private WebHandler step(
            List<String> fields, BiFunction<WebRequest, ObjectNode, CompletionStage<ChangeRequests.View>> action) {
        return http -> bodies.parse(http, body -> {
            RegistryJson.rejectUnknownFields(body, fields);
            return action.apply(http, body).thenCompose(view -> respond(200, http, view));
        });
    }

    private CompletionStage<WebResponse> setProtection(WebRequest http, boolean isOn) {
        if (!RegistryJson.read(http.body()).isEmpty()) {
            throw new WebException(400, "this route takes no body: use PUT or DELETE with ?namespace=NAME");
        }
        return protection.set(http.caller(), namespace(http), isOn).thenCompose(done -> protectionResponse(http, isOn));
    }

    private CompletionStage<WebResponse> protectionResponse(WebRequest http, boolean isOn) {
        ObjectNode json =
                RegistryJson.object().put("namespace", namespace(http)).put("protected", isOn);
        return protection.warnings(http.caller(), namespace(http)).thenApply(warnings -> {
            warnings.forEach(warning -> json.withArray("warnings").add(warning));
            return RegistryJson.response(json);
        });
    }

    private CompletionStage<WebResponse> list(WebRequest http) {
        String state = http.query().find("state").orElse("open");
        Predicate<ChangeRequest> filter = switch (state) {
            case "open" -> one -> one.closing() == null;
            case "closed" -> one -> one.closing() != null;
            case "all" -> one -> true;
            default ->
                throw new WebException(
                        400, "state must be open, closed or all, not '" + RegistryJson.excerpt(state) + "'");
        };
        long before = http.query().number("before", Long.MAX_VALUE, 1, Long.MAX_VALUE);
        int limit = (int) http.query().number("limit", 100, 1, 1000);
        return requests.list(http.caller(), http.query().find("namespace").orElse(""), filter, before, limit)
                .thenApply(page -> {
                    ObjectNode json = RegistryJson.object().put("total", page.total());
                    json.putArray("requests")
                            .addAll(page.requests().stream()
                                    .map(ChangeRequestJson::summary)
                                    .toList());
                    return RegistryJson.response(json);
                });
    }

    private CompletionStage<WebResponse> create(WebRequest http, ObjectNode body) {
        RegistryJson.rejectUnknownFields(body, List.of("namespace", "comment", "changes", "source"));
        String namespace = ChangeRequestJson.text(body, "namespace").orElseGet(() -> namespace(http));
        if (!http.query().find("namespace").orElse(namespace).equals(namespace)) {
            throw new WebException(400, "the parameter 'namespace' differs from the field 'namespace'");
        }
        return requests.create(
                        http.caller(),
                        namespace,
                        comment(body),
                        ChangeRequestJson.text(body, "source").orElse(""),
                        ChangeRequestJson.inputs(body, namespace, new ConfigRequest(http).validates()))
                .thenCompose(created -> respond(created.isNew() ? 201 : 200, http, created.view()));
    }

    private CompletionStage<ChangeRequests.View> edit(WebRequest http, ObjectNode body) {
        boolean validates = new ConfigRequest(http).validates();
        return requests.edit(
                http.caller(),
                id(http),
                revision(body),
                ChangeRequestJson.text(body, "comment").orElse(null),
                body.hasNonNull("changes") ? namespace -> ChangeRequestJson.inputs(body, namespace, validates) : null);
    }

    private CompletionStage<ChangeRequests.View> publish(WebRequest http, ObjectNode body) {
        return ChangeRequestJson.text(body, "override")
                .map(reason -> requests.override(http.caller(), id(http), revision(body), reason))
                .orElseGet(() -> requests.publish(http.caller(), id(http), revision(body)));
    }

    private CompletionStage<WebResponse> respond(int status, WebRequest http, ChangeRequests.View view) {
        return requests.staleDocuments(http.caller(), view.request())
                .thenCompose(stale -> CostlyWork.runCharged(
                        memory,
                        2 * view.request().draft().bytes(),
                        () -> WebResponse.json(status, ChangeRequestJson.of(view, stale) + "\n")));
    }

    private static String namespace(WebRequest http) {
        return http.query().find("namespace").orElse(DocumentId.DEFAULT_NAMESPACE);
    }

    private static String comment(ObjectNode body) {
        return ChangeRequestJson.text(body, "comment").orElse("");
    }

    private static long revision(ObjectNode body) {
        return ChangeRequestJson.number(body, "revision")
                .orElseThrow(() -> new WebException(
                        400, "'revision' is missing: send the revision of the change request that you have seen"));
    }

    private static long id(WebRequest http) {
        String id = http.parameter("request");
        if (!id.matches("\\d{1,18}")) {
            throw new WebException(
                    400, "the ID of a change request is an integer, not '" + RegistryJson.excerpt(id) + "'");
        }
        return Long.parseLong(id);
    }
}
