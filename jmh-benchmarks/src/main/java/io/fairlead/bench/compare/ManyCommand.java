package io.fairlead.bench.compare;

import io.fairlead.bench.net.EventLoops;
import io.fairlead.bench.report.Conditions;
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

/** {@code bench many}. */
@Command(
        name = "many",
        sortOptions = false,
        mixinStandardHelpOptions = true,
        description = "Has a group keep many watches and leases, and measures what writes feel when many keys expire.")
public final class ManyCommand implements Callable<Integer> {
    @Option(
            names = "--product",
            split = ",",
            defaultValue = "fairlead,etcd",
            description = "fairlead, etcd, the path of an etcd, or several in turn (default: ${DEFAULT-VALUE}).")
    private List<String> names = new ArrayList<>();

    @Mixin
    private final GroupOptions group = new GroupOptions();

    @Option(names = "--watchers", defaultValue = "100000", description = "Watches (default: ${DEFAULT-VALUE}).")
    private int watchers;

    @Option(
            names = "--leases",
            defaultValue = "1000000",
            description = "Leases, each with a key (default: ${DEFAULT-VALUE}).")
    private long leases;

    @Option(
            names = "--expiring",
            defaultValue = "100000",
            description = "Keys that expire together (default: ${DEFAULT-VALUE}).")
    private int expiring;

    @Option(
            names = "--ttl",
            paramLabel = "SECONDS",
            defaultValue = "60",
            description = "How long these live; all have to be written within that time (default: ${DEFAULT-VALUE}).")
    private long ttlSeconds;

    @Option(
            names = "--rate",
            defaultValue = "1000",
            description = "Writes per second meanwhile (default: ${DEFAULT-VALUE}).")
    private double rate;

    @Option(
            names = "--warmup-ops",
            defaultValue = "400000",
            description = "Writes before anything is measured (default: ${DEFAULT-VALUE}).")
    private long warmUpOps;

    @Option(
            names = "--ops",
            defaultValue = "100000",
            description = "Writes, and renewals, that are measured (default: ${DEFAULT-VALUE}).")
    private long ops;

    @Option(
            names = "--dir",
            defaultValue = "target/many",
            description = "Where data goes, on the disk to be used (default: ${DEFAULT-VALUE}).")
    private Path directory = Path.of("");

    @Override
    public Integer call() throws IOException, InterruptedException {
        Crowd crowd = new Crowd(watchers, leases, expiring, ttlSeconds, rate, warmUpOps, ops);
        List<Product> products = new ArrayList<>();
        for (String name : names) {
            Product product = EtcdLike.named(name, group.distribution(), List.of());
            product.check();
            products.add(product);
        }
        List<Outcome> outcomes = new ArrayList<>();
        for (Product product : products) {
            System.out.println(product.name());
            try (EventLoops loops = new EventLoops(1);
                    Cluster cluster =
                            new Cluster(product, directory.toAbsolutePath().resolve(product.name()), group.members())) {
                outcomes.addAll(new CrowdRun(product, cluster, loops, crowd, System.out).run());
            }
        }
        List<String> steps = outcomes.stream().map(Outcome::test).distinct().toList();
        new ComparisonTable(
                        new Medians(outcomes),
                        "fairlead",
                        products.stream().map(Product::name).toList())
                .print(steps, System.out);
        group.write(numbers(products, crowd, outcomes));
        return 0;
    }

    private Map<String, Object> numbers(List<Product> products, Crowd crowd, List<Outcome> outcomes) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("kind", "many");
        json.put("conditions", Conditions.now());
        Map<String, Object> who = new LinkedHashMap<>();
        products.forEach(product -> who.put(product.name(), product.describe()));
        json.put("products", who);
        json.put("members", group.members());
        json.put("watchers", crowd.watchers());
        json.put("leases", crowd.leases());
        json.put("expiring", crowd.expiring());
        json.put("writes_per_second", crowd.rate());
        json.put("runs", outcomes.stream().map(Outcome::toJson).toList());
        return json;
    }
}
