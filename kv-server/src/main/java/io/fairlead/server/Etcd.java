package io.fairlead.server;

import io.fairlead.server.bootstrap.SystemdNotifier;
import io.fairlead.server.logging.MemberLog;
import io.fairlead.server.settings.GatewayOptions;
import io.fairlead.server.settings.Program;
import io.fairlead.server.transport.TcpGateway;
import java.util.List;
import java.util.concurrent.CountDownLatch;

/** Starts the server with etcd's defaults and option rules, for scripts that were written for etcd. */
public final class Etcd {
    private Etcd() {}

    /**
     * The entry point of {@code bin/etcd}. The exit code is 0 after a clean stop, 2 for an invalid command line, 1 for
     * other startup failures, and 3 for a fatal error while running.
     */
    public static void main(String[] arguments) throws InterruptedException {
        switch (arguments.length == 0 ? "" : arguments[0]) {
            case "gateway" -> runGateway(List.of(arguments).subList(1, arguments.length));
            case "grpc-proxy" ->
                fail(
                        "'etcd grpc-proxy' is not part of Fairlead: give clients the endpoints of all"
                                + " members, or use 'etcd gateway start'; etcd's own command also works with a Fairlead cluster");
            default -> Main.run(Program.ETCD, arguments);
        }
    }

    private static void runGateway(List<String> arguments) throws InterruptedException {
        if (arguments.isEmpty() || arguments.contains("--help") || arguments.contains("-h")) {
            System.out.print(GatewayOptions.HELP);
            return;
        }
        Main.shortenDnsCache();
        MemberLog.enable();
        try {
            GatewayOptions options = GatewayOptions.parse(arguments);
            TcpGateway gateway = TcpGateway.open(options.listen(), options.endpoints(), options.retryDelay());
            Runtime.getRuntime()
                    .addShutdownHook(new Thread(
                            () -> {
                                gateway.close();
                                Runtime.getRuntime().halt(0); // SIGTERM is not a failure.
                            },
                            "shutdown"));
        } catch (StartException e) {
            fail("gateway: " + e.getMessage());
        }
        SystemdNotifier.notifyReady(System.getenv().getOrDefault("NOTIFY_SOCKET", ""));
        new CountDownLatch(1).await();
    }

    private static void fail(String message) {
        System.err.println("etcd: " + message);
        System.exit(1);
    }
}
