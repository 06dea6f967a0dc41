package io.fairlead.server.settings;

import io.fairlead.server.ServerConfig.HostPortUrl;
import io.fairlead.server.adapter.AdapterModules;
import io.fairlead.server.adapter.spi.AdapterModule;
import io.fairlead.server.tls.Encryption;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Reads and validates {@code --tls-only-ports}. */
final class TlsOnlyPorts {
    private TlsOnlyPorts() {}

    /** Returns the port numbers. The ports of one adapter, such as Nacos' HTTP and gRPC ports, are selected together. */
    static Set<Integer> read(SettingValues values, List<String> problems) {
        List<List<Integer>> enabled = AdapterModules.ALL.stream()
                .map(module -> portsOf(module, values))
                .toList();
        Set<Integer> selected = new TreeSet<>();
        for (String item : values.list(Setting.TLS_ONLY_PORTS)) {
            List<Integer> ports = enabled.stream()
                    .filter(own -> item.equals("all")
                            || own.stream().map(String::valueOf).anyMatch(item::equals))
                    .flatMap(List::stream)
                    .toList();
            if (ports.isEmpty() && !item.equals("all")) {
                problems.add(
                        "--tls-only-ports has '" + item + "', must be all or the number of an enabled console, Eureka,"
                                + " Consul, Nacos or ZooKeeper port: "
                                + enabled.stream().flatMap(List::stream).toList());
            }
            selected.addAll(ports);
        }
        return selected;
    }

    private static List<Integer> portsOf(AdapterModule module, SettingValues values) {
        Stream<Integer> own = module.options().stream()
                .filter(option ->
                        option.label().endsWith("-port") && !option.label().equals("dns-port"))
                .filter(values::isSet)
                .map(option -> (int) values.number(option));
        return Stream.concat(own, module.clientPorts(values).stream())
                .filter(port -> port > 0)
                .distinct()
                .toList();
    }

    static void check(Set<Integer> ports, List<HostPortUrl> clients, Encryption encryption, List<String> problems) {
        if (!ports.isEmpty() && !encryption.clients().canEncrypt()) {
            problems.add("--tls-only-ports needs a certificate: set --cert-file and --key-file, or --auto-tls");
        }
        clients.stream()
                .filter(url -> !url.isSecure() && ports.contains(url.port()))
                .forEach(url -> problems.add("--tls-only-ports includes the port of the client URL http://" + url
                        + ": use https:// or another port"));
    }
}
