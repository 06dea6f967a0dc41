package io.fairlead.cli.kvctl.bridge.connector;

import io.fairlead.cli.kvctl.bridge.Copies;
import io.fairlead.cli.kvctl.bridge.DataStore;
import io.fairlead.cli.kvctl.bridge.RejectedException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/** Subtrees of ZooKeeper's znodes. */
final class ZooKeeperZnodes implements DataStore {
    private static final Pattern SEQUENTIAL = Pattern.compile(".*0\\d{9}");

    private final ZooKeeperSession session;
    private final List<String> roots;
    private final Predicate<String> isSelected;
    private final ZnodeCache<Item> cache;

    /** The subtree of a znode that is not selected is not read. */
    ZooKeeperZnodes(ZooKeeperSession session, List<String> roots, Predicate<String> isSelected) {
        this.session = session;
        this.roots = roots;
        this.isSelected = isSelected;
        cache = new ZnodeCache<>(
                session,
                (path, data, stat) -> new Item(
                        Copies.digest(data),
                        stat.getVersion(),
                        obstacle(
                                path,
                                stat.getEphemeralOwner() != 0,
                                session.find(zooKeeper -> zooKeeper
                                                .getACL(path, new Stat())
                                                .containsAll(ZooDefs.Ids.OPEN_ACL_UNSAFE))
                                        .orElse(false))));
    }

    /** A copy would be open to all, and would not advance its parent's sequence counter. */
    static String obstacle(String path, boolean isTemporary, boolean isOpen) {
        if (isTemporary) {
            return LOCK;
        }
        return isOpen && !SEQUENTIAL.matcher(path).matches()
                ? ""
                : "znodes with an ACL or a sequence number need 'kvctl zookeeper import'";
    }

    @Override
    public Map<String, Item> list() {
        cache.refresh();
        Map<String, Item> items = new HashMap<>();
        for (Deque<String> pending = new ArrayDeque<>(roots); !pending.isEmpty(); ) {
            String path = pending.pop();
            cache.value(path).ifPresent(item -> items.put(path, item));
            cache.children(path).stream().filter(isSelected).forEach(pending::push);
        }
        return items;
    }

    @Override
    public @Nullable Value get(String name) {
        return session.find(zooKeeper -> Value.of(ZooKeeperSession.bytes(zooKeeper.getData(name, false, null))))
                .orElse(null);
    }

    @Override
    public void put(String name, Value value, @Nullable Item expected) {
        // ZooKeeper would close the connection, which the copies of the instances share.
        if (value.content().size() > 1_000_000) {
            throw new RejectedException("it has " + value.content().size() + " bytes; the limit is 1000000");
        }
        if (expected == null) {
            session.create(name, value.content(), CreateMode.PERSISTENT);
        } else {
            session.call(zooKeeper -> zooKeeper.setData(name, value.content().toByteArray(), (int) expected.version()));
        }
    }

    @Override
    public void delete(String name, Item expected) {
        session.delete(name, expected.version());
    }
}
