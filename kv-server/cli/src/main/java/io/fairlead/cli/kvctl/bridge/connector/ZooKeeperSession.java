package io.fairlead.cli.kvctl.bridge.connector;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.fairlead.cli.kvctl.bridge.RejectedException;
import io.fairlead.cli.kvctl.client.ClientTlsConfig;
import io.fairlead.cli.kvctl.client.ClusterClient;
import io.fairlead.cli.kvctl.client.Endpoint;
import io.fairlead.cli.kvctl.common.CommandException;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ConnectStringParser;
import org.apache.zookeeper.client.StaticHostProvider;
import org.apache.zookeeper.client.ZKClientConfig;
import org.jspecify.annotations.Nullable;

/** A session with ZooKeeper, which is replaced when it expires. <b>Threads:</b> any. */
final class ZooKeeperSession implements AutoCloseable {
    interface Call<T> {
        T on(ZooKeeper client) throws KeeperException, InterruptedException;
    }

    @SuppressWarnings("try") // The inherited close() can throw an InterruptedException.
    private static final class Client extends ZooKeeper {
        volatile boolean isAbandoned;

        Client(String servers, int timeoutMillis, ZKClientConfig settings) throws IOException {
            super(servers, timeoutMillis, event -> {}, settings);
        }

        Client(String servers, int timeoutMillis, ZKClientConfig settings, Client resumed) throws IOException {
            super(
                    servers,
                    timeoutMillis,
                    event -> {},
                    resumed.getSessionId(),
                    resumed.getSessionPasswd(),
                    false,
                    new StaticHostProvider(new ConnectStringParser(servers).getServerAddresses()),
                    settings);
        }

        void abandon() {
            if (getState().isAlive()) {
                isAbandoned = true;
                cnxn.disconnect();
            }
        }
    }

    private final String servers;
    private final Duration timeout;
    private final int maxAttempts;
    private final ClusterClient.@Nullable Credentials user;
    private final ZKClientConfig settings = new ZKClientConfig();
    private @Nullable Client client;
    private boolean isClosed;

    ZooKeeperSession(ClusterClient.Config config, String chroot, Duration timeout) {
        this.timeout = timeout;
        servers = config.endpoints().stream().map(Endpoint::text).collect(Collectors.joining(",")) + chroot;
        user = config.user();
        maxAttempts = 2 * config.endpoints().size() - 1; // Each client begins with a random server.
        settings.setProperty(
                ZKClientConfig.ZOOKEEPER_REQUEST_TIMEOUT,
                Long.toString(config.timeout().toMillis()));
        settings.setProperty("jute.maxbuffer", Integer.toString(16 << 20)); // The URLs of many Dubbo providers
        ClientTlsConfig tls = config.tls();
        if (tls.usesTls(config.endpoints().get(0))) {
            if (!Objects.equals(tls.certificate(), tls.key())) {
                throw CommandException.badArguments(
                        "ZooKeeper's client needs the certificate and its key in one PEM file: give it as both --peer-cert and --peer-key");
            }
            settings.setProperty(ZKClientConfig.SECURE_CLIENT, "true");
            settings.setProperty(
                    ZKClientConfig.ZOOKEEPER_CLIENT_CNXN_SOCKET, "org.apache.zookeeper.ClientCnxnSocketNetty");
            setPemFile("trustStore", tls.caFile());
            setPemFile("keyStore", tls.key());
        }
    }

    private void setPemFile(String store, @Nullable File file) {
        if (file != null) {
            settings.setProperty("zookeeper.ssl." + store + ".location", file.getPath());
            settings.setProperty("zookeeper.ssl." + store + ".type", "PEM");
        }
    }

    private synchronized Client client() throws IOException {
        if (isClosed) {
            throw new IOException("the bridge has stopped");
        }
        if (client == null || !client.getState().isAlive()) {
            int millis = (int) timeout.toMillis();
            client = client != null && client.isAbandoned && client.getSessionId() != 0
                    ? new Client(servers, millis, settings, client)
                    : new Client(servers, millis, settings);
            if (user != null) {
                client.addAuthInfo("digest", (user.name() + ":" + user.password()).getBytes(UTF_8));
            }
        }
        return client;
    }

    /** Repeats a call after a lost connection. All writes compare, so that is safe. */
    <T> T call(Call<T> call) {
        try {
            for (int attempt = 1; ; attempt++) {
                Client used = client();
                try {
                    return call.on(used);
                } catch (KeeperException.ConnectionLossException | KeeperException.RequestTimeoutException e) {
                    // After a timeout, ZooKeeper's client can stop reconnecting. Another one resumes the session.
                    used.abandon();
                    if (attempt == maxAttempts) {
                        throw new IOException(e);
                    }
                }
            }
        } catch (KeeperException.SessionExpiredException | IOException e) {
            throw new UncheckedIOException("no connection to " + servers, new IOException(e));
        } catch (KeeperException e) {
            throw new RejectedException(String.valueOf(e.getMessage()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandException(CommandException.INTERRUPTED, "interrupted");
        }
    }

    /** Like {@link #call}, but the result is empty if the znode does not exist. */
    <T> Optional<T> find(Call<T> call) {
        return call(zooKeeper -> {
            try {
                return Optional.ofNullable(call.on(zooKeeper));
            } catch (KeeperException.NoNodeException e) {
                return Optional.empty();
            }
        });
    }

    /** Creates a znode and its missing parents. They are open, because applications register below them. */
    void create(String path, ByteString data, CreateMode mode) {
        Call<String> create =
                zooKeeper -> zooKeeper.create(path, data.toByteArray(), ZooDefs.Ids.OPEN_ACL_UNSAFE, mode);
        if (find(create).isEmpty()) {
            call(zooKeeper -> {
                for (int end = path.indexOf('/', 1); end > 0; end = path.indexOf('/', end + 1)) {
                    try {
                        if (zooKeeper.exists(path.substring(0, end), false) == null) {
                            zooKeeper.create(
                                    path.substring(0, end),
                                    new byte[0],
                                    ZooDefs.Ids.OPEN_ACL_UNSAFE,
                                    CreateMode.PERSISTENT);
                        }
                    } catch (KeeperException.NodeExistsException e) {
                        // Another thread or client was faster.
                    }
                }
                return create.on(zooKeeper);
            });
        }
    }

    void delete(String path, long version) {
        find(zooKeeper -> {
            zooKeeper.delete(path, (int) version);
            return path;
        });
    }

    static ByteString bytes(byte @Nullable [] data) {
        return data == null ? ByteString.EMPTY : ByteString.copyFrom(data);
    }

    /** Leaves the session to expire, so that its copies last until the next process has replaced them. */
    @Override
    public synchronized void close() {
        isClosed = true;
        if (client != null) {
            client.abandon();
        }
    }
}
