package io.fairlead.server.adapter.consul;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.fairlead.kv.KeyRange;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.auth.Rights;
import io.fairlead.server.adapter.consul.CatalogRenderer.Document;
import io.fairlead.server.adapter.shared.WaitGuard.Scope;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.api.http.WebHandler;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Length;
import io.fairlead.server.service.catalog.Catalog;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.Node;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.Registry;
import io.fairlead.server.service.registry.RegistryScope;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs the reads of the catalog as blocking queries. Identical queries share one cached response, and each caller gets
 * only what it may read.
 *
 * <p><b>Threads:</b> any.
 */
final class CatalogQueries {
    private static final KeyRange NODES = InstanceKey.ofNodes("", true);

    private final Replica replica;
    private final Registry registry;
    private final BlockingQueries blockingQueries;
    private final CallingHosts hosts;
    private final ConsulNamespaces namespaces;
    private final CatalogRenderer cache;

    /**
     * What a response is rendered from.
     *
     * @param catalog what the caller may read
     * @param host the calling host; a renderer may use it only as its {@link Audience} says
     */
    record View(WebRequest request, Catalog catalog, Rights rights, NodeScope host) {
        /** The {@link NodeScope#precedence}, without permission checks where they cannot change the order. */
        Comparator<RegisteredInstance> precedence() {
            return NodeScope.mayWriteOnlySome(rights, catalog.scope())
                    ? NodeScope.precedence(rights)
                    : NodeScope.LINKED_FIRST;
        }

        /** A node by its name or ID. The caller's own always exists, as the node of its agent would. */
        @Nullable Node node(String nameOrId) {
            Node node = catalog.node(nameOrId);
            if (node == null && host.node().isNamed(nameOrId)) {
                return Node.ofHost(host.node().name(), host.address());
            }
            Node withId = node == null ? catalog.nodeWithId(nameOrId) : null;
            return withId == null ? node : catalog.node(withId.name());
        }
    }

    /** The instances that a query reads: those of a service, or all of the scope if that is null. */
    private record Selection(RegistryScope scope, @Nullable String service, KeyRange range) {}

    /** Which callers with the same permissions can share a response. */
    enum Audience {
        /** All, unless they ask for the nodes near their own. */
        ALL,
        /** All whose own node is in the catalog, unless their permissions decide which instance an ID stands for. */
        KNOWN_HOSTS,
        /** Those on one host. */
        HOST
    }

    CatalogQueries(
            Replica replica,
            Registry registry,
            BlockingQueries blockingQueries,
            CallingHosts hosts,
            ConsulNamespaces namespaces) {
        this.replica = replica;
        this.registry = registry;
        this.blockingQueries = blockingQueries;
        this.hosts = hosts;
        this.namespaces = namespaces;
        this.cache = new CatalogRenderer(replica.memory());
    }

    /** The path parameter {@code name}. */
    static String requireName(WebRequest request, String what) {
        String name = request.parameter("name");
        if (name.isEmpty()) {
            throw new WebException(400, "Missing " + what);
        }
        return name;
    }

    /** A query that can depend on the whole catalog. */
    WebHandler ofCatalog(Audience audience, Function<View, Document> renderer) {
        return ofCatalog(audience, Catalog::lastChange, renderer);
    }

    /** A query that depends only on a part of the catalog. */
    WebHandler ofCatalog(Audience audience, ToLongFunction<Catalog> part, Function<View, Document> renderer) {
        return request -> respond(request, audience, part, renderer);
    }

    /** A query that depends on the node in the path parameter {@code name}. */
    WebHandler ofNode(Function<View, Document> renderer) {
        return request -> {
            String name = requireName(request, "node name");
            return respond(
                    request,
                    Audience.KNOWN_HOSTS,
                    all -> {
                        // The caller's own node exists without a record, until another node gets its address.
                        boolean isImplied = !all.hasNode(name)
                                && hosts.of(request, all).address().equalsIgnoreCase(name);
                        return isImplied ? all.lastChange() : all.lastChangeOf(name);
                    },
                    renderer);
        };
    }

    private CompletionStage<WebResponse> respond(
            WebRequest request, Audience audience, ToLongFunction<Catalog> part, Function<View, Document> renderer) {
        Selection selection = select(request, null);
        return blockingQueries.respond(
                request, scopeOf(selection.range), Length.LONG, reader(request, selection, audience, part, renderer));
    }

    private Selection select(WebRequest request, @Nullable String service) {
        RegistryScope scope = namespaces.of(request);
        return new Selection(
                scope,
                service,
                service == null ? scope.range() : scope.service(service).range());
    }

    /** A query that depends on the service in the path parameter {@code name}, and on its nodes. */
    WebHandler ofService(Function<View, Document> renderer) {
        return request -> {
            Selection selection = select(request, requireName(request, "service name"));
            KeyRange range = selection.range;
            // As in Consul, a forbidden service looks empty. This check only records the refusal in the audit log.
            var unused = replica.require(
                    request.caller(), new Need.OnRange(range, (rights, attached) -> rights.mayReadAny(range)));
            return blockingQueries.respond(
                    request,
                    scopeOf(range),
                    Length.LONG,
                    reader(request, selection, Audience.ALL, Catalog::lastChange, renderer));
        };
    }

    /** Responds when the response for the calling host meets a condition, or on timeout. */
    CompletionStage<WebResponse> respondWhen(
            WebRequest request, Function<View, Document> renderer, Predicate<WebResponse> condition) {
        Selection selection = select(request, null);
        return blockingQueries.respondWhen(
                request,
                scopeOf(selection.range),
                reader(request, selection, Audience.HOST, Catalog::lastChange, renderer),
                condition);
    }

    private static Scope scopeOf(KeyRange range) {
        return new Scope(range, rights -> {
            List<KeyRange> instances = rights.readable(range);
            return instances.isEmpty() && !rights.mayReadAny(NODES)
                    ? instances
                    : Stream.concat(Stream.of(NODES), instances.stream()).toList();
        });
    }

    private BlockingQueries.Reader reader(
            WebRequest request,
            Selection selection,
            Audience audience,
            ToLongFunction<Catalog> part,
            Function<View, Document> renderer) {
        String service = selection.service;
        KeyRange range = selection.range;
        return (caller, freshness) -> registry.currentSnapshot(caller, range, freshness)
                .thenCompose(now -> {
                    Rights rights = replica.rights(caller);
                    Catalog all = Catalog.of(registry, now.snapshot()).in(selection.scope);
                    // The members have the service "consul" without instances in the store.
                    CompletionStage<Long> index =
                            !rights.mayRead(range) || Catalog.MEMBER_SERVICE.equalsIgnoreCase(service)
                                    ? completedFuture(all.lastChange())
                                    : service == null
                                            ? completedFuture(part.applyAsLong(all))
                                            : registry.lastChange(now, selection.scope.service(service));
                    return index.thenApply(since -> new BlockingQueries.Result(
                            () -> render(request, all, rights, since, selection, audience, renderer),
                            // A restore counts as a change of everything, so that indexes keep rising.
                            Math.max(since, now.restoredRevision()),
                            now.storeRevision(),
                            now.restoredRevision(),
                            rights));
                });
    }

    private CompletionStage<WebResponse> render(
            WebRequest request,
            Catalog all,
            Rights rights,
            long index,
            Selection selection,
            Audience audience,
            Function<View, Document> renderer) {
        String service = selection.service;
        KeyRange range = selection.range;
        boolean isFiltered = !rights.mayRead(range);

        boolean isPersonal =
                isFiltered || (audience != Audience.ALL && NodeScope.mayWriteOnlySome(rights, selection.scope));
        NodeScope host = audience != Audience.ALL || isNearAgent(request) ? hosts.of(request, all) : null;
        boolean dependsOnHost = host != null
                && (audience == Audience.HOST
                        || isNearAgent(request)
                        || isFiltered
                        || !all.hasNode(host.node().name()));
        // Members come and go without a new revision.
        String variant = (isPersonal ? rights.revision() + " " + rights.user() : "") + "\n"
                + (host != null && dependsOnHost
                        ? host.node().name() + " " + host.address() + " " + host.linksInstances()
                        : "")
                + "\n"
                + all.members().hashCode() + "\n"
                + (selection.scope.isDefault() ? "" : new String(range.from(), UTF_8));
        return cache.get(
                        request,
                        index,
                        variant,
                        () -> service == null
                                ? Stream.concat(
                                        all.snapshot().nodes().stream(),
                                        all.snapshot().instances())
                                : all.instances(service),
                        () -> renderer.apply(new View(
                                request,
                                all.readableBy(rights, range),
                                rights,
                                host == null ? hosts.of(request, all) : host)))
                .thenApply(response -> ConsulResponses.markFiltered(isFiltered, rights, response));
    }

    private static boolean isNearAgent(WebRequest request) {
        return "_agent".equals(request.query().get("near"));
    }
}
