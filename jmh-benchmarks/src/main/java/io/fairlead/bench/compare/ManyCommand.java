package io.fairlead.bench.compare;

import io.fairlead.bench.net.EventLoops;
import io.fairlead.bench.report.ResultFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Implements {@code bench many}, which measures a cluster with many watches and leases. */
@Command(
        name = "many",
        sortOptions = false,
        mixinStandardHelpOptions = true,
        description = "Loads a cluster with many watches and leases, and measures how the expiry of many keys"
                + " affects writes.")
public final class ManyCommand implements Callable<Integer> {
    @Option(
            names = "--product",
            split = ",",
            defaultValue = "fairlead,etcd",
            description = "Products to measure in turn: fairlead, etcd or the path of an etcd binary (default:"
                    + " ${DEFAULT-VALUE}).")
    private List<String> names = new ArrayList<>();

    @Mixin
    private final GroupOptions group = new GroupOptions();

    @Option(
            names = "--watchers",
            defaultValue = "100000",
            description = "Number of watches (default: ${DEFAULT-VALUE}).")
    private int watchers;

    @Option(
            names = "--leases",
            defaultValue = "1000000",
            description = "Number of leases, each with one key (default: ${DEFAULT-VALUE}).")
    private long leases;

    @Option(
            names = "--expiring",
            defaultValue = "100000",
            description = "Number of keys that expire together (default: ${DEFAULT-VALUE}).")
    private int expiring;

    @Option(
            names = "--ttl",
            paramLabel = "SECONDS",
            defaultValue = "60",
            description = "TTL of the expiring keys in seconds; all of them must be written within this time"
                    + " (default: ${DEFAULT-VALUE}).")
    private long ttlSeconds;

    @Option(
            names = "--rate",
            defaultValue = "1000",
            description = "Writes per second while the keys expire (default: ${DEFAULT-VALUE}).")
    private double rate;

    @Option(
            names = "--warmup-ops",
            defaultValue = "400000",
            description = "Number of warm-up writes (default: ${DEFAULT-VALUE}).")
    private long warmUpOps;

    @Option(
            names = "--ops",
            defaultValue = "100000",
            description = "Number of measured writes and of measured lease renewals (default: ${DEFAULT-VALUE}).")
    private long ops;

    @Option(
            names = "--dir",
            defaultValue = "target/many",
            description = "Data directory, on the disk to measure (default: ${DEFAULT-VALUE}).")
    private Path directory = Path.of("");

    @Override
    public Integer call() throws IOException, InterruptedException {
        ScaleSettings scale = new ScaleSettings(watchers, leases, expiring, ttlSeconds, rate, warmUpOps, ops);
        List<Product> products = new ArrayList<>();
        for (String name : names) {
            Product product = EtcdCompatibleProduct.forName(name, group.distributionDirectory(), List.of());
            product.checkInstalled();
            products.add(product);
        }
        List<Outcome> outcomes = new ArrayList<>();
        for (Product product : products) {
            System.out.println(product.name());
            try (EventLoops loops = new EventLoops(1);
                    Cluster cluster = new Cluster(
                            product, directory.toAbsolutePath().resolve(product.name()), group.memberCount())) {
                outcomes.addAll(new ScaleRun(product, cluster, loops, scale, System.out).run());
            }
        }
        List<String> steps = outcomes.stream().map(Outcome::caseName).distinct().toList();
        new ComparisonTable(
                        new Medians(outcomes),
                        "fairlead",
                        products.stream().map(Product::name).toList())
                .print(steps, System.out);
        group.writeResults(resultsToJson(products, scale, outcomes));
        return 0;
    }

    private Map<String, Object> resultsToJson(List<Product> products, ScaleSettings scale, List<Outcome> outcomes) {
        Map<String, Object> json = ResultFiles.newResults("many");
        Map<String, Object> descriptions = new LinkedHashMap<>();
        products.forEach(product -> descriptions.put(product.name(), product.describe()));
        json.put("products", descriptions);
        json.put("members", group.memberCount());
        json.put("watchers", scale.watchers());
        json.put("leases", scale.leases());
        json.put("expiring", scale.expiring());
        json.put("writes_per_second", scale.rate());
        json.put("runs", outcomes.stream().map(Outcome::toJson).toList());
        return json;
    }
}
