package io.fairlead.cli.kvctl.bridge.connector;

import static io.fairlead.cli.kvctl.client.HttpApiClient.urlEncode;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.fairlead.cli.kvctl.bridge.Copies;
import io.fairlead.cli.kvctl.bridge.Finding;
import io.fairlead.cli.kvctl.bridge.Finding.Kind;
import io.fairlead.cli.kvctl.bridge.InstanceStore;
import io.fairlead.cli.kvctl.bridge.Parallel;
import io.fairlead.cli.kvctl.bridge.RejectedException;
import io.fairlead.cli.kvctl.client.Endpoint;
import io.fairlead.server.limits.LimitExceededException;
import io.fairlead.server.service.registry.Instance;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * The services of a Consul datacenter. Entries of the catalog never expire, so a copy is registered with an agent, and has
 * a TTL check. Only that agent can renew or remove it.
 */
final class ConsulServices implements InstanceStore {
    private static final String SERVERS = "consul";

    /** Finds the changes that move no index, such as those of the token's permissions. */
    private static final Duration MAX_CACHE_AGE = Duration.ofSeconds(30);

    private record Cached(String digest, Listing listing) {}

    private final HttpPeer http;
    private final String group;
    private final Duration ttl;

    /** The agents among the peer's addresses, by node name. */
    private final Map<String, Endpoint> agents = new ConcurrentHashMap<>();

    private final Map<String, Cached> services = new ConcurrentHashMap<>();
    private String version = "";
    private long refreshNanos = System.nanoTime();

    ConsulServices(HttpPeer http, String group, Duration ttl) {
        this.http = http;
        this.group = group;
        this.ttl = ttl;
    }

    @Override
    public Listing read() {
        String before = version;
        version = "";
        HttpPeer.Response catalog = http.get("/v1/catalog/services?consistent");
        Set<String> names = new TreeSet<>();
        catalog.json().fieldNames().forEachRemaining(names::add);
        // The index of the checks also moves with their output, so the critical ones are compared instead.
        StringBuilder state = new StringBuilder(catalog.index() + names);
        http.get("/v1/health/state/critical")
                .forEach(check -> state.append(check.path("Node")).append(check.path("CheckID")));
        boolean isDue = System.nanoTime() - refreshNanos >= 0 || !agents.containsValue(catalog.endpoint());
        if (isDue) {
            findAgents(catalog.endpoint());
            refreshNanos = System.nanoTime() + MAX_CACHE_AGE.toNanos();
        }
        if (isDue || !before.contentEquals(state)) {
            services.keySet().retainAll(names);
            Parallel.THREADS.forEach(names, this::readService);
        }
        version = state.toString();
        List<Listing> parts =
                new ArrayList<>(services.values().stream().map(Cached::listing).toList());
        // Consul hides what a token may not read. Its own service is always there.
        boolean seesServers = parts.stream().anyMatch(Listing::looksIntact);
        if (catalog.isFiltered() || !seesServers) {
            parts.add(new Listing(
                    List.of(),
                    false,
                    List.of(new Finding(
                            Kind.NOT_COPIED,
                            "hidden services",
                            "--peer-token needs read permission on all services and nodes"))));
        }
        Listing all = Listing.join(parts, seesServers);
        // A copy on an agent that we cannot call is replaced and left to expire.
        return new Listing(
                all.registrations().stream()
                        .filter(one -> !Copies.isCopy(one.instance()) || agents.containsKey(one.location()))
                        .toList(),
                seesServers,
                all.findings());
    }

    private void findAgents(Endpoint current) {
        for (Endpoint endpoint : http.endpoints()) {
            try {
                if (endpoint.equals(current) || !agents.containsValue(endpoint)) {
                    String node = http.sendTo(endpoint, "GET", "/v1/agent/self", ByteString.EMPTY, Map.of())
                            .json()
                            .requiredAt("/Config/NodeName")
                            .asText();
                    agents.put(node, endpoint);
                }
            } catch (UncheckedIOException e) {
                if (endpoint.equals(current)) {
                    throw e;
                }
            }
        }
    }

    private void readService(String name) {
        HttpPeer.Response response =
                http.get("/v1/health/service/" + urlEncode(name)).checked();
        String digest = response.index() + " " + response.body().hashCode();
        Cached known = services.get(name);
        if (known != null && known.digest().equals(digest)) {
            return;
        }
        List<Registration> registrations = new ArrayList<>();
        List<Finding> findings = new ArrayList<>();
        response.forEach(entry -> {
            try {
                parse(entry, findings).ifPresent(registrations::add);
            } catch (IllegalArgumentException | LimitExceededException e) {
                findings.add(new Finding(Kind.NOT_COPIED, "service " + name, String.valueOf(e.getMessage())));
            }
        });
        services.put(
                name,
                new Cached(
                        digest,
                        name.equals(SERVERS)
                                ? new Listing(List.of(), !registrations.isEmpty(), List.of())
                                : new Listing(
                                        registrations,
                                        false,
                                        findings.stream().distinct().toList())));
    }

    private Optional<Registration> parse(JsonNode entry, List<Finding> findings) {
        if (!entry.path("Service").path("Kind").asText("").isEmpty()) {
            throw new IllegalArgumentException("Fairlead has no service mesh");
        }
        Instance instance = ConsulMapping.toInstance(entry, group);
        String node = entry.path("Node").path("Node").asText();
        if (Copies.isCopy(instance)) {
            // A copy on an agent that has failed is replaced and left to expire.
            boolean isUsable = ConsulMapping.criticalChecks(entry)
                    .noneMatch(check -> check.path("CheckID").asText().equals("serfHealth"));
            boolean isTimed = entry.path("Checks")
                    .valueStream()
                    .anyMatch(check -> check.path("Name").asText().equals(checkName())
                            && check.path("Status").asText().equals("passing"));
            return isUsable ? Optional.of(new Registration(instance, node, 0, isTimed)) : Optional.empty();
        }
        for (JsonNode check : entry.path("Checks")) {
            String type = check.path("Type").asText("");
            if (!List.of("", "http", "tcp", "grpc", "ttl", "maintenance", "serf")
                    .contains(type)) {
                findings.add(new Finding(
                        Kind.NOT_COPIED,
                        "service " + instance.service(),
                        "Fairlead cannot run its " + type + " check; report the result to a TTL check"));
            }
        }
        return Optional.of(new Registration(instance, node, 0, true));
    }

    /** The catalog does not show a check's TTL, so the name has it. */
    private String checkName() {
        return "Fairlead bridge, TTL " + ttl.toSeconds() + "s";
    }

    @Override
    public void put(Instance copy, @Nullable Registration previous) {
        if (copy.service().equalsIgnoreCase(SERVERS)) {
            throw new RejectedException("the name belongs to Consul's servers; use --exclude-service");
        }
        ObjectNode json = ConsulMapping.toRegistration(copy);
        json.putObject("Check")
                .put("Name", checkName())
                .put("TTL", ttl.toSeconds() + "s")
                .put("Status", "passing")
                .put("DeregisterCriticalServiceAfter", "1m");
        String node = previous == null ? nextAgent() : previous.location();
        callAgent(node, "service/register", json.toString());
        if (previous != null && !previous.isRenewable()) {
            // A registration keeps the status of an expired check.
            callAgent(node, "check/pass/service:" + copy.id(), "");
        }
    }

    @Override
    public void remove(Registration copy) {
        callAgent(
                copy.location(),
                "service/deregister/" + urlEncode(copy.instance().id()),
                "");
    }

    @Override
    public void renew(List<Registration> copies) {
        Parallel.THREADS.forEachDespiteRejections(
                copies,
                copy -> callAgent(
                        copy.location(),
                        "check/pass/service:" + urlEncode(copy.instance().id()),
                        ""));
    }

    /** The agents share the copies, because an agent visits all of its services at each call. */
    private String nextAgent() {
        List<String> nodes = List.copyOf(agents.keySet());
        return nodes.isEmpty() ? "" : nodes.get(ThreadLocalRandom.current().nextInt(nodes.size()));
    }

    private void callAgent(String node, String path, String body) {
        Endpoint agent = agents.get(node);
        if (agent == null) {
            throw new RejectedException("its agent does not respond");
        }
        try {
            http.sendTo(agent, "PUT", "/v1/agent/" + path, ByteString.copyFromUtf8(body), Map.of())
                    .checked();
        } catch (UncheckedIOException e) {
            agents.remove(node);
            throw e;
        }
    }

    @Override
    public String lossOf(Instance original) {
        Set<String> refused = ConsulMapping.refusedKeys(original);
        return refused.isEmpty()
                ? ""
                : "its copies lack metadata that Consul does not accept: " + String.join(" ", refused);
    }
}
