package io.fairlead.server.bootstrap;

import io.fairlead.server.adapter.AdapterModules;
import io.fairlead.server.adapter.etcd.EtcdLimits;
import io.fairlead.server.adapter.grpc.GrpcLimits;
import io.fairlead.server.auth.AuthLimits;
import io.fairlead.server.limits.LimitGroup;
import io.fairlead.server.limits.MemoryLimits;
import io.fairlead.server.logging.LogLimits;
import io.fairlead.server.replica.StoreLimits;
import io.fairlead.server.service.configcenter.ConfigLimits;
import io.fairlead.server.service.environment.ArchiveLimits;
import io.fairlead.server.service.registry.RegistryLimits;
import io.fairlead.server.transport.TransportLimits;
import java.util.List;
import java.util.stream.Stream;

/** All limits of the server, in the order of the manual. */
final class AllLimits {
    static final List<LimitGroup> GROUPS = Stream.of(
                    Stream.of(
                            StoreLimits.GROUP,
                            StoreLimits.REPLICATED,
                            StoreLimits.CLUSTER,
                            AuthLimits.GROUP,
                            EtcdLimits.GROUP,
                            GrpcLimits.GROUP,
                            RegistryLimits.GROUP,
                            ConfigLimits.GROUP,
                            ArchiveLimits.GROUP),
                    AdapterModules.ALL.stream().flatMap(module -> module.limits().stream()),
                    Stream.of(TransportLimits.GROUP, StoreLimits.QUEUES, MemoryLimits.GROUP, LogLimits.GROUP))
            .flatMap(groups -> groups)
            .toList();

    private AllLimits() {}
}
