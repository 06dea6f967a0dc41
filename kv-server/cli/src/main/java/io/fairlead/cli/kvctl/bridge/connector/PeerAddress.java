package io.fairlead.cli.kvctl.bridge.connector;

import io.fairlead.cli.kvctl.client.Endpoint;
import io.fairlead.cli.kvctl.common.CommandException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The value of {@code --peer}.
 *
 * @param path Nacos' context path or ZooKeeper's chroot; empty if there is none
 */
public record PeerAddress(Product product, List<Endpoint> endpoints, String path, Map<String, String> parameters) {
    private static final Pattern FORM =
            Pattern.compile("(nacos|consul|zookeeper|fairlead)://([^/?@]+)(/[\\w./-]*)?(?:\\?(.+))?");
    private static final Pattern PARAMETER =
            Pattern.compile("services-path=(/[\\w.-]+)+|spring-payload=(auto|always|never)");

    /** The kinds of peers. */
    public enum Product {
        NACOS(8848),
        CONSUL(8500),
        ZOOKEEPER(2181),
        FAIRLEAD(2379);

        private final int defaultPort;

        Product(int defaultPort) {
            this.defaultPort = defaultPort;
        }

        public String scheme() {
            return name().toLowerCase(Locale.ROOT);
        }

        public boolean hasNamespaces() {
            return this == NACOS || this == FAIRLEAD;
        }
    }

    /** The errors do not repeat the text, which may have a password. */
    public static PeerAddress parse(String text) {
        Matcher form = FORM.matcher(text);
        if (text.contains("@")) {
            throw invalid("put credentials into --peer-user or --peer-token");
        }
        if (!form.matches()) {
            throw invalid("use nacos://, consul://, zookeeper:// or fairlead://, followed by HOST:PORT[,HOST:PORT...]");
        }
        Product product = Product.valueOf(form.group(1).toUpperCase(Locale.ROOT));
        List<Endpoint> endpoints = Stream.of(form.group(2).split(",", -1))
                .map(one -> Endpoint.parse(one.matches(".*:\\d+") ? one : one + ":" + product.defaultPort))
                .toList();
        if (endpoints.stream().anyMatch(one -> one.port() < 1 || one.port() > 65_535)) {
            throw invalid("a port must be from 1 to 65535");
        }
        String path = Objects.requireNonNullElse(form.group(3), product == Product.NACOS ? "/nacos" : "")
                .replaceFirst("/+$", "");
        if (!path.isEmpty() && (product == Product.CONSUL || product == Product.FAIRLEAD)) {
            throw invalid(product.scheme() + ":// takes no path");
        }
        Map<String, String> parameters = new HashMap<>();
        for (String pair : form.group(4) == null ? new String[0] : form.group(4).split("&", -1)) {
            if (product != Product.ZOOKEEPER || !PARAMETER.matcher(pair).matches()) {
                throw invalid(
                        "only zookeeper:// has parameters: services-path=/PATH and spring-payload=auto|always|never");
            }
            parameters.put(pair.substring(0, pair.indexOf('=')), pair.substring(pair.indexOf('=') + 1));
        }
        return new PeerAddress(product, endpoints, path, parameters);
    }

    private static CommandException invalid(String remedy) {
        return CommandException.badArguments("invalid --peer: " + remedy);
    }
}
