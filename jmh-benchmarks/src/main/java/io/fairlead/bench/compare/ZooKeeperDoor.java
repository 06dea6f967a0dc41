package io.fairlead.bench.compare;

import io.fairlead.bench.load.SessionFactory;
import io.fairlead.bench.load.Workload;
import io.fairlead.bench.zookeeper.ZooKeeperSessions;
import io.netty.channel.socket.SocketChannel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;

/** Fairlead, asked in ZooKeeper's protocol. */
record ZooKeeperDoor(EtcdLike fairlead) implements Product {
    /** How far the door is from a member's client port. */
    private static final int OFFSET = 50;

    @Override
    public String name() {
        return fairlead.name();
    }

    @Override
    public String describe() {
        return fairlead.describe() + " --zookeeper-port";
    }

    @Override
    public void check() throws IOException {
        fairlead.check();
    }

    @Override
    public Member start(Path directory, int number, int size) throws IOException {
        return fairlead.with("--zookeeper-port=" + (fairlead.clientPort(number) + OFFSET))
                .start(directory, number, size);
    }

    @Override
    public boolean isLeader(Member member) {
        return fairlead.isLeader(member);
    }

    @Override
    public SessionFactory sessions(
            Class<? extends SocketChannel> channelType, List<InetSocketAddress> endpoints, Workload workload) {
        return new ZooKeeperSessions(
                channelType,
                endpoints.stream()
                        .map(one -> new InetSocketAddress(one.getAddress(), one.getPort() + OFFSET))
                        .toList(),
                workload);
    }
}
