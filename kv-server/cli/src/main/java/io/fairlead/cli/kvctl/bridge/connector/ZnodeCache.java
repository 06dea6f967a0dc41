package io.fairlead.cli.kvctl.bridge.connector;

import com.google.protobuf.ByteString;
import io.fairlead.cli.kvctl.bridge.RejectedException;
import io.fairlead.kv.tree.TreePaths;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/** Reads znodes again only after their watches have fired. <b>Threads:</b> one. */
final class ZnodeCache<T> {
    interface Decoder<T> {
        T decode(String path, ByteString data, Stat stat);
    }

    private final ZooKeeperSession session;
    private final Decoder<T> decoder;
    private final Map<String, List<String>> children = new HashMap<>();
    private final Map<String, T> values = new HashMap<>();
    private final Queue<String> changed = new ConcurrentLinkedQueue<>();
    private final Watcher watcher = event -> {
        if (event.getPath() != null) {
            changed.add(event.getPath());
        }
    };

    /** The client that has the watches. */
    private @Nullable ZooKeeper watching;

    ZnodeCache(ZooKeeperSession session, Decoder<T> decoder) {
        this.session = session;
        this.decoder = decoder;
    }

    /** Starts a read. It fails without a connection, because the cache may then be outdated. Returns the session's ID. */
    long refresh() {
        ZooKeeper current = session.call(zooKeeper -> {
            if (zooKeeper.exists("/", false) == null) {
                throw new RejectedException("the chroot in --peer does not exist");
            }
            return zooKeeper;
        });
        if (!current.equals(watching)) {
            children.clear();
            values.clear();
            watching = current;
        }
        for (String path = changed.poll(); path != null; path = changed.poll()) {
            children.remove(path);
            values.remove(path);
        }
        return current.getSessionId();
    }

    /** The paths of a znode's children; none if it does not exist. */
    List<String> children(String path) {
        List<String> known = children.get(path);
        if (known == null) {
            Optional<List<String>> names = session.find(zooKeeper -> zooKeeper.getChildren(path, watcher));
            known = names.orElse(List.of()).stream()
                    .map(name -> TreePaths.childPath(path, name))
                    .toList();
            // Only "exists" can watch a missing znode.
            if (names.isPresent() || session.call(zooKeeper -> zooKeeper.exists(path, watcher) == null)) {
                children.put(path, known);
            }
        }
        return known;
    }

    Optional<T> value(String path) {
        return Optional.ofNullable(values.get(path))
                .or(() -> session.find(zooKeeper -> {
                    Stat stat = new Stat();
                    T value =
                            decoder.decode(path, ZooKeeperSession.bytes(zooKeeper.getData(path, watcher, stat)), stat);
                    values.put(path, value);
                    return value;
                }));
    }
}
