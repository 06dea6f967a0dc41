package io.fairlead.bench.compare;

import io.fairlead.bench.report.ResultFiles;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Consul servers on this machine, with default settings apart from their ports. */
final class ConsulCluster implements AutoCloseable {
    private static final int FIRST_PORT = 24_600;
    private static final int PORTS_PER_SERVER = 4;

    private final List<Member> servers = new ArrayList<>();
    private final Path directory;

    ConsulCluster(Path directory) {
        this.directory = directory;
    }

    /** Starts the servers, and returns them when all of them serve consistent reads. */
    List<Member> start(Path program, int size) throws IOException, InterruptedException {
        for (int number = 0; number < size; number++) {
            int port = FIRST_PORT + PORTS_PER_SERVER * number;
            List<String> command = List.of(
                    program.toAbsolutePath().toString(),
                    "agent",
                    "-server",
                    "-node=m" + number,
                    "-data-dir=data",
                    "-bind=127.0.0.1",
                    "-bootstrap-expect=" + size,
                    "-http-port=" + port,
                    "-server-port=" + (port + 1),
                    "-serf-lan-port=" + (port + 2),
                    "-serf-wan-port=-1",
                    "-dns-port=-1",
                    "-retry-join=127.0.0.1:" + (FIRST_PORT + 2),
                    "-retry-interval=1s",
                    "-hcl=disable_update_check=true");
            servers.add(new Member(
                    command,
                    Map.of(),
                    directory.resolve("m" + number),
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), port)));
        }
        for (Member server : servers) {
            server.retryRequestUntilSuccess(new BlockingHttp.Request("GET", "/v1/catalog/nodes?consistent", ""));
        }
        return servers;
    }

    @Override
    public void close() throws IOException {
        servers.forEach(Member::kill);
        ResultFiles.deleteRecursively(directory);
    }
}
