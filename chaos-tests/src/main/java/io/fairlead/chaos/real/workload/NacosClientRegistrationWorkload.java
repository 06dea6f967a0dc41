package io.fairlead.chaos.real.workload;

import com.alibaba.nacos.api.NacosFactory;
import com.alibaba.nacos.api.PropertyKeyConst;
import com.alibaba.nacos.api.exception.NacosException;
import com.alibaba.nacos.api.naming.NamingService;
import io.fairlead.chaos.real.ClientSession;
import io.fairlead.chaos.real.Member;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Collectors;
import javax.net.ssl.HttpsURLConnection;

/** Registers ephemeral instances through the Nacos Java client. They exist as long as its gRPC connection does. */
final class NacosClientRegistrationWorkload extends ConnectionBoundWorkload {
    private static final String SERVICE = "nacos-client";

    /**
     * The gRPC logger, which would log every closed stream. This field keeps a strong reference so that its level is
     * not lost.
     */
    private static final Logger GRPC_LOG = Logger.getLogger("com.alibaba.nacos.shaded.io.grpc");

    NacosClientRegistrationWorkload() {
        super(SERVICE);
    }

    /** Configures the Nacos client settings that can only be set for the whole JVM. */
    @Override
    public void setUp(ClientSession session) {
        GRPC_LOG.setLevel(Level.WARNING);
        System.setProperty("nacos.server.grpc.port.offset", "0");
        System.setProperty(
                "JM.SNAPSHOT.PATH",
                session.assignedMember()
                        .logFile()
                        .resolveSibling("nacos-client")
                        .toString());
        session.assignedMember()
                .tls()
                .ifPresent(tls -> HttpsURLConnection.setDefaultSSLSocketFactory(
                        tls.clientSslContext().getSocketFactory()));
    }

    @Override
    Connection connect(ClientSession session) throws NacosException {
        Properties properties = new Properties();
        properties.setProperty(
                PropertyKeyConst.SERVER_ADDR,
                session.cluster().members().stream().map(Member::clientUrl).collect(Collectors.joining(",")));
        String user = session.cluster().user();
        if (!user.isEmpty()) {
            properties.setProperty(PropertyKeyConst.USERNAME, user);
            properties.setProperty(PropertyKeyConst.PASSWORD, user);
        }
        session.assignedMember().tls().ifPresent(tls -> {
            properties.setProperty("nacos.remote.client.rpc.tls.enable", "true");
            properties.setProperty("nacos.remote.client.rpc.tls.provider", "JDK");
            properties.setProperty("nacos.remote.client.rpc.tls.trustCollectionChainPath", "file:" + tls.certificate());
        });
        return new Client(createNamingService(properties), Executors.newSingleThreadExecutor());
    }

    /** Nacos' service loader is not thread-safe: a second thread can see its cache half filled. */
    private static synchronized NamingService createNamingService(Properties properties) throws NacosException {
        return NacosFactory.createNamingService(properties);
    }

    private record Client(NamingService naming, ExecutorService thread) implements Connection {
        @Override
        public CompletableFuture<Boolean> register(String host) {
            return runOnClientThread(() -> {
                naming.registerInstance(SERVICE, host, 1);
                return true;
            });
        }

        @Override
        public CompletableFuture<Boolean> deregister(String host) {
            return runOnClientThread(() -> {
                naming.deregisterInstance(SERVICE, host, 1);
                return true;
            });
        }

        /** Runs a request on the client's thread. A request that is cancelled while it is queued is not sent. */
        private CompletableFuture<Boolean> runOnClientThread(Callable<Boolean> request) {
            return CompletableFuture.supplyAsync(
                    () -> {
                        try {
                            return request.call();
                        } catch (Exception e) {
                            throw new IllegalStateException(e);
                        }
                    },
                    thread);
        }

        @Override
        public boolean isExpired() {
            return false;
        }

        @Override
        public void close() throws NacosException, InterruptedException {
            thread.shutdownNow();
            var unused = thread.awaitTermination(1, TimeUnit.MINUTES);
            naming.shutDown();
        }
    }
}
