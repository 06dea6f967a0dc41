package io.fairlead.server.bootstrap;

import io.fairlead.server.HostPort;
import io.fairlead.server.ServerConfig;
import io.fairlead.server.members.PeerHealthProbe;
import io.fairlead.server.tls.TlsPort;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** Finds the peers that a member with a corrupt store can resynchronize from. */
public final class StoreResync {

    private StoreResync() {}

    /** Returns a check of whether the other members have a leader without this one; empty if there are none. */
    public static Optional<BooleanSupplier> peerProbe(ServerConfig options) throws IOException {
        Optional<TlsPort> tls = TlsContexts.open(options).peers();
        ServerConfig config = DataDirectory.withStoredIds(options);
        Stream<String> recorded = DataDirectory.storedMembers(config.dataDirectory()).members().stream()
                .filter(member -> member.id() != config.self().id())
                .flatMap(member -> HostPort.urlsOf(member.address(), tls.isPresent()).stream());
        // The options have the current addresses if all members have moved.
        Stream<String> configured =
                ClusterSearch.peersOf(config).stream().flatMap(member -> member.peerUrls().stream());
        List<String> urls = Stream.concat(recorded, configured).distinct().toList();
        PeerHealthProbe probe = new PeerHealthProbe(config.self().id(), config.clusterId(), urls, tls);
        return urls.isEmpty() ? Optional.empty() : Optional.of(probe::anyFollowsOtherLeader);
    }
}
