package io.fairlead.server.bootstrap;

import io.fairlead.kv.maintenance.DurableFiles;
import io.fairlead.raft.DisasterRecovery;
import io.fairlead.raft.storage.MemberFile;
import io.fairlead.raft.storage.NioDisk;
import io.fairlead.server.ServerConfig;
import io.fairlead.server.members.CommittedMembers;
import io.fairlead.server.members.JoinInfo;
import io.fairlead.server.tls.TlsPort;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Prepares the start of a member that the leader's {@link ClusterScaler} adds, possibly for the second time. */
record ScaledStart(ServerConfig config, Optional<TlsPort> tls) {
    private static final Logger LOG = LoggerFactory.getLogger(ScaledStart.class);

    /** Waits while a running cluster does not list this member, and then moves the data of a removed member aside. */
    void prepare() throws IOException {
        Path data = config.dataDirectory();
        Optional<MemberFile> stored = MemberFile.read(NioDisk.readOnly(data));
        for (int attempt = 0; ; attempt++) {
            JoinInfo cluster = fetchMembers().join().orElse(null);
            if (cluster == null
                    || (stored.isPresent()
                            && !isRemoved(
                                    cluster,
                                    stored.get().clusterId(),
                                    stored.get().memberId()))) {
                return;
            }
            if (listsOwnUrl(cluster)) {
                break;
            }
            if (attempt % 30 == 0) {
                LOG.info("waiting for the leader to add this member, once its --cluster-size-file has the new size");
            }
            pause();
        }
        if (stored.isPresent()) {
            Path aside = Path.of(data.toAbsolutePath().normalize() + ".removed-"
                    + Long.toHexString(stored.get().memberId()));
            DisasterRecovery.open(data).close(); // Fails if another process uses the directory.
            DurableFiles.move(data, aside);
            DataDirectory.prepare(data);
            LOG.warn("joining as a new member; the data of the removed member can be deleted: directory={}", aside);
        }
    }

    /** Whether the cluster has removed this running member, and has added another one with its URL. */
    CompletableFuture<Boolean> isReplaced() {
        return fetchMembers()
                .thenApply(found -> found.filter(this::listsOwnUrl)
                        .filter(cluster -> isRemoved(
                                cluster, config.clusterId(), config.self().id()))
                        .isPresent());
    }

    private CompletableFuture<Optional<JoinInfo>> fetchMembers() {
        return CommittedMembers.fetch(
                ClusterSearch.peersOf(config).stream()
                        .flatMap(peer -> peer.peerUrls().stream())
                        .toList(),
                tls);
    }

    private boolean listsOwnUrl(JoinInfo cluster) {
        return cluster.memberAt(config.self().peerUrls()).isPresent();
    }

    /** The data of another cluster does not count as removed: it may be the only copy. */
    private static boolean isRemoved(JoinInfo cluster, long clusterId, long memberId) {
        return cluster.clusterId() == clusterId && !cluster.peerUrls().containsKey(memberId);
    }

    private static void pause() throws InterruptedIOException {
        try {
            Thread.sleep(1000);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting to be added to the cluster");
        }
    }
}
