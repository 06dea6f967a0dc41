package io.fairlead.server.adapter.zookeeper;

import io.fairlead.kv.Feature;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.auth.Rights;
import io.fairlead.kv.proto.TreeOp;
import io.fairlead.kv.proto.Znode;
import io.fairlead.kv.tree.TreePaths;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.ReplicaException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Creates a {@link Chroot} at its first use, because a client cannot create its own. The request waits until the leader has
 * added the scope's instances, so that a first lookup is not empty.
 *
 * <p><b>Threads:</b> the adapter's event loop.
 */
final class ChrootOpener {
    private static final ByteBuf PREFIX = Unpooled.wrappedBuffer(Chroot.NAMESPACES.getBytes(StandardCharsets.UTF_8));
    private static final int HEADER_BYTES = 2 * Integer.BYTES;
    private static final int MULTI_HEADER_BYTES = 2 * Integer.BYTES + 1;
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Replica replica;
    private final TreeCache treeCache;
    private final ServiceTree services;
    private final Map<Chroot, Opening> openings = new HashMap<>();

    private record Opening(long deadlineNanos, CompletableFuture<Boolean> done) {}

    ChrootOpener(Replica replica, TreeCache treeCache, ServiceTree services) {
        this.replica = replica;
        this.treeCache = treeCache;
        this.services = services;
    }

    /** Returns what a request has to wait for; null if it can be served now. */
    @Nullable CompletionStage<Boolean> openFor(ByteBuf request, ConnectionCredentials credentials) {
        String path = pathIn(request);
        Chroot chroot = services.chrootOf(path);
        if (chroot.isRoot() || isOpen(chroot) || !replica.supports(Feature.REGISTRY_SCOPES)) {
            return null;
        }
        // Clients that create a chroot themselves, or walk to that of a group, do not use this one yet.
        boolean isUse = path.equals(chroot.path())
                ? treeCache.tree().find(path) == null && !OpCode.isWrite(request.getInt(Integer.BYTES))
                : !chroot.relative(path).equals(Chroot.GROUPS);
        return isUse && mayOpen(chroot, credentials) ? openings.computeIfAbsent(chroot, this::open).done : null;
    }

    /** The first path that a request reads or creates. Empty unless it may be in a chroot, so that others are not decoded twice. */
    private static String pathIn(ByteBuf request) {
        int offset = switch (request.getInt(Integer.BYTES)) {
            case OpCode.CREATE,
                    OpCode.CREATE2,
                    OpCode.CREATE_CONTAINER,
                    OpCode.CREATE_TTL,
                    OpCode.EXISTS,
                    OpCode.GET_DATA,
                    OpCode.GET_CHILDREN,
                    OpCode.GET_CHILDREN2,
                    OpCode.GET_ALL_CHILDREN_NUMBER,
                    OpCode.ADD_WATCH -> HEADER_BYTES;
            case OpCode.MULTI, OpCode.MULTI_READ -> HEADER_BYTES + MULTI_HEADER_BYTES;
            default -> -1;
        };
        return offset >= 0 && ByteBufUtil.equals(request, offset + Integer.BYTES, PREFIX, 0, PREFIX.capacity())
                ? Jute.readString(request.duplicate().readerIndex(offset))
                : "";
    }

    private boolean isOpen(Chroot chroot) {
        Znode marker = treeCache.tree().find(chroot.marker());
        return marker != null && !marker.getData().isEmpty() && treeCache.tree().find(chroot.path()) != null;
    }

    private boolean mayOpen(Chroot chroot, ConnectionCredentials credentials) {
        Rights rights = credentials.rights().rights();
        List<KeyRange> ranges = List.of(chroot.scope().range(), TreePaths.descendantKeys(chroot.path()));
        if (ranges.stream().anyMatch(rights::mayWriteAny)) {
            return true;
        }
        boolean mayRead = ranges.stream().anyMatch(rights::mayReadAny);
        if (mayRead && treeCache.tree().find(chroot.marker()) == null) {
            ZooKeeperLimits.CHROOTS.check(
                    treeCache.tree().childNames(Chroot.MARKERS).size() + openings.size() + 1L);
        }
        return mayRead;
    }

    private Opening open(Chroot chroot) {
        Opening opening = new Opening(replica.nanoTime() + TIMEOUT_NANOS, new CompletableFuture<>());
        List<TreeOp> missing = Stream.concat(
                        TreeOps.ancestors(chroot.path()).stream(),
                        Stream.of(chroot.path(), Chroot.MARKERS, chroot.marker()))
                .filter(path -> treeCache.tree().find(path) == null)
                .map(path -> TreeOps.create(path, TreePaths.UNWRITTEN.toBuilder()))
                .toList();
        var unused = treeCache.writeEach(0, missing).whenComplete((any, failure) -> {
            if (failure != null) {
                opening.done.completeExceptionally(failure);
            }
        });
        return opening;
    }

    /** Resumes the requests whose chroots are ready, and fails those that have waited too long. */
    void tick() {
        openings.forEach((chroot, opening) -> {
            if (isOpen(chroot)) {
                opening.done.complete(true);
            } else if (replica.nanoTime() - opening.deadlineNanos >= 0) {
                RefusalLog.log("timed out creating the chroot " + chroot.path(), RegistryBridge.LOG_NAME);
                opening.done.completeExceptionally(ReplicaException.readTimedOut("the ZooKeeper chroot"));
            }
        });
        openings.values().removeIf(opening -> opening.done.isDone());
    }
}
