package io.fairlead.cli.kvctl.bridge.connector;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.fairlead.cli.kvctl.bridge.Copies;
import io.fairlead.cli.kvctl.bridge.DataStore;
import io.fairlead.cli.kvctl.bridge.KeyClient;
import io.fairlead.cli.kvctl.bridge.RangeCache;
import io.fairlead.cli.kvctl.bridge.RejectedException;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.Znode;
import io.fairlead.kv.tree.TreePaths;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Subtrees of Fairlead's znodes. They are read as keys and written over HTTP, so the client port is enough. */
final class FairleadZnodes implements DataStore {
    private final KeyClient keys;
    private final HttpPeer http;
    private final String chroot;
    private final Map<String, RangeCache<Item>> descendants = new HashMap<>();

    FairleadZnodes(KeyClient keys, HttpPeer http, String chroot, List<String> roots) {
        this.keys = keys;
        this.http = http;
        this.chroot = chroot;
        roots.forEach(root -> descendants.put(
                root,
                new RangeCache<>(
                        keys,
                        KeyRange.ofPrefix(keyOf(TreePaths.childPath(root, "")).getBytes(UTF_8)),
                        one -> Optional.of(item(one)))));
    }

    private String keyOf(String path) {
        return new String(TreePaths.nodeKey(chroot + path), UTF_8);
    }

    private static Znode parse(KeyValue stored) {
        try {
            return Znode.parseFrom(stored.getValue());
        } catch (InvalidProtocolBufferException e) {
            throw new RejectedException("the key " + stored.getKey().toStringUtf8() + " is not a valid znode");
        }
    }

    private static Item item(KeyValue stored) {
        Znode node = parse(stored);
        return new Item(
                Copies.digest(node.getData()),
                node.getVersion(),
                ZooKeeperZnodes.obstacle(
                        stored.getKey().toStringUtf8(),
                        node.getOwner() != 0 || node.getTtlMillis() != 0 || node.getContainer(),
                        node.getAclCount() == 0));
    }

    @Override
    public Map<String, Item> list() {
        Map<String, Item> items = new HashMap<>();
        int prefixLength = keyOf("/").length() - 1;
        descendants.forEach((root, cache) -> {
            cache.read((key, item) -> items.put(key.substring(prefixLength), item));
            KeyValue top = keys.get(keyOf(root));
            if (top != null) {
                items.put(root, item(top));
            }
        });
        return items;
    }

    @Override
    public @Nullable Value get(String name) {
        KeyValue found = keys.get(keyOf(name));
        return found == null ? null : Value.of(parse(found).getData());
    }

    @Override
    public void put(String name, Value value, @Nullable Item expected) {
        send(expected == null ? "POST" : "PUT", name, value.content(), expected);
    }

    @Override
    public void delete(String name, Item expected) {
        send("DELETE", name, ByteString.EMPTY, expected);
    }

    private void send(String method, String name, ByteString data, @Nullable Item expected) {
        http.send(
                        method,
                        "/znodes/v1" + HttpPeer.encodePath(chroot + name)
                                + (expected == null ? "" : "?version=" + expected.version()),
                        data,
                        Map.of())
                .checked();
    }
}
