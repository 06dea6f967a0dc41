package io.fairlead.server.adapter.consul;

import io.fairlead.server.api.http.WebException;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.service.registry.Check;
import io.fairlead.server.service.registry.CheckKind;
import io.fairlead.server.service.registry.CheckStatus;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.InstanceBuilder;
import io.fairlead.server.service.registry.InstanceStatus;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.Registry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Serves the agent and catalog endpoints that register and deregister services and update their checks. Any member
 * accepts any request: services are not owned by an agent.
 */
final class AgentRoutes {

    private final Registry registry;
    private final ServiceIdIndex services;

    AgentRoutes(Registry registry, ServiceIdIndex services) {
        this.registry = registry;
        this.services = services;
    }

    void addTo(ConsulRouter routes) {
        String agent = "/agent";
        routes.addJson("PUT", agent + "/service/register", this::register)
                .add("PUT", agent + "/service/deregister/{id*}", this::deregister)
                .add("PUT", agent + "/service/maintenance/{id*}", this::setMaintenance)
                .addJson("PUT", agent + "/check/register", this::addCheck)
                .add("PUT", agent + "/check/deregister/{id*}", this::removeCheck)
                .add("PUT", agent + "/check/pass/{id*}", request -> updateTtlCheck(request, "passing"))
                .add("PUT", agent + "/check/warn/{id*}", request -> updateTtlCheck(request, "warning"))
                .add("PUT", agent + "/check/fail/{id*}", request -> updateTtlCheck(request, "critical"))
                .addJson("PUT", agent + "/check/update/{id*}", this::updateCheck)
                .addJson("PUT", "/catalog/register", this::catalogRegister)
                .addJson("PUT", "/catalog/deregister", this::catalogDeregister);
    }

    private CompletionStage<WebResponse> register(WebRequest request, JsonBody body) {
        InstanceBuilder builder = parseService(body, hostOf(request.caller()), Map.of());
        return registry.register(request.caller(), builder.build()).thenApply(any -> ConsulResponses.OK);
    }

    /** Registers an external service through the catalog API. */
    private CompletionStage<WebResponse> catalogRegister(WebRequest request, JsonBody body) {
        JsonBody service = body.get("Service");
        if (!service.isPresent()) {
            throw new WebException(400, "registering a node without a service is not supported; add a Service");
        }
        InstanceBuilder builder = parseService(
                service,
                body.get("Address").text(),
                Map.of(ConsulMetadata.NODE, body.get("Node").text()));
        return registry.register(request.caller(), builder.build()).thenApply(any -> ConsulResponses.ofBoolean(true));
    }

    private CompletionStage<WebResponse> catalogDeregister(WebRequest request, JsonBody body) {
        String id = body.get("ServiceID").text();
        return services.find(request.caller(), id)
                .thenCompose(found -> found == null
                        ? ConsulResponses.ofBoolean(true).toFuture()
                        : registry.deregister(request.caller(), found.instance().key(), "removed from the catalog")
                                .thenApply(any -> ConsulResponses.ofBoolean(true)));
    }

    private static String hostOf(Caller caller) {
        String address = caller.address();
        int colon = address.lastIndexOf(':');
        String host = colon < 0 ? address : address.substring(0, colon);
        return host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
    }

    private static InstanceBuilder parseService(JsonBody body, String defaultHost, Map<String, String> initialExtras) {
        String name = body.get("Name").text().isEmpty()
                ? body.get("Service").text()
                : body.get("Name").text();
        if (name.isEmpty()) {
            throw new WebException(400, "Missing service name");
        }
        String id = body.get("ID").text().isEmpty() ? name : body.get("ID").text();
        String host = body.get("Address").text();
        if (host.equals("0.0.0.0") || host.equals("::") || host.equals("[::]")) {
            throw new WebException(400, "Invalid service address");
        }
        Map<String, String> extras = new HashMap<>(initialExtras);
        extras.put(ConsulMetadata.TAGS, ConsulMetadata.toJson(strings(body.get("Tags"))));
        putIfNotEmpty(extras, ConsulMetadata.ADDRESSES, body.get("TaggedAddresses"));
        if (body.get("EnableTagOverride").asBoolean()) {
            extras.put(ConsulMetadata.TAG_OVERRIDE, "true");
        }
        JsonBody weights = body.get("Weights");
        extras.put(
                ConsulMetadata.WARNING_WEIGHT,
                Integer.toString(weights.get("Warning").asInt(1)));
        InstanceBuilder builder = new InstanceBuilder()
                .service(name)
                .id(id)
                .host(host.isEmpty() ? defaultHost : host)
                .port(body.get("Port").asInt(0))
                .weight(weights.get("Passing").asInt(1))
                .metadata(body.get("Meta").asStringMap());
        return builder.extras(extras).checks(parseChecks(body, id, name, defaultHost));
    }

    private static List<String> strings(JsonBody list) {
        return list.elements().stream().map(JsonBody::text).toList();
    }

    private static void putIfNotEmpty(Map<String, String> extras, String name, JsonBody body) {
        if (!body.asObject().isEmpty()) {
            extras.put(name, ConsulMetadata.toJson(body.asObject()));
        }
    }

    private static List<Check> parseChecks(JsonBody body, String id, String name, String localHost) {
        List<JsonBody> definitions = Stream.concat(Stream.of(body.get("Check")), body.get("Checks").elements().stream())
                .filter(check -> !check.asObject().isEmpty())
                .toList();
        List<Check> checks = new ArrayList<>();
        for (JsonBody one : definitions) {
            int number = checks.size() + 1;
            checks.add(CheckDefinition.parse(
                    one,
                    ServiceIdIndex.defaultCheckId(id, number, definitions.size()),
                    "Service '" + name + "' check",
                    localHost));
        }
        return checks;
    }

    private CompletionStage<WebResponse> deregister(WebRequest request) {
        return requireService(request)
                .thenCompose(found ->
                        registry.deregister(request.caller(), found.instance().key(), "deregistered by its client"))
                .thenApply(any -> ConsulResponses.OK);
    }

    private CompletionStage<RegisteredInstance> requireService(WebRequest request) {
        String id = request.parameter("id");
        return services.find(request.caller(), id).thenApply(found -> {
            if (found == null) {
                throw new WebException(
                        404,
                        "Unknown service ID \"" + id
                                + "\". Ensure that the service ID is passed, not the service name.");
            }
            return found;
        });
    }

    private CompletionStage<WebResponse> setMaintenance(WebRequest request) {
        String enable =
                request.query().find("enable").orElseThrow(() -> new WebException(400, "Missing value for enable"));
        if (!enable.matches("true|false|1|0|t|f")) {
            throw new WebException(400, "Invalid value for enable: \"" + enable + "\"");
        }
        boolean isEnabled = enable.matches("true|1|t");
        String reason = request.query()
                .find("reason")
                .orElse(
                        "Maintenance mode is enabled for this service, but no reason was provided. This is a default message.");
        return requireService(request)
                .thenCompose(found -> change(
                        request.caller(),
                        found,
                        isEnabled ? "maintenance: " + reason : "maintenance mode disabled",
                        old -> isEnabled
                                ? withMaintenance(old, reason)
                                : withExtra(old.undrained(), ConsulMetadata.MAINTENANCE, "")
                                        .override(null)
                                        .build()))
                .thenApply(any -> ConsulResponses.OK);
    }

    /** Members at feature level 1 read the maintenance reason only from the instance's extras. */
    private Instance withMaintenance(Instance instance, String reason) {
        return withExtra(instance, ConsulMetadata.MAINTENANCE, registry.separatesOverrides() ? "" : reason)
                .build()
                .withOverrides(set -> set.withStatus(InstanceStatus.OUT_OF_SERVICE, reason));
    }

    private CompletionStage<@Nullable RegisteredInstance> change(
            Caller caller, RegisteredInstance found, String why, UnaryOperator<Instance> change) {
        return registry.change(caller, found.instance().key(), why, change);
    }

    private static InstanceBuilder withExtra(Instance instance, String name, String value) {
        Map<String, String> extras = new HashMap<>(instance.extras());
        if (value.isEmpty()) {
            extras.remove(name);
        } else {
            extras.put(name, value);
        }
        return instance.toBuilder().extras(extras);
    }

    // ------------------------------------------------------------------------------------------------ checks

    private CompletionStage<WebResponse> updateTtlCheck(WebRequest request, String status) {
        return updateTtlCheck(request, status, request.query().find("note").orElse(""));
    }

    private CompletionStage<WebResponse> updateCheck(WebRequest request, JsonBody body) {
        String status = body.get("Status").text();
        if (!status.matches("passing|warning|critical")) {
            throw new WebException(400, "Invalid check status: '" + status + "'");
        }
        return updateTtlCheck(request, status, body.get("Output").text());
    }

    private CompletionStage<WebResponse> updateTtlCheck(WebRequest request, String status, String note) {
        String id = request.parameter("id");
        return requireCheck(id, services.findForHeartbeat(request.caller(), id))
                .thenCompose(found -> {
                    Instance instance = found.instance();
                    Check check = instance.findCheck(id);
                    if (check == null) {
                        InstanceStatus reported = status.equals("critical") ? InstanceStatus.DOWN : InstanceStatus.UP;
                        return registry.renew(
                                request.caller(),
                                instance.key(),
                                "TTL check reported " + status,
                                old -> old.toBuilder().status(reported).build());
                    }
                    if (check.kind() != CheckKind.TTL) {
                        throw new WebException(500, "CheckID \"" + id + "\" does not have associated TTL");
                    }
                    return registry.reportCheck(request.caller(), instance.key(), id, CheckStatus.of(status), note);
                })
                .thenApply(exists -> {
                    if (!exists) {
                        throw unknownCheck(id);
                    }
                    return ConsulResponses.OK;
                });
    }

    private static CompletionStage<RegisteredInstance> requireCheck(
            String id, CompletionStage<@Nullable RegisteredInstance> lookup) {
        return lookup.thenApply(found -> {
            if (found == null) {
                throw unknownCheck(id);
            }
            return found;
        });
    }

    private static WebException unknownCheck(String id) {
        return new WebException(
                404, "Unknown check ID \"" + id + "\". Ensure that the check ID is passed, not the check name.");
    }

    private CompletionStage<WebResponse> addCheck(WebRequest request, JsonBody body) {
        String service = body.get("ServiceID").text();
        String name = body.get("Name").text();
        if (name.isEmpty()) {
            throw new WebException(400, "Missing check name");
        }
        if (service.isEmpty()) {
            throw new WebException(400, "Invalid check: node checks are not supported; set ServiceID");
        }
        Check added = CheckDefinition.parse(body, name, name, hostOf(request.caller()));
        return services.find(request.caller(), service)
                .thenCompose(found -> {
                    if (found == null) {
                        throw new WebException(404, "ServiceID \"" + service + "\" does not exist");
                    }
                    return registry.putCheck(request.caller(), found.instance().key(), added);
                })
                .thenApply(any -> ConsulResponses.OK);
    }

    private CompletionStage<WebResponse> removeCheck(WebRequest request) {
        String id = request.parameter("id");
        return requireCheck(id, services.findByCheck(request.caller(), id))
                .thenCompose(found ->
                        registry.removeCheck(request.caller(), found.instance().key(), id))
                .thenApply(any -> ConsulResponses.OK);
    }
}
