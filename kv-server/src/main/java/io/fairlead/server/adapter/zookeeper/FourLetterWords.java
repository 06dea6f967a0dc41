package io.fairlead.server.adapter.zookeeper;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.sun.management.UnixOperatingSystemMXBean;
import io.fairlead.kv.proto.AlarmType;
import java.lang.management.ManagementFactory;
import java.util.Collection;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/**
 * ZooKeeper's four-letter monitoring commands. They carry no credentials, so the output contains no paths and, when
 * authentication is enabled, no clients or sessions.
 */
record FourLetterWords(
        ConnectionContext shared, Collection<ZooKeeperConnection> connections, int port, Ensemble ensemble) {
    /** The ZooKeeper release whose protocol is implemented, in a format that all parsers accept. */
    private static final String VERSION = "3.9.6-fairlead, built on 11/01/2026 00:00 GMT";

    /** Returns a command's output, or an empty string for an unknown command. The stage completes on the event loop. */
    CompletionStage<String> execute(String word, boolean includeClients) {
        String notServing =
                word.equals("isro") ? "null" : "This ZooKeeper instance is not currently serving requests\n";
        if (!shared.replica().raftStatus().hasLeader() && word.matches("srvr|stat|mntr|isro|conf|cons|wchs")) {
            return completedFuture(notServing);
        }
        if (!word.matches("srvr|stat|mntr|isro")) {
            return completedFuture(output(word, includeClients));
        }
        // A member that cannot load the tree serves no client, and has no counts to report.
        return shared.treeCache()
                .awaitRevision(0)
                .thenCompose(any -> word.equals("mntr") ? ensemble.monitorLines() : completedFuture(""))
                .handleAsync(
                        (more, failure) -> failure == null ? output(word, includeClients) + more : notServing,
                        shared.loop());
    }

    private String output(String word, boolean includeClients) {
        Collection<ZooKeeperConnection> visible = includeClients ? connections : List.of();
        return switch (word) {
            case "ruok" -> "imok"; // As in ZooKeeper, only that the process runs: liveness probes use it.
            case "isro" -> shared.replica().alarms().isEmpty() ? "rw" : "ro";
            case "srvr" -> summary("");
            case "stat" -> summary("Clients:\n" + listClients(visible, false));
            case "cons" -> listClients(visible, true);
            case "mntr" -> monitorOutput();
            case "wchs" -> shared.watches().summary();
            case "envi" -> "Environment:\nzookeeper.version=" + VERSION + "\njava.version=" + Runtime.version() + "\n";
            case "conf" -> configuration();
            case "dump", "wchc", "wchp", "dirs", "crst", "srst", "gtmk", "stmk", "hash" ->
                word + " is not executed because it is not in the whitelist.\n";
            default -> "";
        };
    }

    private static String listClients(Collection<ZooKeeperConnection> clients, boolean detailed) {
        var unused = ZooKeeperLimits.LISTED_CLIENTS.isExceededBy(clients.size());
        return clients.stream()
                .limit(ZooKeeperLimits.LISTED_CLIENTS.max())
                .map(one -> one.describe(detailed))
                .collect(Collectors.joining("", "", "\n"));
    }

    /** There is no tick. The value is the one from which ZooKeeper would derive the same minimum timeout. */
    private String configuration() {
        ZooKeeperOptions options = shared.options();
        return "clientPort=" + port
                + "\ntickTime=" + options.minSessionMillis() / 2
                + "\nmaxClientCnxns=0"
                + "\nminSessionTimeout=" + options.minSessionMillis()
                + "\nmaxSessionTimeout=" + options.maxSessionMillis()
                + "\njute.maxbuffer=" + options.maxBufferBytes()
                + "\nserverId=" + (shared.replica().memberId() & Long.MAX_VALUE) + "\n";
    }

    private static String fileDescriptors() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                ? "\nzk_open_file_descriptor_count\t" + unix.getOpenFileDescriptorCount()
                        + "\nzk_max_file_descriptor_count\t" + unix.getMaxFileDescriptorCount()
                : "";
    }

    private int outstanding() {
        return connections.stream().mapToInt(ZooKeeperConnection::outstanding).sum();
    }

    private List<Long> latency() {
        LongSummaryStatistics latencies = shared.serverStats().latencies;
        return latencies.getCount() == 0
                ? List.of(0L, 0L, 0L)
                : List.of(latencies.getMin(), Math.round(latencies.getAverage()), latencies.getMax());
    }

    private String summary(String clients) {
        return "Zookeeper version: " + VERSION + "\n" + clients
                + "Latency min/avg/max: "
                + latency().stream().map(String::valueOf).collect(Collectors.joining("/"))
                + "\nReceived: " + shared.serverStats().received
                + "\nSent: " + shared.serverStats().sent
                + "\nConnections: " + connections.size()
                + "\nOutstanding: " + outstanding()
                + "\nZxid: 0x" + Long.toHexString(shared.treeCache().zxid())
                + "\nMode: " + ensemble.mode()
                + "\nNode count: " + shared.treeCache().tree().size() + "\n"
                + shared.replica().alarms().stream()
                        .map(alarm -> "Alarm: " + alarm + "\n")
                        .collect(Collectors.joining());
    }

    private String monitorOutput() {
        DataTree tree = shared.treeCache().tree();
        List<AlarmType> alarms = shared.replica().alarms();
        return "zk_version\t" + VERSION
                + "\nzk_server_state\t" + ensemble.mode()
                + "\nzk_min_latency\t" + latency().get(0)
                + "\nzk_avg_latency\t" + latency().get(1)
                + "\nzk_max_latency\t" + latency().get(2)
                + "\nzk_packets_received\t" + shared.serverStats().received
                + "\nzk_packets_sent\t" + shared.serverStats().sent
                + "\nzk_num_alive_connections\t" + connections.size()
                + "\nzk_outstanding_requests\t" + outstanding()
                + "\nzk_znode_count\t" + tree.size()
                + "\nzk_watch_count\t" + shared.watches().size()
                + "\nzk_ephemerals_count\t" + tree.ephemeralCount()
                + "\nzk_approximate_data_size\t" + tree.dataBytes()
                + "\nzk_global_sessions\t" + tree.sessionCount()
                + "\nzk_uptime\t" + shared.serverStats().uptimeMillis()
                + fileDescriptors()
                + "\nzk_alarm_nospace\t" + (alarms.contains(AlarmType.NOSPACE) ? 1 : 0)
                + "\nzk_alarm_corrupt\t" + (alarms.contains(AlarmType.CORRUPT) ? 1 : 0) + "\n";
    }
}
