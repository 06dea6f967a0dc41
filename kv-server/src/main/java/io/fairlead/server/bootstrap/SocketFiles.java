package io.fairlead.server.bootstrap;

import io.fairlead.server.ServerConfig;
import io.fairlead.server.ServerConfig.HostPortUrl;
import io.fairlead.server.StartException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Checks the paths of a member's Unix sockets, because listening on one replaces whatever file is there. */
public final class SocketFiles {
    private SocketFiles() {}

    /**
     * Deletes the sockets that an earlier process has left.
     *
     * @throws StartException if a path is in use, or cannot be used
     */
    public static void prepare(ServerConfig config) {
        Set<Path> paths = new HashSet<>();
        Stream.concat(
                        config.listenPeers().stream(),
                        Stream.of(config.listenClients(), config.listenMetrics())
                                .flatMap(List::stream)
                                .distinct())
                .filter(HostPortUrl::isUnixSocket)
                .forEach(address -> {
                    Path path = Path.of(address.host());
                    try {
                        if (!paths.add(path.toAbsolutePath().normalize())) {
                            throw new IOException("it is listed twice: give clients and peers different sockets");
                        }
                        prepare(path);
                    } catch (IOException e) {
                        throw new StartException("cannot listen on " + address + ": " + e.getMessage(), e);
                    }
                });
    }

    private static void prepare(Path path) throws IOException {
        Path directory = path.toAbsolutePath().getParent();
        if (directory == null || !Files.isDirectory(directory) || !Files.isWritable(directory)) {
            throw new IOException("the directory " + directory + " does not exist or is not writable");
        }
        if (!Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        if (!Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS)
                .isOther()) {
            throw new IOException("the file exists and is not a socket: remove it, or choose another path");
        }
        try {
            SocketChannel.open(UnixDomainSocketAddress.of(path)).close();
        } catch (ConnectException stale) {
            Files.delete(path);
            return;
        }
        throw new IOException("the socket is in use: stop the process that uses it, or choose another path");
    }
}
