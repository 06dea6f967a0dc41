package io.fairlead.server.logging;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Keeps a Logback configuration working that uses the logger names of release 4c4a150.
 *
 * <p><b>Threads:</b> any.
 */
final class FormerLoggers {
    private static final String ROOT = "io.fairlead.server.";

    /** Each line has a package or class, and its former name. */
    private static final Map<String, String> FORMER_NAMES = """
            adapter.consul consul
            adapter.dns dns
            adapter.dns.DnsAdapter dns.DnsDoor
            adapter.etcd etcd
            adapter.eureka eureka
            adapter.eureka.EurekaPeerClient eureka.Peer
            adapter.nacos nacos
            adapter.nacos.UdpPushService nacos.UdpPushes
            adapter.xds xds
            adapter.xds.XdsAdapter xds.XdsDoor
            adapter.zookeeper zookeeper
            adapter.zookeeper.TreeCache zookeeper.Mirror
            adapter.zookeeper.ZooKeeperAdapter zookeeper.ZooKeeperDoor
            adapter.zookeeper.ZooKeeperConnection zookeeper.Connection
            api.http web
            bootstrap.ConsensusLayer Consensus
            bootstrap.DataDirectory DataDirectory
            bootstrap.LeaderLossLogger LeaderLog
            bootstrap.NativePreloader HeadStart
            bootstrap.PeerAddressUpdater OwnAddress
            bootstrap.SystemdNotifier ReadyNotice
            members.LearnerPromoter members.Newcomers
            io.fairlead.kv.maintenance.MemberPublisher members.Publication
            members.MembershipCoordinator members.MemberDesk
            service.backup backup
            service.backup.BackupScheduler backup.Backups
            service.configcenter config
            service.healthcheck checks
            service.healthcheck.TaskScheduler checks.ActiveChecks
            service.registry registry
            service.registry.ConnectionCountStore registry.Loads
            service.registry.RegistryCache registry.Index
            service.registry.SelfPreservationFlag registry.BrakeNotice
            settings.ServerConfigParser ConfigReader
            settings.TlsConfigParser TlsReader
            settings.UrlSchemeValidator Schemes
            tls.CertifiedKey tls.Identity
            tls.FileReloader tls.OfFiles
            tls.HandshakeFailureLogger tls.FailedClients
            tls.SelfSignedCertificates tls.SelfSigned
            transport front
            transport.KeepAliveHandler front.IdlePing
            transport.PortListener front.Listener
            transport.ResponseQueue front.AnswerQueue
            transport.TransportServer front.FrontEnd
            transport.UnreadResponses rpc.UnreadAnswers
            """.lines().map(line -> line.split(" ", -1)).collect(
            Collectors.toUnmodifiableMap(
                    names -> names[0].startsWith("io.") ? names[0] : ROOT + names[0], names -> ROOT + names[1]));

    private final Map<String, Lineages> byName = new ConcurrentHashMap<>();

    /** The loggers of both names, each followed by the ancestors that the other does not have. */
    private record Lineages(List<Logger> current, List<Logger> former) {}

    /** Returns the logger of the former name if only that name is configured, and otherwise the given one. */
    Logger select(Logger logger) {
        Lineages lineages = byName.computeIfAbsent(logger.getName(), name -> {
            LoggerContext context = logger.getLoggerContext();
            return new Lineages(lineage(context, name, formerName(name)), lineage(context, formerName(name), name));
        });
        return isConfigured(lineages.former) && !isConfigured(lineages.current) ? lineages.former.get(0) : logger;
    }

    private static String formerName(String name) {
        for (int end = name.length(); end > 0; end = name.lastIndexOf('.', end - 1)) {
            String former = FORMER_NAMES.get(name.substring(0, end));
            if (former != null) {
                return former + name.substring(end);
            }
        }
        return name;
    }

    private static List<Logger> lineage(LoggerContext context, String name, String other) {
        List<Logger> loggers = new ArrayList<>();
        for (String own = name; !(other + ".").startsWith(own + "."); own = own.substring(0, own.lastIndexOf('.'))) {
            loggers.add(context.getLogger(own));
        }
        return loggers;
    }

    private static boolean isConfigured(List<Logger> loggers) {
        for (Logger logger : loggers) {
            if (logger.getLevel() != null || logger.iteratorForAppenders().hasNext()) {
                return true;
            }
        }
        return false;
    }
}
