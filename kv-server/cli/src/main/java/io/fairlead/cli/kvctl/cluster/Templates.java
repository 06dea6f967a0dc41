package io.fairlead.cli.kvctl.cluster;

import com.fasterxml.jackson.databind.node.TextNode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Produces the text of the generated files. */
public final class Templates {
    private static final String INSTALLED = "/etc/fairlead/member";

    private Templates() {}

    static String resource(String name) throws IOException {
        try (InputStream in = Objects.requireNonNull(Templates.class.getResourceAsStream(name), name)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).replace("\r\n", "\n");
        }
    }

    /** The unit of the Debian package, with the configuration file in place of the default settings. */
    static String unit() throws IOException {
        return resource("fairlead.service")
                .replaceFirst("ETCD_DATA_DIR=.*", "ETCD_CONFIG_FILE=" + INSTALLED + "/fairlead.yaml");
    }

    /**
     * A member's configuration file.
     *
     * @param local the folder in which the member runs, or null if it is installed
     */
    static String config(ClusterSettings settings, Host host, List<Host> all, boolean joins, @Nullable Path local) {
        String datacenter = settings.datacenter();
        String files = local == null ? INSTALLED : local.toString();
        return "# The keys are the options of 'kv-server --help'. Restart the member after a change.\n"
                + entry("name", host.name())
                + (datacenter == null ? "" : entry("consul-datacenter", datacenter))
                + entry("data-dir", local == null ? "/var/lib/fairlead/data" : files + "/data")
                + entry("backup-dir", local == null ? "/var/backups/fairlead" : files + "/backups")
                + "backup-interval: 1h\nbackup-keep: 24\n\n"
                + entry("listen-client-urls", host.listener().url(settings.clientPort()))
                + entry("advertise-client-urls", host.url(settings.clientPort()))
                + entry("listen-metrics-urls", host.listener().url(settings.metricsPort()))
                + entry("cert-file", files + "/server.crt")
                + entry("key-file", files + "/server.key")
                + "\n"
                + entry("listen-peer-urls", host.listener().url(settings.peerPort()))
                + entry("initial-advertise-peer-urls", host.url(settings.peerPort()))
                + entry("peer-cert-file", files + "/peer.crt")
                + entry("peer-key-file", files + "/peer.key")
                + entry("peer-trusted-ca-file", files + "/peer-ca.crt")
                + "peer-client-cert-auth: true\n\n# These apply only while the data directory is empty.\n"
                + entry("initial-cluster", settings.initialCluster(all))
                + entry("initial-cluster-token", settings.token())
                + "# After all data is lost, these prevent an empty cluster, and one without authentication.\n"
                + "initial-require-no-backups: true\ninitial-require-auth: true\n"
                + (joins
                        ? entry("initial-cluster-state", "existing")
                        : entry("initial-root-password-file", files + "/root-password"));
    }

    /** A JSON string is also a YAML string. */
    static String entry(String key, String value) {
        return key + ": " + TextNode.valueOf(value) + "\n";
    }

    static String scrapeTarget(ClusterSettings settings, Host host) {
        return "- targets: ['" + host.withPort(settings.metricsPort()) + "']\n";
    }

    static String kvctlEnvironment(ClusterSettings settings, List<Host> hosts, Path ca, String password) {
        String endpoints =
                hosts.stream().map(host -> host.url(settings.clientPort())).collect(Collectors.joining(","));
        return "export KVCTL_ENDPOINTS=" + shellWord(endpoints) + "\nexport KVCTL_CACERT=" + shellWord(ca)
                + "\nexport KVCTL_USER=" + shellWord("root:" + password) + "\n";
    }

    /** Quotes a value for a POSIX shell, if necessary. */
    public static String shellWord(Object value) {
        String text = value.toString();
        return text.matches("[\\w./:,-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
    }
}
