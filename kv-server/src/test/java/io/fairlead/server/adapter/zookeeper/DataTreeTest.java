package io.fairlead.server.adapter.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.TreeOp;
import io.fairlead.kv.proto.Znode;
import io.fairlead.kv.tree.TreePaths;
import java.util.List;
import org.junit.jupiter.api.Test;

class DataTreeTest {
    private static final Znode NODE =
            Znode.newBuilder().setData(ByteString.copyFrom(new byte[1000])).build();

    private final DataTree tree = new DataTree();

    private static KeyValue newKeyValue(String key, ByteString value) {
        return KeyValue.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(value)
                .build();
    }

    @Test
    void malformed_keys_and_values_are_left_out() {
        long empty = tree.heapBytes();

        for (KeyValue entry : List.of(
                newKeyValue(TreePaths.NODES + "//", NODE.toByteString()),
                newKeyValue(TreePaths.NODES + "/a/", NODE.toByteString()),
                newKeyValue(TreePaths.NODES + "/a", ByteString.copyFromUtf8("garbage")),
                newKeyValue(TreePaths.CHILDREN + "a", ByteString.EMPTY),
                newKeyValue(TreePaths.SESSIONS + "not-an-id", ByteString.EMPTY))) {
            tree.apply(entry, false, DataTree.Observer.NONE);
            assertThat(DataTree.sizeOf(entry)).isZero();
        }

        assertThat(tree.childNames("/")).containsExactly("zookeeper");
        assertThat(tree.heapBytes()).isEqualTo(empty);
    }

    private void putZnode(String path, long owner) {
        tree.apply(
                newKeyValue(
                        TreePaths.NODES + path,
                        Znode.newBuilder().setOwner(owner).build().toByteString()),
                false,
                DataTree.Observer.NONE);
    }

    @Test
    void ephemerals_are_found_by_their_current_owner_and_a_prefix() {
        List.of("/a", "/b1", "/b2", "/b3", "/c").forEach(path -> putZnode(path, 1));
        putZnode("/b2", 2);
        putZnode("/b3", 0);

        assertThat(tree.ephemerals(1, "/b")).containsExactly("/b1");
        assertThat(tree.ephemerals(1, "/")).containsExactly("/a", "/b1", "/c");
        assertThat(tree.ephemeralCount()).isEqualTo(4);
    }

    @Test
    void counting_descendants_stops_at_its_bound() {
        List.of("/a", "/a/b", "/a/b/c", "/a/d").forEach(path -> putZnode(path, 0));

        assertThat(tree.hasFewDescendants("/a", 3)).isTrue();
        assertThat(tree.hasFewDescendants("/a", 2)).isFalse();
    }

    @Test
    void heap_size_matches_the_estimate_after_writes_and_deletes() {
        long empty = tree.heapBytes();
        KeyValue entry = newKeyValue(TreePaths.NODES + "/a", NODE.toByteString());
        TreeOp.Builder op =
                TreeOp.newBuilder().setType(TreeOp.Type.CREATE).setPath("/a").setNode(NODE);
        long predicted = tree.growth(op.build());

        tree.apply(entry, false, DataTree.Observer.NONE);

        assertThat(tree.heapBytes() - empty).isEqualTo(predicted).isEqualTo(DataTree.sizeOf(entry));
        assertThat(tree.growth(op.build())).isZero();
        assertThat(tree.growth(op.setType(TreeOp.Type.SET_DATA).build())).isZero();
        tree.apply(entry, true, DataTree.Observer.NONE);
        assertThat(tree.heapBytes()).isEqualTo(empty);
    }
}
