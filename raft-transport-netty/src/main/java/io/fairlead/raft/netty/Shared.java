package io.fairlead.raft.netty;

import io.fairlead.raft.spi.Transport;

/** The configuration and services that all connections of a transport share. */
record Shared(
        NettyTransportConfig config,
        Io io,
        Resolver resolver,
        Counters counters,
        Episodes episodes,
        Transport.Receiver receiver) {}
