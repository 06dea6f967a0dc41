package io.fairlead.server;

import io.fairlead.server.bootstrap.HeapSizer;
import io.fairlead.server.bootstrap.SystemdNotifier;
import io.fairlead.server.common.JitCompiler;
import io.fairlead.server.logging.MemberLog;
import io.fairlead.server.logging.Secrets;
import io.fairlead.server.settings.GatewayOptions;
import io.fairlead.server.settings.Program;
import io.fairlead.server.settings.UsageException;
import io.fairlead.server.transport.TcpGateway;
import java.security.Security;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.slf4j.LoggerFactory;

/** Starts a server and runs it until the process receives a shutdown signal. */
public final class Main {
    private Main() {}

    /**
     * The entry point of {@code bin/kv-server}. The exit code is 0 after a clean stop, 2 for invalid options or a data
     * directory that must not be used with them, 1 for other startup failures, and 3 for a fatal error while running.
     */
    public static void main(String[] arguments) throws InterruptedException {
        run(Program.KV_SERVER, arguments);
    }

    /**
     * Shortens the JVM's DNS cache. By default it keeps addresses for 30 seconds and failures for 10, but members in
     * pods and containers restart under the same name with a new address.
     */
    static void shortenDnsCache() {
        Security.setProperty("networkaddress.cache.ttl", "1");
        Security.setProperty("networkaddress.cache.negative.ttl", "1");
    }

    /** Runs a member or a gateway as the given program. */
    static void run(Program program, String[] arguments) throws InterruptedException {
        shortenDnsCache();
        MemberLog.enable();
        if (arguments.length > 0 && arguments[0].equals("gateway")) {
            runGateway(program, List.of(arguments).subList(1, arguments.length));
            return;
        }
        ServerConfig config;
        try {
            config = Settings.read(program, arguments, System.getenv());
        } catch (StartException e) {
            System.err.println(program.label() + ": " + Secrets.redactUrls(String.valueOf(e.getMessage())));
            System.exit(program == Program.KV_SERVER || e instanceof UsageException ? 2 : 1);
            return;
        }
        if (config == null) {
            return;
        }
        HeapSizer.start();
        LoggerFactory.getLogger(Main.class)
                .info(
                        "JVM settings: java={} {} max-heap={}MiB",
                        Runtime.version(),
                        JitCompiler.describe(),
                        Runtime.getRuntime().maxMemory() >> 20);
        ServerProcess process = new ServerProcess(program, config);
        if (!process.start()) {
            return;
        }
        process.ready().join();
        if (program == Program.ETCD) {
            LoggerFactory.getLogger(Main.class)
                    .info("enabled capabilities for version {}", Version.ETCD.replaceFirst("\\.\\d+$", ""));
        }
        SystemdNotifier.notifyReady(System.getenv().getOrDefault("NOTIFY_SOCKET", ""));
        new CountDownLatch(1).await();
    }

    private static void runGateway(Program program, List<String> arguments) throws InterruptedException {
        if (arguments.isEmpty() || arguments.contains("--help") || arguments.contains("-h")) {
            System.out.print(GatewayOptions.help(program));
            return;
        }

        try {
            TcpGateway gateway = TcpGateway.open(GatewayOptions.parse(arguments));
            Runtime.getRuntime()
                    .addShutdownHook(new Thread(
                            () -> {
                                gateway.close();
                                Runtime.getRuntime().halt(0); // SIGTERM is not a failure.
                            },
                            "shutdown"));
        } catch (StartException e) {
            System.err.println(program.label() + ": gateway: " + e.getMessage());
            System.exit(program == Program.KV_SERVER ? 2 : 1);
        }
        SystemdNotifier.notifyReady(System.getenv().getOrDefault("NOTIFY_SOCKET", ""));
        new CountDownLatch(1).await();
    }
}
