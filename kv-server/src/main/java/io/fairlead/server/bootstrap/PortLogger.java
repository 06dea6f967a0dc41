package io.fairlead.server.bootstrap;

import io.fairlead.server.ClientRules;
import io.fairlead.server.ServerConfig;
import io.fairlead.server.ServerConfig.HostPortUrl;
import io.fairlead.server.nacos.NacosRules;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the scheme of every port, so that an operator sees which ones are not encrypted. */
final class PortLogger {
    private static final Logger LOG = LoggerFactory.getLogger(PortLogger.class);

    private PortLogger() {}

    static void log(ServerConfig config) {
        ClientRules rules = config.clients();
        int nacos = rules.nacos().port();
        for (HostPortUrl url : config.listenClients()) {
            boolean isNacos = nacos > 0 && (url.port() == nacos || url.port() == nacos + NacosRules.GRPC_OFFSET);
            logHttp(isNacos ? "nacos" : "clients", List.of(url));
        }
        logHttp("peers", config.listenPeers());
        logHttp("metrics", config.listenMetrics());
        logHttp("console", config.onClientHosts(rules.consolePort()));
        logHttp("eureka", config.onClientHosts(rules.eureka().port()));
        logHttp("consul", config.onClientHosts(rules.consul().port()));
        config.onClientHosts(rules.zooKeeper().port())
                .forEach(url -> logPort("zookeeper", (url.isSecure() ? "tls://" : "tcp://") + url, url.isSecure()));
        config.onClientHosts(rules.dns().port()).forEach(url -> logPort("dns", "dns://" + url, false));
    }

    private static void logHttp(String serves, List<HostPortUrl> urls) {
        urls.forEach(url -> logPort(serves, url.toHostPort().url(), url.isSecure()));
    }

    private static void logPort(String serves, String url, boolean isSecure) {
        LOG.info("port is open: serves={} url={} tls={}", serves, url, isSecure);
    }
}
