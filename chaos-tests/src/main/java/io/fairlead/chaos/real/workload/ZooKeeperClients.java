package io.fairlead.chaos.real.workload;

import io.fairlead.chaos.real.ClientSession;
import io.fairlead.chaos.real.Cluster;
import io.fairlead.chaos.real.Member;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.zookeeper.ClientCnxnSocketNetty;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;

/** Connects ZooKeeper's own client to a cluster, with the cluster's TLS and user. */
final class ZooKeeperClients {
    static final int TIMEOUT_MILLIS = 6_000;

    private ZooKeeperClients() {}

    /** Makes the members serve ZooKeeper from their next start on, and returns the connect string. */
    static String enableZooKeeperPorts(Cluster cluster) {
        return cluster.members().stream().map(Member::enableZooKeeperPort).collect(Collectors.joining(","));
    }

    static ZooKeeper connect(ClientSession session, Watcher watcher) throws IOException {
        ZKClientConfig config = new ZKClientConfig();
        session.assignedMember().tls().ifPresent(tls -> {
            config.setProperty(ZKClientConfig.SECURE_CLIENT, "true");
            config.setProperty(ZKClientConfig.ZOOKEEPER_CLIENT_CNXN_SOCKET, ClientCnxnSocketNetty.class.getName());
            config.setProperty(
                    "zookeeper.ssl.trustStore.location", tls.certificate().toString());
            config.setProperty("zookeeper.ssl.trustStore.type", "PEM");
        });
        ZooKeeper client = new ZooKeeper(enableZooKeeperPorts(session.cluster()), TIMEOUT_MILLIS, watcher, config);
        String user = session.cluster().user();
        if (!user.isEmpty()) {
            client.addAuthInfo("digest", (user + ":" + user).getBytes(StandardCharsets.UTF_8));
        }
        return client;
    }

    /** Creates a znode with an open ACL, unless it already exists. */
    static CompletableFuture<Boolean> createZnodeIfAbsent(ZooKeeper client, String node, byte[] data, CreateMode mode) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        client.create(
                node,
                data,
                Ids.OPEN_ACL_UNSAFE,
                mode,
                (code, path, context, name) -> completeFromResultCode(done, code, true),
                null);
        return done;
    }

    /** Completes a future with the result code of a request. A node that exists already is not an error. */
    static <T> void completeFromResultCode(CompletableFuture<T> response, int code, T value) {
        if (code == 0 || code == KeeperException.Code.NODEEXISTS.intValue()) {
            response.complete(value);
        } else {
            response.completeExceptionally(KeeperException.create(KeeperException.Code.get(code)));
        }
    }
}
