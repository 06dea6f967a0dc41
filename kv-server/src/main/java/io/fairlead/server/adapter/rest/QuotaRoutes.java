package io.fairlead.server.adapter.rest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.limit.Limit;
import io.fairlead.kv.limit.Limit.Kind;
import io.fairlead.server.adapter.shared.ConfigErrors;
import io.fairlead.server.adapter.shared.JsonStream;
import io.fairlead.server.api.http.WebHandler;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.api.http.WebRoutes;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.service.configcenter.ConfigException;
import io.fairlead.server.service.environment.QuotaStore;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** REST routes for the quotas and the usage of namespaces: {@code /config/v1/quotas/...}. */
final class QuotaRoutes {
    private static final String ALL = "/config/v1/quotas";
    private static final String ONE = ALL + "/{namespace}";
    private static final List<String> FIELDS =
            Limit.OF_NAMESPACE.stream().map(Kind::fieldName).toList();
    private static final long MAX_VALUE = 1L << 50;

    private final Replica replica;
    private final QuotaStore quotas;

    QuotaRoutes(Replica replica) {
        this.replica = replica;
        this.quotas = new QuotaStore(replica);
    }

    void addTo(WebRoutes routes) {
        routes.add("GET", ALL, ConfigErrors.withErrorMapping(this::list));
        routes.add(
                "PUT", ONE, forRoot(request -> new RequestBodies(replica).parse(request, body -> set(request, body))));
        routes.add(
                "DELETE",
                ONE,
                forRoot(request -> respond(quotas.remove(request.caller(), request.parameter("namespace")))));
    }

    private WebHandler forRoot(WebHandler handler) {
        return ConfigErrors.withErrorMapping(
                request -> replica.require(request.caller(), Need.ROOT).thenCompose(allowed -> {
                    UnknownInput.checkParameters(request, "");
                    return handler.handle(request);
                }));
    }

    private CompletionStage<WebResponse> list(WebRequest request) {
        int max = RestLimits.QUOTA_ROWS.maxInt();
        return quotas.list(request.caller(), request.query().find("namespace").orElse(""), max + 1)
                .thenApply(rows -> JsonStream.text(
                                RegistryJson.object().put("more", RestLimits.QUOTA_ROWS.isExceededBy(rows.size())))
                        .add("namespaces", () -> rows.subList(0, Math.min(max, rows.size())), QuotaRoutes::toJson)
                        .toResponse());
    }

    private CompletionStage<WebResponse> set(WebRequest request, ObjectNode body) {
        RegistryJson.rejectUnknownFields(body, FIELDS);
        Map<Kind, Long> changes = new EnumMap<>(Kind.class);
        for (Kind kind : Limit.OF_NAMESPACE) {
            JsonNode value = body.get(kind.fieldName());
            if (value == null) {
                continue;
            }
            if (!value.isIntegralNumber()
                    || !value.canConvertToLong()
                    || value.asLong() < QuotaStore.UNLIMITED
                    || value.asLong() > MAX_VALUE) {
                throw ConfigException.invalid("'" + kind.fieldName() + "' must be a whole number from 0 to " + MAX_VALUE
                        + ", or -1 for no quota");
            }
            changes.put(kind, value.asLong());
        }
        if (changes.isEmpty()) {
            throw ConfigException.invalid("the body must have at least one of the fields " + String.join(", ", FIELDS));
        }
        return respond(quotas.set(request.caller(), request.parameter("namespace"), changes));
    }

    private static CompletionStage<WebResponse> respond(CompletionStage<QuotaStore.Row> changed) {
        return changed.thenApply(row -> RegistryJson.response(toJson(row)));
    }

    private static ObjectNode toJson(QuotaStore.Row row) {
        ObjectNode json = RegistryJson.object().put("namespace", row.namespace());
        ObjectNode used = json.putObject("used");
        Limit.OF_NAMESPACE.forEach(kind -> used.put(kind.fieldName(), row.used().of(kind)));
        ObjectNode quota = json.putObject("quota");
        row.quota().forEach((kind, max) -> quota.put(kind.fieldName(), max));
        return json;
    }
}
