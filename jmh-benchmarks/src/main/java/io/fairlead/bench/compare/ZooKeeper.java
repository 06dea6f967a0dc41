package io.fairlead.bench.compare;

import io.fairlead.bench.load.SessionFactory;
import io.fairlead.bench.load.Workload;
import io.fairlead.bench.zookeeper.ZooKeeperSessions;
import io.netty.channel.socket.SocketChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** ZooKeeper from the system package, with its default of syncing every write. */
final class ZooKeeper implements Product {
    private static final Path JAR = Path.of("/usr/share/java/zookeeper.jar");
    private static final int FIRST_PORT = 24990;
    private static final String HEAP = "-Xmx1000m"; // The default of ZooKeeper's start script.

    @Override
    public String name() {
        return "zookeeper";
    }

    @Override
    public String describe() {
        return "zookeeper " + version() + " " + HEAP;
    }

    private static String version() {
        try {
            return JAR.toRealPath().getFileName() + "";
        } catch (IOException e) {
            return "of unknown version";
        }
    }

    @Override
    public void checkInstalled() throws IOException {
        if (!Files.isReadable(JAR)) {
            throw new IOException("cannot find " + JAR + "; install it with: apt-get install zookeeper");
        }
    }

    @Override
    public Member startMember(Path directory, int number, int size) throws IOException {
        Path data = directory.resolve("data");
        Files.createDirectories(data);
        Files.writeString(data.resolve("myid"), Integer.toString(number + 1));
        StringBuilder config = new StringBuilder();
        config.append("tickTime=2000\ninitLimit=10\nsyncLimit=5\nmaxClientCnxns=0\nadmin.enableServer=false\n");
        config.append("4lw.commands.whitelist=srvr\nclientPortAddress=127.0.0.1\n");
        config.append("dataDir=").append(data).append('\n');
        config.append("clientPort=").append(clientPort(number)).append('\n');
        for (int i = 0; i < size; i++) {
            config.append("server.%d=127.0.0.1:%d:%d%n".formatted(i + 1, clientPort(i) + 1, clientPort(i) + 2));
        }
        Path file = directory.resolve("zoo.cfg");
        Files.writeString(file, config);
        List<String> command = List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                HEAP,
                "-cp",
                JAR.toString(),
                "org.apache.zookeeper.server.quorum.QuorumPeerMain",
                file.toString());
        return new Member(
                command,
                Map.of(),
                directory,
                new InetSocketAddress(InetAddress.getLoopbackAddress(), clientPort(number)));
    }

    private static int clientPort(int number) {
        return FIRST_PORT + 3 * number;
    }

    @Override
    public boolean isLeader(Member member) {
        try (Socket socket = new Socket(
                InetAddress.getLoopbackAddress(), member.clientAddress().getPort())) {
            socket.setSoTimeout(1000);
            socket.getOutputStream().write("srvr".getBytes(StandardCharsets.US_ASCII));
            String response = new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
            return response.contains("Mode: leader") || response.contains("Mode: standalone");
        } catch (IOException e) {
            return false; // The server does not respond.
        }
    }

    @Override
    public SessionFactory sessionFactory(
            Class<? extends SocketChannel> channelType, List<InetSocketAddress> endpoints, Workload workload) {
        return new ZooKeeperSessions(channelType, endpoints, workload);
    }
}
