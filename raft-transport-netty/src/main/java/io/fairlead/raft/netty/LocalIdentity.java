package io.fairlead.raft.netty;

import io.fairlead.raft.netty.codec.HandshakeRefusal;
import io.fairlead.raft.netty.codec.Hello;
import io.fairlead.raft.netty.codec.HelloReply;
import io.fairlead.raft.netty.codec.Wire;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;

/** The IDs and addresses that this process presents to others. <b>Threads:</b> any. */
final class LocalIdentity {
    private final NettyTransportConfig config;
    /** Tells two processes with the same member ID apart, even if one has a copy of the other's data. Never 0. */
    private final long processId = new SecureRandom().nextLong() | 1;

    private volatile List<Address> addresses = List.of();

    LocalIdentity(NettyTransportConfig config) {
        this.config = config;
    }

    /** Determines the addresses to advertise, once the actual ports of the listen addresses are known. */
    void onListening(List<Address> bound) {
        if (!config.advertisedAddress().isEmpty()) {
            addresses = Address.parseAll(config.advertisedAddress());
            return;
        }
        List<Address> withPorts = new ArrayList<>();
        for (Address address : Address.parseAll(config.listenAddress())) {
            withPorts.add(
                    new Address(address.host(), bound.get(withPorts.size()).port()));
        }
        addresses = withPorts;
    }

    /** Returns the address that a group may store for this member. */
    String advertisedAddress() {
        for (Address address : addresses) {
            if (address.isWildcard() || address.port() == 0) {
                throw new IllegalStateException("other members cannot connect to the wildcard address " + address
                        + ": set advertisedAddress in NettyTransportConfig to this machine's host:port");
            }
        }
        return Address.format(addresses);
    }

    /**
     * Creates the handshake request of a lane. A wildcard host is replaced with the connection's local address. That
     * guess is not fit to be stored, but it usually lets a peer reply that does not know this member.
     */
    Hello hello(long receiverId, Lane lane, SocketAddress local) {
        List<Address> reachable = new ArrayList<>();
        for (Address address : addresses) {
            if (!address.isWildcard()) {
                reachable.add(address);
            } else if (local instanceof InetSocketAddress socket) {
                reachable.add(new Address(Address.of(socket).host(), address.port()));
            }
        }
        return new Hello(
                Wire.MIN_VERSION,
                Wire.MAX_VERSION,
                0,
                config.clusterId(),
                config.memberId(),
                config.incarnation().getAsLong(),
                receiverId,
                lane.wireNumber(),
                Address.format(reachable),
                processId);
    }

    HelloReply accept(int version) {
        return reply(HandshakeRefusal.NONE, "", version);
    }

    HelloReply reject(HandshakeRefusal code, String reason) {
        return reply(code, reason, 0);
    }

    private HelloReply reply(HandshakeRefusal code, String reason, int version) {
        return new HelloReply(
                code,
                reason,
                version,
                0,
                config.clusterId(),
                config.memberId(),
                config.incarnation().getAsLong(),
                config.maxFrameBytes(),
                processId);
    }
}
