package io.fairlead.server.adapter.consul;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.fairlead.kv.auth.Rights;
import io.fairlead.server.adapter.shared.UnreachedCallers;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import io.fairlead.server.service.catalog.Catalog;
import io.fairlead.server.service.registry.CatalogChecks;
import io.fairlead.server.service.registry.Check;
import io.fairlead.server.service.registry.CheckKind;
import io.fairlead.server.service.registry.CheckStatus;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.InstanceStatus;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.Registry;
import io.fairlead.server.service.registry.RegistryScope;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/**
 * Serves the agent endpoints that change services, checks and maintenance mode. Each call belongs to the node of the
 * host that makes it, whichever member it reaches.
 */
record AgentRoutes(
        Replica replica,
        Registry registry,
        CatalogWriter writer,
        CallingHosts hosts,
        ConsulNamespaces namespaces,
        UnreachedCallers unreached) {
    private static final Set<String> UPDATE_FIELDS = UnsupportedInput.normalized("Status Output");

    void addTo(ConsulRouter routes) {
        routes.addJson("PUT", "/agent/service/register", this::register)
                .add("PUT", "/agent/service/deregister/{id*}", this::deregister)
                .add("PUT", "/agent/service/maintenance/{id*}", this::setServiceMaintenance)
                .add("PUT", "/agent/maintenance", this::setNodeMaintenance)
                .addJson("PUT", "/agent/check/register", this::addCheck)
                .add("PUT", "/agent/check/deregister/{id*}", this::removeCheck)
                .add("PUT", "/agent/check/pass/{id*}", request -> report(request, CheckStatus.PASSING))
                .add("PUT", "/agent/check/warn/{id*}", request -> report(request, CheckStatus.WARNING))
                .add("PUT", "/agent/check/fail/{id*}", request -> report(request, CheckStatus.CRITICAL))
                .addJson("PUT", "/agent/check/update/{id*}", this::updateCheck);
    }

    /** Changes what the calling host has under a service ID, or its node if the ID is empty. */
    private CompletionStage<WebResponse> write(
            WebRequest request, String id, BiConsumer<CatalogChanges, NodeScope> change) {
        return write(request, namespaces.of(request), id, change);
    }

    private CompletionStage<WebResponse> write(
            WebRequest request, RegistryScope scope, String id, BiConsumer<CatalogChanges, NodeScope> change) {
        return writer.write(
                        request.caller(),
                        scope,
                        id,
                        Length.SHORT,
                        changes -> change.accept(changes, hosts.of(request, changes.catalog())))
                .thenApply(any -> ConsulResponses.OK);
    }

    private Optional<Instance> choose(WebRequest request, CatalogChanges changes, Stream<RegisteredInstance> found) {
        return writer.choose(request.caller(), changes.edit().rights(), found);
    }

    // ------------------------------------------------------------------------------------------------ services

    private CompletionStage<WebResponse> register(WebRequest request, JsonBody body) {
        ServiceDefinition service = ServiceDefinition.ofAgent(body);
        List<Check> checks = service.checks(body, localHost(request));
        String replaces = request.query().get("replace-existing-checks");
        boolean keepsChecks = replaces == null || !(replaces.isEmpty() || replaces.equals("true"));
        RegistryScope scope = namespaces.of(request, body);
        return registry.authorizeWrite(request.caller(), scope.instance(service.name(), service.id()))
                .thenCompose(allowed -> write(
                        request,
                        scope,
                        service.id(),
                        (changes, host) -> changes.putService(host, service, checks, keepsChecks)));
    }

    /** Behind a proxy that hides the host, {@code localhost} can only mean the service's own address. */
    private String localHost(WebRequest request) {
        return hosts.addressOf(request).orElse("");
    }

    private CompletionStage<WebResponse> deregister(WebRequest request) {
        String id = request.parameter("id");
        return write(
                request,
                id,
                (changes, host) -> changes.edit()
                        .remove(requireService(request, changes, host).key(), "deregistered by its client"));
    }

    private Instance requireService(WebRequest request, CatalogChanges changes, NodeScope host) {
        String id = request.parameter("id");
        return choose(request, changes, host.withServiceId(changes.catalog(), id))
                .orElseThrow(() -> unknownService(id));
    }

    private static WebException unknownService(String id) {
        return new WebException(
                404, "Unknown service ID \"" + id + "\". Ensure that the service ID is passed, not the service name.");
    }

    private CompletionStage<WebResponse> setServiceMaintenance(WebRequest request) {
        if (request.parameter("id").isEmpty()) {
            throw new WebException(400, "Missing service ID");
        }
        boolean isEnabled = isEnabled(request);
        return write(request, request.parameter("id"), (changes, host) -> {
            Instance instance = requireService(request, changes, host);
            if (isEnabled) {
                changes.startMaintenance(instance, reason(request, "service"));
                unreached.warn(instance, request.warnings());
            } else {
                changes.endMaintenance(instance);
            }
        });
    }

    private CompletionStage<WebResponse> setNodeMaintenance(WebRequest request) {
        boolean isEnabled = isEnabled(request);
        return write(request, "", (changes, host) -> {
            if (isEnabled) {
                changes.startMaintenance(recordOf(changes, host), reason(request, "node"));
            } else if (host.node().record() != null) {
                changes.endMaintenance(recordOf(changes, host));
            } else {
                changes.edit().remove(InstanceKey.ofNode(host.node().name()), ""); // This only checks the permission.
            }
        });
    }

    private static Instance recordOf(CatalogChanges changes, NodeScope host) {
        if (changes.hasNodes() && !host.linksInstances()) {
            throw new WebException(
                    400, "the calling host is unknown, because its proxy sends no X-Forwarded-For header");
        }
        return changes.recordOf(host.node());
    }

    private static boolean isEnabled(WebRequest request) {
        String enable = request.query().get("enable");
        if (enable == null) {
            throw new WebException(400, "Missing value for enable");
        }
        if (!enable.matches("(?i)true|false|1|0|t|f")) {
            throw new WebException(400, "Invalid value for enable: \"" + enable + "\"");
        }
        return enable.matches("(?i)true|1|t");
    }

    private static String reason(WebRequest request, String subject) {
        return request.query()
                .find("reason")
                .orElse("Maintenance mode is enabled for this " + subject
                        + ", but no reason was provided. This is a default message.");
    }

    // ------------------------------------------------------------------------------------------------ checks

    private CompletionStage<WebResponse> addCheck(WebRequest request, JsonBody body) {
        String service = body.get("ServiceID").text();
        String name = body.get("Name").text();
        if (name.isEmpty()) {
            throw new WebException(400, "Missing check name");
        }
        IntFunction<Check> check = port -> CheckDefinition.parse(body, name, name, localHost(request), port);
        return write(request, namespaces.of(request, body), service, (changes, host) -> {
            if (service.isEmpty()) {
                changes.putCheck(host, recordOf(changes, host), CheckDefinition.forNode(check.apply(0)), "");
                return;
            }
            Instance holder = choose(request, changes, host.withServiceId(changes.catalog(), service))
                    .orElseThrow(() -> new WebException(404, "ServiceID \"" + service + "\" does not exist"));
            changes.putCheck(host, holder, check.apply(holder.port()), "");
        });
    }

    private CompletionStage<WebResponse> removeCheck(WebRequest request) {
        String id = request.parameter("id");
        return write(
                request,
                id,
                (changes, host) -> changes.removeCheck(
                        choose(request, changes, host.withCheckId(changes.catalog(), id))
                                .orElseThrow(() -> unknownCheck(id)),
                        id));
    }

    private CompletionStage<WebResponse> report(WebRequest request, CheckStatus status) {
        return report(
                request,
                namespaces.of(request),
                status,
                request.query().find("note").orElse(""));
    }

    private CompletionStage<WebResponse> updateCheck(WebRequest request, JsonBody body) {
        UnsupportedInput.checkOthers(body, UPDATE_FIELDS);
        String status = body.get("Status").text();
        if (!status.matches("passing|warning|critical")) {
            throw new WebException(400, "Invalid check status: '" + status + "'");
        }
        return report(
                request,
                namespaces.of(request, body),
                CheckStatus.of(status),
                body.get("Output").text());
    }

    private CompletionStage<WebResponse> report(
            WebRequest request, RegistryScope scope, CheckStatus status, String output) {
        String id = request.parameter("id");
        Caller caller = request.caller();
        return registry.currentSnapshot(replica.withoutRateLimit(caller), scope.range(), Freshness.LINEARIZABLE)
                .thenCompose(now -> report(
                        caller,
                        holderOf(request, Catalog.of(registry, now.snapshot()).in(scope)),
                        id,
                        status,
                        output))
                .thenApply(exists -> {
                    if (!exists) {
                        throw unknownCheck(id);
                    }
                    return ConsulResponses.OK;
                });
    }

    private Instance holderOf(WebRequest request, Catalog catalog) {
        String id = request.parameter("id");
        Rights rights = replica.rights(request.caller());
        Instance holder = writer.choose(
                        request.caller(), rights, hosts.of(request, catalog).withCheckId(catalog, id))
                .orElseThrow(() -> unknownCheck(id));
        // A client whose own instance has expired registers again only if its check is unknown.
        if (catalog.scope().contains(holder)
                && NodeScope.mayWriteOnlySome(rights, catalog.scope())
                && !rights.mayWrite(holder.key().range())) {
            var unused = registry.authorizeWrite(request.caller(), holder.key());
            throw unknownCheck(id);
        }
        return holder;
    }

    private CompletionStage<Boolean> report(
            Caller caller, Instance holder, String id, CheckStatus status, String output) {
        InstanceKey key = holder.key();
        Check check = CatalogChecks.stored(holder, id);
        if (check == null
                ? !id.equals(CatalogChecks.maintenanceId(holder))
                : check.kind().isProbed() && holder.check() != null) {
            // An instance of another protocol, or one from feature level 1 without checks, takes this as a heartbeat.
            InstanceStatus reported = status == CheckStatus.CRITICAL ? InstanceStatus.DOWN : InstanceStatus.UP;
            return registry.renew(
                    caller,
                    key,
                    "TTL check reported " + status.text(),
                    old -> old.toBuilder().status(reported).build());
        }
        if (check == null || check.kind() != CheckKind.TTL) {
            throw new WebException(500, "CheckID \"" + id + "\" does not have associated TTL");
        }
        return registry.reportCheck(caller, key, check.id(), status, output)
                .thenCompose(exists -> key.isNode()
                        ? registry.awaitInstancesOf(key.service()).thenApply(any -> exists)
                        : completedFuture(exists));
    }

    private static WebException unknownCheck(String id) {
        return new WebException(
                404, "Unknown check ID \"" + id + "\". Ensure that the check ID is passed, not the check name.");
    }
}
