package io.fairlead.raft.netty;

import io.fairlead.raft.spi.Transport;

/** The configuration and services that all connections of a transport share. */
record TransportContext(
        NettyTransportConfig config,
        LocalIdentity identity,
        IoBackend io,
        Resolver resolver,
        Counters counters,
        LogSuppressor logSuppressor,
        Transport.Receiver receiver) {}
