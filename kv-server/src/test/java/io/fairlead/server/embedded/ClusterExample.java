package io.fairlead.server.embedded;

import io.fairlead.server.Server;
import io.fairlead.server.ServerConfig;
import io.fairlead.server.Settings;

/** The manual's example of a member in its own process. */
final class ClusterExample {
    private ClusterExample() {}

    public static void main(String[] arguments) {
        ServerConfig config = Settings.parse(
                "--name=a",
                "--data-dir=/var/lib/greetings",
                "--listen-peer-urls=http://10.0.0.1:2380",
                "--initial-cluster=a=http://10.0.0.1:2380,b=http://10.0.0.2:2380,c=http://10.0.0.3:2380");
        try (Server server = Server.start(config)) {
            server.firstLeader().join();
            KvMap<String> greetings = LocalKv.of(server).map("greetings/", ValueCodec.TEXT);
            greetings.put("en", "hello").toCompletableFuture().join();
        }
    }
}
