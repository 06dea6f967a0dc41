package io.fairlead.server.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.TreeOp;
import io.fairlead.kv.proto.Znode;
import io.fairlead.kv.proto.ZnodeChildren;
import io.fairlead.kv.tree.TreePaths;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReaperTest {
    private final Tree tree = new Tree();
    private final Reaper reaper = new Reaper();

    private void put(String key, MessageLite.Builder value) {
        tree.apply(
                KeyValue.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .setValue(value.build().toByteString())
                        .build(),
                false,
                Tree.Observer.NONE);
    }

    @Test
    void a_container_goes_a_while_after_its_last_child_and_not_before_its_first() {
        for (String path : List.of("/new", "/used", "/left")) {
            put(TreePaths.NODES + path, Znode.newBuilder().setContainer(true));
        }
        put(
                TreePaths.CHILDREN + "/used",
                ZnodeChildren.newBuilder().setCreated(2).setPresent(1));
        put(TreePaths.CHILDREN + "/left", ZnodeChildren.newBuilder().setCreated(2));

        assertThat(reaper.deletions(tree, 1_000)).isEmpty();
        assertThat(reaper.deletions(tree, 60_000)).extracting(TreeOp::getPath).containsExactly("/left");
    }
}
