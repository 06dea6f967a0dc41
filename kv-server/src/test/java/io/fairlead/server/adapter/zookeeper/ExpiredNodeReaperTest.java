package io.fairlead.server.adapter.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.TreeOp;
import io.fairlead.kv.proto.Znode;
import io.fairlead.kv.proto.ZnodeChildren;
import io.fairlead.kv.tree.TreePaths;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ExpiredNodeReaperTest {
    private final DataTree tree = new DataTree();
    private long nanos;
    private long wallMillis;
    private final ExpiredNodeReaper reaper = new ExpiredNodeReaper(() -> nanos, () -> wallMillis);

    private List<String> advanceAndListExpired(long seconds) {
        nanos += TimeUnit.SECONDS.toNanos(seconds);
        return reaper.collectDeletions(tree).stream().map(TreeOp::getPath).toList();
    }

    private void putTreeEntry(String key, MessageLite.Builder value) {
        tree.apply(
                KeyValue.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .setValue(value.build().toByteString())
                        .build(),
                false,
                DataTree.Observer.NONE);
    }

    @Test
    void container_node_expires_only_after_its_last_child_is_deleted() {
        for (String path : List.of("/new", "/used", "/left")) {
            putTreeEntry(TreePaths.NODES + path, Znode.newBuilder().setContainer(true));
        }
        putTreeEntry(
                TreePaths.CHILDREN + "/used",
                ZnodeChildren.newBuilder().setCreated(2).setPresent(1));
        putTreeEntry(TreePaths.CHILDREN + "/left", ZnodeChildren.newBuilder().setCreated(2));

        assertThat(advanceAndListExpired(1)).isEmpty();
        assertThat(advanceAndListExpired(60)).containsExactly("/left");
    }

    @Test
    void wall_clock_jump_neither_shortens_nor_extends_a_ttl() {
        advanceAndListExpired(0);
        putTreeEntry(
                TreePaths.NODES + "/job",
                Znode.newBuilder().setTtlMillis(100_000).setMzxid(5));
        wallMillis = TimeUnit.DAYS.toMillis(1);

        assertThat(advanceAndListExpired(0)).isEmpty();
        assertThat(advanceAndListExpired(99)).isEmpty();
        wallMillis = 0;
        assertThat(advanceAndListExpired(1)).containsExactly("/job");
    }

    @Test
    void restart_does_not_start_a_long_ttl_again() {
        putTreeEntry(TreePaths.NODES + "/job", Znode.newBuilder().setTtlMillis(TimeUnit.DAYS.toMillis(30)));
        wallMillis = TimeUnit.DAYS.toMillis(31);

        assertThat(advanceAndListExpired(0)).isEmpty();
        assertThat(advanceAndListExpired(60)).containsExactly("/job");
    }
}
