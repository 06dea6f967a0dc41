package io.fairlead.server.bootstrap;

import io.fairlead.kv.maintenance.DurableFiles;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.RaftStatus;
import io.fairlead.raft.message.Standing;
import io.fairlead.raft.spi.Transport;
import io.fairlead.raft.spi.Worker;
import io.fairlead.server.ServerConfig;
import io.fairlead.server.members.InitialStoreQuery;
import io.fairlead.server.settings.Setting;
import io.fairlead.server.tls.TlsPort;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates a cluster from an {@link InitialStore}. The store precedes the first log entry, so the cluster never exists
 * without it.
 *
 * <p>An empty disk may be a replaced one. The member therefore first runs as one that can only join. It builds the store
 * when every other initial member reports the same store and no election, and then restarts to install it.
 *
 * <p><b>Threads:</b> the starting thread, then one worker. The fingerprint is read by any.
 */
final class ClusterCreation {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterCreation.class);
    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** Exists if the member had the options at its first start. Holds the fingerprint if it has built the store. */
    private static final String MARKER = "initial-store";

    private final ServerConfig options;
    private final Optional<TlsPort> tls;
    private final List<Setting> given;
    private final Path data;
    private final Path draft;
    private final Path built;
    private @Nullable InitialStore store;
    private volatile String fingerprint = "";
    private boolean isWaiting;
    private String loggedReason = "";

    ClusterCreation(ServerConfig options, Optional<TlsPort> tls) {
        this.options = options;
        this.tls = tls;
        given = Stream.of(Setting.INITIAL_BACKUP_FILE, Setting.INITIAL_ROOT_PASSWORD_FILE)
                .filter(option -> InitialStore.fileOf(options, option).isPresent())
                .toList();
        data = options.dataDirectory();
        draft = data.resolve(MARKER + ".draft");
        built = data.resolve(MARKER + ".built");
    }

    /** Whether the member has had the options since its first start, so that Raft must not bootstrap an empty cluster. */
    boolean isRequested() {
        return !given.isEmpty() && Files.exists(data.resolve(MARKER));
    }

    boolean isWaiting() {
        return isWaiting;
    }

    Transport guard(Transport transport) {
        return isWaiting ? new NoBootstrapTransport(transport) : transport;
    }

    /** Installs a store that has been built, and resolves the member's IDs. A sole member builds its store now. */
    MemberIdentity resolve(ClusterSearch search) throws IOException {
        install();
        boolean isAlone = search.peerUrls().isEmpty();
        boolean isEmpty = !given.isEmpty()
                && (DataDirectory.isUsed(data)
                        ? !isAlone && UnusedIdentity.isIn(data)
                        : !Files.exists(data.resolve("raft")) && !(isAlone && Files.exists(data.resolve("kv"))));
        if (isEmpty && isAlone && !options.joining()) {
            build(InitialStore.read(options));
            install();
        } else if (isEmpty) {
            DurableFiles.write(data.resolve(MARKER), "");
        } else if (Files.exists(data.resolve(MARKER))) {
            fingerprint = Files.readString(data.resolve(MARKER), StandardCharsets.ISO_8859_1);
        } else {
            given.forEach(option -> LOG.warn(
                    "ignoring --{}, which applies only to a new cluster: this member already has data",
                    option.label()));
        }
        MemberIdentity identity = MemberIdentity.resolve(options, search, tls);
        if (identity.isFromCluster()) {
            given.forEach(option -> LOG.info("ignoring --{}, because the cluster already exists", option.label()));
        }
        isWaiting = isEmpty && !isAlone && !options.joining() && !identity.isFromCluster();
        // A missing file is no reason to stop: it may have been deleted after the cluster was created.
        if (isWaiting
                && given.stream()
                        .flatMap(option -> InitialStore.fileOf(options, option).stream())
                        .allMatch(Files::isRegularFile)) {
            // With the final cluster ID, peers that are faster do not reject this member.
            identity = new MemberIdentity(
                    options.withIds(load().clusterId(), options.self().id()), Map.of());
            UnusedIdentity.discardUnless(data, identity);
        }
        return identity;
    }

    /** The response to an {@link InitialStoreQuery}. The initial store has index 1 and term 1. */
    String describe(RaftStatus status) {
        boolean hasLostData = status.standing() != Standing.WHOLE && !isWaiting;
        return status.lastIndex() > 1 || status.term() > 1 ? InitialStoreQuery.STARTED : hasLostData ? "" : fingerprint;
    }

    /** Queries the peers until this member has received data, or has built the store and needs {@code restart}. */
    void awaitPeers(RaftGroup<?> group, Worker worker, Runnable restart) {
        // Verifying and restoring a backup is expensive, so a failure is retried less often.
        worker.schedule(store == null ? 10 * INTERVAL_NANOS : INTERVAL_NANOS, () -> {
            if (!isWaiting || group.isStopped() || group.status().lastIndex() > 0) {
                return;
            }
            try {
                if (buildIfAllAgree()) {
                    if (group.status().lastIndex() == 0) {
                        restart.run();
                    } else {
                        DurableFiles.deleteTree(built); // The others were faster, and have sent the store.
                    }
                    return;
                }
            } catch (IOException | RuntimeException e) {
                store = null;
                logWaiting(String.valueOf(e.getMessage()));
            }
            awaitPeers(group, worker, restart);
        });
    }

    private InitialStore load() {
        if (store == null) {
            store = InitialStore.read(options);
            fingerprint = store.fingerprint();
        }
        return store;
    }

    private boolean buildIfAllAgree() throws IOException {
        InitialStore own = load();
        List<String> objections = options.members().stream()
                .filter(member -> !member.equals(options.self()))
                .flatMap(peer -> InitialStoreQuery.objection(peer, fingerprint, tls).stream())
                .toList();
        if (objections.isEmpty()) {
            build(own);
        } else {
            logWaiting(String.join("; ", objections));
        }
        return objections.isEmpty();
    }

    private void logWaiting(String reason) {
        if (!reason.equals(loggedReason)) {
            loggedReason = reason;
            LOG.warn("waiting to create or join the cluster: {}", reason);
        }
    }

    private void build(InitialStore own) throws IOException {
        LOG.info(
                "creating a new cluster: backup={} root-password={}",
                own.backup().map(Path::toString).orElse("none"),
                own.rootHash().isPresent() ? "set" : "none");
        DurableFiles.deleteTree(draft);
        try {
            DurableFiles.createDirectories(draft);
            own.build(options, draft.resolve("store"), draft.resolve("data"));
            DurableFiles.write(data.resolve(MARKER), own.fingerprint());
            DurableFiles.move(draft.resolve("data"), built);
        } finally {
            DurableFiles.deleteTree(draft);
        }
    }

    /** Moves the built files into place, unless the member has received data. After a crash, this can be repeated. */
    private void install() throws IOException {
        DurableFiles.deleteTree(draft);
        if (Files.exists(built.resolve("member"))) {
            if (Files.exists(built.resolve("raft")) && DataDirectory.isUsed(data) && UnusedIdentity.isIn(data)) {
                UnusedIdentity.discard(data);
            }
            if (!DataDirectory.isUsed(data)) {
                if (Files.exists(built.resolve("raft"))) {
                    DurableFiles.move(built.resolve("raft"), data.resolve("raft"));
                }
                DurableFiles.move(built.resolve("member"), data.resolve("member"));
            }
        }
        DurableFiles.deleteTree(built);
    }
}
