package io.fairlead.server.bootstrap;

import io.fairlead.kv.rocks.StorageException;
import io.fairlead.server.HostPort;
import io.fairlead.server.ServerConfig;
import io.fairlead.server.members.PeerHealthProbe;
import io.fairlead.server.tls.TlsPort;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Prepares resynchronization from peers for a member that stopped, or failed to start, because its store is corrupt.
 */
public final class StoreResync {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private StoreResync() {}

    /** Returns whether the failure was caused by corrupt store files. */
    public static boolean isNeededAfter(@Nullable Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof StorageException storage) {
                return storage.isCorruption();
            }
        }
        return false;
    }

    /**
     * Marks the store to be discarded at the next start, but only if the other members have a leader without this one.
     * Otherwise its data is still needed, although it is corrupt. Waits up to 60 seconds for them to elect a leader.
     */
    public static boolean prepare(ServerConfig options) throws IOException, InterruptedException {
        Optional<TlsPort> tls = TlsContexts.open(options).peers();
        ServerConfig config = DataDirectory.withStoredIds(options);
        Stream<String> recorded = DataDirectory.storedMembers(config.dataDirectory()).members().stream()
                .filter(member -> member.id() != config.self().id())
                .flatMap(member -> HostPort.urlsOf(member.address(), tls.isPresent()).stream());
        // The options have the current addresses if all members have moved.
        Stream<String> configured = config.members().stream()
                .filter(member -> !member.name().equals(config.name()))
                .flatMap(member -> member.peerUrls().stream());
        List<String> urls = Stream.concat(recorded, configured).distinct().toList();
        PeerHealthProbe probe = new PeerHealthProbe(config.self().id(), config.clusterId(), urls, tls);
        long startNanos = System.nanoTime();
        int successes = 0;
        while (!urls.isEmpty() && System.nanoTime() - startNanos < TIMEOUT.toNanos()) {
            successes = probe.anyFollowsOtherLeader() ? successes + 1 : 0;
            if (successes == 2) {
                DataDirectory.markStoreCorrupt(config.dataDirectory());
                return true;
            }
            Thread.sleep(2 * config.electionTimeout().toMillis());
        }
        return false;
    }
}
