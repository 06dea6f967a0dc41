package io.fairlead.bench.compare;

import io.fairlead.bench.compare.Comparison.Contender;
import io.fairlead.bench.net.EventLoops;
import io.fairlead.bench.report.ResultFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Implements {@code bench compare}, which runs the same load against Fairlead and other products. */
@Command(
        name = "compare",
        sortOptions = false,
        mixinStandardHelpOptions = true,
        description = "Runs Fairlead and other products in turn, with the same load and on the same disk.")
public final class CompareCommand implements Callable<Integer> {
    private static final String FAIRLEAD = "fairlead";

    @Option(
            names = "--peer",
            split = ",",
            paramLabel = "PEER",
            defaultValue = "etcd",
            description = "Products to compare with: etcd, zookeeper, eureka, paths of other etcd binaries, or none"
                    + " (default: ${DEFAULT-VALUE}).")
    private List<String> peers = new ArrayList<>();

    @Option(names = "--only-peers", description = "Do not measure Fairlead.")
    private boolean onlyPeers;

    @Option(names = "--by", description = "Client protocol: ${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}).")
    private ClientProtocol protocol = ClientProtocol.GRPC;

    @Mixin
    private final GroupOptions group = new GroupOptions();

    @Option(names = "--fairlead-flags", split = " ", description = "Additional flags for Fairlead members.")
    private List<String> fairleadFlags = new ArrayList<>();

    @Option(names = "--etcd-flags", split = " ", description = "Additional flags for etcd members.")
    private List<String> etcdFlags = new ArrayList<>();

    @Option(
            names = "--rounds",
            defaultValue = "3",
            description = "Number of rounds; each round measures every candidate (default: ${DEFAULT-VALUE}).")
    private int rounds;

    @Option(
            names = "--turns",
            defaultValue = "1",
            description = "Number of short turns per case. If it is more than 1, all products run concurrently and"
                    + " receive load in turn. Use this on machines whose speed varies (default:"
                    + " ${DEFAULT-VALUE}).")
    private int turns;

    @Option(
            names = "--grown",
            description = "Also measure Fairlead with 10 times the keys, value size or connections, and with 3"
                    + " times the members.")
    private boolean grown;

    @Option(
            names = "--cases",
            split = ",",
            description =
                    "Cases to measure, for example put-100, renew-100, watch-100 (default: key-value" + " requests).")
    private List<String> cases = new ArrayList<>();

    @Option(
            names = "--val-size",
            defaultValue = "256",
            description = "Value size in bytes (default: ${DEFAULT-VALUE}).")
    private int valueBytes;

    @Option(
            names = "--key-space",
            defaultValue = "10000",
            description = "Number of distinct keys (default: ${DEFAULT-VALUE}).")
    private long keySpace;

    @Option(
            names = "--scale",
            defaultValue = "1",
            description = "Multiplier for the number of operations (default: ${DEFAULT-VALUE}).")
    private double scale;

    @Option(
            names = "--any-member",
            description = "Spread connections over all members; by default all go to the leader.")
    private boolean anyMember;

    @Option(
            names = "--dir",
            defaultValue = "target/compare",
            description = "Data directory, on the disk to measure (default: ${DEFAULT-VALUE}).")
    private Path directory = Path.of("");

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (turns < 1) {
            throw new IllegalArgumentException("turns is " + turns + ", must be at least 1");
        }
        List<Contender> contenders = buildContenders();
        List<Product> products = contenders.stream().map(Contender::product).toList();
        for (Product product : products) {
            product.checkInstalled();
        }
        List<BenchmarkCase> chosen = cases.isEmpty()
                ? BenchmarkCase.defaultCases()
                : cases.stream().map(BenchmarkCase::of).distinct().toList();
        Comparison.Settings settings = new Comparison.Settings(scale, anyMember, turns);
        try (EventLoops loops = new EventLoops(1)) {
            Comparison comparison = new Comparison(
                    loops.group(), loops.channelType(), directory.toAbsolutePath(), settings, System.out);
            List<Outcome> outcomes = comparison.runAllRounds(contenders, chosen, rounds);
            List<String> names = products.stream().map(Product::name).toList();
            new ComparisonTable(new Medians(outcomes), FAIRLEAD, names)
                    .print(chosen.stream().map(BenchmarkCase::name).toList(), System.out);
            group.writeResults(resultsToJson(products, outcomes));
            return 0;
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private List<Contender> buildContenders() {
        int members = group.memberCount();
        List<Contender> all = new ArrayList<>();
        selectProducts().forEach(product -> all.add(new Contender(product, members, valueBytes, keySpace)));
        if (grown) {
            EtcdCompatibleProduct fairlead = EtcdCompatibleProduct.forFairlead(
                            group.distributionDirectory(), fairleadFlags)
                    .withProtocol(protocol);
            all.add(new Contender(
                    fairlead.withNameAndPorts("more-keys", all.size()), members, valueBytes, 10 * keySpace));
            all.add(new Contender(
                    fairlead.withNameAndPorts("more-bytes", all.size()), members, 10 * valueBytes, keySpace));
            all.add(new Contender(
                    fairlead.withNameAndPorts("more-connections", all.size()), members, valueBytes, keySpace, 10));
            all.add(new Contender(
                    fairlead.withNameAndPorts("more-members", all.size()), 3 * members, valueBytes, keySpace));
        }
        return all;
    }

    private List<Product> selectProducts() {
        List<Product> products = new ArrayList<>();
        if (!onlyPeers) {
            products.add(EtcdCompatibleProduct.forFairlead(group.distributionDirectory(), fairleadFlags)
                    .withProtocol(protocol));
        }
        for (String peer : peers) {
            switch (peer) {
                case "etcd" ->
                    products.add(EtcdCompatibleProduct.forEtcd(etcdFlags).withProtocol(protocol));
                case "zookeeper" -> products.add(new ZooKeeper());
                case "eureka" -> products.add(new Eureka());
                case "none" -> {}
                default -> {
                    if (!peer.contains("/")) {
                        throw new IllegalArgumentException(
                                "unknown peer '" + peer + "', expected etcd, zookeeper, eureka, none or a path");
                    }
                    EtcdCompatibleProduct other = EtcdCompatibleProduct.forEtcd(etcdFlags)
                            .withExecutable(Path.of(peer))
                            .withProtocol(protocol);
                    products.add(other.withNameAndPorts(other.name(), products.size()));
                }
            }
        }
        if (products.stream().map(Product::name).distinct().count() < products.size()) {
            throw new IllegalArgumentException(
                    "two peers have the same name: rename one executable, for example to etcd-3.7");
        }
        return products;
    }

    private Map<String, Object> resultsToJson(List<Product> products, List<Outcome> outcomes) {
        Map<String, Object> json = ResultFiles.newResults("compare");
        Map<String, Object> descriptions = new LinkedHashMap<>();
        products.forEach(product -> descriptions.put(product.name(), product.describe()));
        json.put("products", descriptions);
        json.put("members", group.memberCount());
        json.put("turns", turns);
        json.put("by", protocol.name());
        json.put("value_bytes", valueBytes);
        json.put("key_space", keySpace);
        json.put("target", anyMember ? "all members" : "leader");
        json.put("runs", outcomes.stream().map(Outcome::toJson).toList());
        return json;
    }
}
