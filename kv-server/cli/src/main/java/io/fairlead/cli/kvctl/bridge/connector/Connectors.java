package io.fairlead.cli.kvctl.bridge.connector;

import io.fairlead.cli.kvctl.bridge.BridgeRecords;
import io.fairlead.cli.kvctl.bridge.DataStore;
import io.fairlead.cli.kvctl.bridge.DataSync;
import io.fairlead.cli.kvctl.bridge.DubboMappings;
import io.fairlead.cli.kvctl.bridge.InstanceStore;
import io.fairlead.cli.kvctl.bridge.InstanceSync;
import io.fairlead.cli.kvctl.bridge.KeyClient;
import io.fairlead.cli.kvctl.bridge.Parallel;
import io.fairlead.cli.kvctl.bridge.Task;
import io.fairlead.cli.kvctl.client.ClusterClient;
import io.fairlead.server.adapter.zookeeper.ServiceZnodes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Pairs the stores of the cluster with those of a peer, and owns the connections to that peer. */
public final class Connectors implements AutoCloseable {
    private static final Duration DATA_PAUSE = Duration.ofSeconds(2);
    private static final String MAPPING_GROUP = "mapping";
    private static final String MAPPING_PATH = "/dubbo/mapping";

    /** Dubbo applications publish these documents about themselves, wherever they register. */
    private static final Pattern DUBBO_DEFINITION = Pattern.compile("[^:]+:[^:]*:[^:]*:(provider|consumer):[^:]+");

    private final BridgeRecords records;
    private final InstanceSync.Rules rules;
    private final BridgeScope scope;
    private final HttpPeer localHttp;
    private final List<Task> comparisons = new ArrayList<>();
    private final List<Task> renewals = new ArrayList<>();
    private Runnable disconnect = () -> {};

    /** Sends no request, so a bridge can start while a side is down. */
    public Connectors(
            BridgeRecords records,
            InstanceSync.Rules rules,
            BridgeScope scope,
            PeerAddress address,
            ClusterClient.Config peer) {
        this.records = records;
        this.rules = rules;
        this.scope = scope;
        localHttp = HttpPeer.withCredentials(records.keys().client().config());
        switch (address.product()) {
            case NACOS -> addNacos(new NacosClient(new HttpPeer(peer, false), address.path(), peer.user()));
            case CONSUL -> addConsul(HttpPeer.withCredentials(peer));
            case ZOOKEEPER ->
                addZooKeeper(new ZooKeeperSession(peer, address.path(), rules.copyTtl()), address.parameters());
            case FAIRLEAD -> addFairlead(HttpPeer.withCredentials(peer), new KeyClient(new ClusterClient(peer)));
        }
    }

    /** The tasks that write nothing without the lock. */
    public List<Task> comparisons() {
        return comparisons;
    }

    public List<Task> allTasks() {
        return Stream.concat(comparisons.stream(), renewals.stream()).toList();
    }

    private void addNacos(NacosClient nacos) {
        scope.namespaces()
                .forEach((namespace, atPeer) -> addDocuments(
                        namespace,
                        addServices(namespace, new NacosServices(nacos, atPeer, rules.copyTtl())),
                        new NacosDocuments(nacos, atPeer, scope.group()),
                        new NacosDocuments(nacos, atPeer, MAPPING_GROUP)));
        addLeftovers(leftovers -> leftovers.inNacos(nacos));
    }

    private void addFairlead(HttpPeer http, KeyClient keys) {
        disconnect = keys.client()::close;
        scope.namespaces()
                .forEach((namespace, atPeer) -> addDocuments(
                        namespace,
                        addServices(namespace, new FairleadServices(keys, atPeer, null, rules.name(), rules.copyTtl())),
                        new FairleadDocuments(http, atPeer, scope.group(), rules.name()),
                        new FairleadDocuments(http, atPeer, MAPPING_GROUP, rules.name())));
        addKeys(
                "key",
                new FairleadKeys(records.keys(), scope.prefixes()),
                new FairleadKeys(keys, scope.prefixes()),
                key -> !scope.isExcluded(key));
        addLeftovers(leftovers -> leftovers.inFairlead(http));
    }

    private void addConsul(HttpPeer http) {
        addServices(
                scope.single().namespace(),
                new ConsulServices(http, scope.single().group(), rules.copyTtl()));
        addKeys(
                "key",
                new ConsulKeys(localHttp, scope.prefixes(), new FairleadKeys(records.keys(), scope.prefixes())::leased),
                new ConsulKeys(http, scope.prefixes(), Set::of),
                key -> !scope.isExcluded(key));
        addLeftovers(leftovers -> leftovers.inConsul(http));
    }

    private void addZooKeeper(ZooKeeperSession session, Map<String, String> parameters) {
        disconnect = session::close;
        String servicesPath = parameters.getOrDefault("services-path", "/services");
        String chroot = ServiceZnodes.chrootOf(scope.single());
        InstanceSync services = addServices(
                scope.single().namespace(),
                new ZooKeeperServices(
                        session,
                        servicesPath,
                        parameters.getOrDefault("spring-payload", "auto"),
                        scope.single().group(),
                        rules.copyTtl()));
        addMappings(
                services,
                new FairleadZnodes(records.keys(), localHttp, chroot, List.of(MAPPING_PATH)),
                new ZooKeeperZnodes(session, List.of(MAPPING_PATH), any -> true));
        // The servers and the registered applications write these themselves.
        Predicate<String> isSkipped = Pattern.compile("(/zookeeper|/fairlead|/dubbo/(mapping|metadata|[^/]+/providers)|"
                        + Pattern.quote(servicesPath) + ")(/.*)?")
                .asMatchPredicate()
                .or(scope::isExcluded);
        addKeys(
                "znode",
                new FairleadZnodes(records.keys(), localHttp, chroot, scope.prefixes()),
                new ZooKeeperZnodes(session, scope.prefixes(), isSkipped.negate()),
                path -> !path.equals("/") && !isSkipped.test(path));
        addLeftovers(leftovers -> leftovers.inZooKeeper(session, isSkipped));
    }

    private InstanceSync addServices(String namespace, InstanceStore peer) {
        InstanceSync sync = new InstanceSync(
                rules,
                namespace,
                new FairleadServices(records.keys(), namespace, scope.group(), rules.peerName(), rules.copyTtl()),
                peer,
                System::nanoTime,
                Parallel.THREADS);
        comparisons.add(sync.comparison());
        renewals.addAll(sync.renewals());
        return sync;
    }

    private void addDocuments(String namespace, InstanceSync services, DataStore documents, DataStore mappings) {
        comparisons.add(new Task(
                "documents of " + namespace,
                DATA_PAUSE,
                new DataSync(
                        "document " + namespace + "/",
                        rules.name(),
                        new FairleadDocuments(localHttp, namespace, scope.group(), rules.peerName()),
                        rules.peerName(),
                        documents,
                        name -> !scope.isExcluded(name)
                                && !(services.hasDubboApplications() && DubboMappings.isMapping(name))
                                && !DUBBO_DEFINITION.matcher(name).matches(),
                        records.baselines(namespace + "=" + scope.namespaces().get(namespace)))));
        addMappings(services, new FairleadDocuments(localHttp, namespace, MAPPING_GROUP, rules.peerName()), mappings);
    }

    private void addMappings(InstanceSync services, DataStore local, DataStore peer) {
        comparisons.add(new Task(
                "Dubbo mappings",
                DATA_PAUSE,
                new DubboMappings(local, peer, name -> !scope.isExcluded(name), services::hasDubboApplications)));
    }

    private void addKeys(String noun, DataStore local, DataStore peer, Predicate<String> isSelected) {
        if (!scope.prefixes().isEmpty()) {
            comparisons.add(new Task(
                    noun + "s",
                    DATA_PAUSE,
                    new DataSync(
                            noun + " ",
                            rules.name(),
                            local,
                            rules.peerName(),
                            peer,
                            isSelected,
                            records.baselines(noun))));
        }
    }

    private void addLeftovers(Consumer<Leftovers> search) {
        comparisons.add(new Task(
                "other contents of " + rules.peerName(),
                Duration.ofMinutes(1),
                round -> search.accept(new Leftovers(scope, round))));
    }

    @Override
    public void close() {
        disconnect.run();
    }
}
