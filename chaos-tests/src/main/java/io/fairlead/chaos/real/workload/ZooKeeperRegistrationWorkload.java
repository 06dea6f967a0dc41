package io.fairlead.chaos.real.workload;

import io.fairlead.chaos.real.ClientSession;
import io.fairlead.chaos.real.Cluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooKeeper;

/** Registers instances as ephemeral znodes in the format of Curator's service discovery. */
final class ZooKeeperRegistrationWorkload extends ConnectionBoundWorkload {
    private static final String SERVICE = "curator";
    private static final String PARENT = "/services/" + SERVICE;

    ZooKeeperRegistrationWorkload() {
        super(SERVICE);
    }

    @Override
    public void configureMembers(Cluster cluster) {
        var unused = ZooKeeperClients.enableZooKeeperPorts(cluster);
    }

    @Override
    Connection connect(ClientSession session) throws IOException {
        return new Client(ZooKeeperClients.connect(session, event -> {}));
    }

    private record Client(ZooKeeper zooKeeper) implements Connection {
        @Override
        public CompletableFuture<Boolean> register(String host) {
            String instance = "{\"name\":\"" + SERVICE + "\",\"id\":\"" + host + "\",\"address\":\"" + host
                    + "\",\"port\":1,\"serviceType\":\"DYNAMIC\"}";
            var unusedRoot =
                    ZooKeeperClients.createZnodeIfAbsent(zooKeeper, "/services", new byte[0], CreateMode.PERSISTENT);
            var unusedParent =
                    ZooKeeperClients.createZnodeIfAbsent(zooKeeper, PARENT, new byte[0], CreateMode.PERSISTENT);
            return ZooKeeperClients.createZnodeIfAbsent(
                    zooKeeper, PARENT + "/" + host, instance.getBytes(StandardCharsets.UTF_8), CreateMode.EPHEMERAL);
        }

        @Override
        public CompletableFuture<Boolean> deregister(String host) {
            CompletableFuture<Boolean> done = new CompletableFuture<>();
            zooKeeper.delete(
                    PARENT + "/" + host,
                    -1,
                    (code, path, context) -> ZooKeeperClients.completeFromResultCode(
                            done, code == Code.NONODE.intValue() ? 0 : code, true),
                    null);
            return done;
        }

        @Override
        public boolean isExpired() {
            return !zooKeeper.getState().isAlive();
        }

        @Override
        public void close() throws InterruptedException {
            zooKeeper.close();
        }
    }
}
