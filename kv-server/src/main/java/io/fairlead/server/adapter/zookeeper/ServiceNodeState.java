package io.fairlead.server.adapter.zookeeper;

import io.fairlead.kv.proto.Znode;
import io.fairlead.server.adapter.zookeeper.ServiceNodeCodec.NodeFormat;
import io.fairlead.server.adapter.zookeeper.SpringPayload.Framework;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.InstanceKey;
import org.jspecify.annotations.Nullable;

/**
 * What the {@link RegistryBridge} knows about one version of a znode. The parsed instance is not kept, as it can be many
 * times larger.
 */
final class ServiceNodeState {
    final String path;
    final Chroot chroot;
    final Znode node;
    boolean isParsed;

    /** For a znode that was made from the registry: the instance that it was last found to match. */
    @Nullable Instance source;

    /** The format in which it matched {@link #source}. */
    @Nullable NodeFormat format;

    /** For the znode of a Curator client; null until it is known. */
    @Nullable Framework framework;

    /** Null if the znode describes no instance. */
    @Nullable InstanceKey key;

    /** The revision of the registry's instance that was last found to match. */
    long matchedRevision = -1;

    /** Whether the log says why the znode is not an instance. */
    boolean isLogged;

    long retryDelayNanos;
    long retryAtNanos;

    ServiceNodeState(String path, Chroot chroot, Znode node) {
        this.path = path;
        this.chroot = chroot;
        this.node = node;
    }
}
