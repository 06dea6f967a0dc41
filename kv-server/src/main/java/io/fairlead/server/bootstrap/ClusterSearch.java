package io.fairlead.server.bootstrap;

import io.fairlead.raft.Membership;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.RaftStatus;
import io.fairlead.raft.message.Member;
import io.fairlead.raft.message.RepairState;
import io.fairlead.raft.spi.Transport;
import io.fairlead.raft.spi.Worker;
import io.fairlead.raft.spi.Workers;
import io.fairlead.server.ClusterMember;
import io.fairlead.server.ServerConfig;
import io.fairlead.server.StartException;
import io.fairlead.server.bootstrap.entry.DiskState;
import io.fairlead.server.bootstrap.entry.Entry;
import io.fairlead.server.bootstrap.entry.Entry.Action;
import io.fairlead.server.bootstrap.entry.Entry.RollCallRole;
import io.fairlead.server.bootstrap.entry.EntryOptions;
import io.fairlead.server.bootstrap.entry.EntryRules;
import io.fairlead.server.members.PeerQuery;
import io.fairlead.server.members.PeerSurvey;
import io.fairlead.server.service.backup.EarlierBackups;
import io.fairlead.server.tls.TlsPort;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the disk and queries the peers for {@link EntryRules}, and carries out its decisions: at the start, and then
 * until the member has received data.
 *
 * <p><b>Threads:</b> the starting thread, then one worker. Any thread may call {@link #describe}.
 */
final class ClusterSearch {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterSearch.class);
    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long JOIN_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final String DEFAULT_TOKEN = "etcd-cluster";

    private final ServerConfig config;
    private final ClusterCreation creation;
    private final PeerQuery query;
    private final CompletableFuture<Void> leaderContact = new CompletableFuture<>();
    private final CompletableFuture<Boolean> needsRestart = new CompletableFuture<>();
    private final boolean isEmpty;
    private EntryOptions options;
    private volatile Entry entry;
    private volatile boolean acceptsData;
    private boolean isQuerying;
    private String loggedReason = "";

    /**
     * Decides how the member starts, and prepares its data directory. Blocks.
     *
     * @throws StartException if the member must not start; the message says why
     */
    ClusterSearch(ServerConfig given, Optional<TlsPort> tls) throws IOException {
        Path data = given.dataDirectory();
        List<ClusterMember> peers = peersOf(given);
        creation = new ClusterCreation(given);
        query = new PeerQuery(given.self(), peers, given.clusterToken(), tls);
        creation.install();
        DiskState disk = StoredIdentity.read(data, peers.isEmpty());
        options = new EntryOptions(
                given.self(),
                peers,
                given.clusterId(),
                given.joining(),
                creation.source(),
                Optional.empty(),
                EarlierBackups.objection(given));
        isEmpty = EntryRules.needsPeers(options, disk);
        PeerSurvey survey = isEmpty ? firstSurvey(given.joining() && disk.ids().isEmpty()) : PeerSurvey.NONE;
        entry = EntryRules.decide(options, disk, survey);
        // A missing file is no reason to stop: it may have been deleted after the cluster was created.
        if (awaitsCreation() && creation.hasFiles()) {
            options = options.withSeed(creation.load());
            entry = EntryRules.decide(options, disk, survey);
        }
        if (entry.action() == Action.CREATE && !isEmpty && options.createsFromSeed()) {
            creation.build();
            creation.install();
            disk = StoredIdentity.read(data, true);
            entry = EntryRules.decide(options, disk, survey);
        }
        config = prepare(given, disk);
        acceptsData = !isEmpty || entry.acceptsData();
    }

    static List<ClusterMember> peersOf(ServerConfig config) {
        return config.members().stream()
                .filter(member -> !member.name().equals(config.name()))
                .toList();
    }

    /** Whether a running member accepts the token of one that searches. Added members are often given no token. */
    static boolean acceptsToken(ServerConfig running, ClusterFile stored, String token) {
        return token.equals(DEFAULT_TOKEN)
                || token.equals(running.clusterToken())
                || stored.hasToken(token).orElse(false)
                || (running.joining() && running.clusterToken().equals(DEFAULT_TOKEN));
    }

    private PeerSurvey firstSurvey(boolean needsReply) {
        long startNanos = System.nanoTime();
        PeerSurvey survey;
        do {
            survey = query.run().join();
        } while (needsReply
                && survey.replies().isEmpty()
                && query.hasTimedOut()
                && System.nanoTime() - startNanos < JOIN_TIMEOUT_NANOS);
        return survey;
    }

    /** Carries out the first decision, and returns the configuration with the member's IDs. */
    private ServerConfig prepare(ServerConfig given, DiskState disk) throws IOException {
        if (entry.action() == Action.REFUSE) {
            // A member that is to join may only have been started before its peers, or before it was added.
            throw given.joining() && !disk.hasLostIds() ? new StartException(entry.reason()) : refusal(given, entry);
        }
        logWaiting(entry.reason());
        if (entry.action() == Action.RESUME) {
            if (disk.initialStore().isEmpty()) {
                creation.options()
                        .forEach(option -> LOG.warn(
                                "ignoring --{}, which applies only to a new cluster: this member already has data",
                                option.label()));
            }
            return DataDirectory.withStoredIds(given);
        }
        if (entry.action() == Action.JOIN) {
            LOG.info(
                    "joining the running cluster with an empty data directory: member={} cluster={}",
                    Long.toHexString(entry.ids().memberId()),
                    Long.toHexString(entry.ids().clusterId()));
            creation.options()
                    .forEach(option -> LOG.info("ignoring --{}, because the cluster already exists", option.label()));
        }
        creation.recordOptions();
        if (disk.ids().isPresent() && !disk.ids().get().equals(entry.ids())) {
            StoredIdentity.discardUnused(given.dataDirectory());
        }
        return given.withIds(entry.ids().clusterId(), entry.ids().memberId());
    }

    private static StartException refusal(ServerConfig given, Entry refused) {
        return new RefusedStartException("cannot start in " + given.dataDirectory() + ": " + refused.reason());
    }

    /** The configuration with the member's IDs. */
    ServerConfig config() {
        return config;
    }

    /** Peer addresses by ID, if they were fetched from the cluster. */
    Map<Long, String> peers() {
        return entry.peers();
    }

    /** Whether the member waits for its peers, to create the cluster from a backup or a root password. */
    boolean awaitsCreation() {
        return isEmpty && entry.action() != Action.JOIN && entry.action() != Action.REFUSE && options.createsFromSeed();
    }

    /** The members with which Raft may create an empty cluster. */
    Membership initialMembers() {
        List<Member> voters = config.members().stream()
                .map(member -> Member.of(member.id(), member.address()))
                .toList();
        boolean isListed = config.members().contains(config.self())
                && ClusterMember.clusterId(config.members()) == config.clusterId();
        return new Membership(entry.rollCall() == RollCallRole.CALLS && isListed ? voters : List.of(), List.of());
    }

    Transport guard(Transport transport) {
        boolean abstains = entry.rollCall() == RollCallRole.ABSTAINS;
        return acceptsData && !abstains
                ? transport
                : new EmptyMemberTransport(transport, abstains, () -> acceptsData, leaderContact);
    }

    /** The response to an {@link io.fairlead.server.members.InitialStoreQuery}. */
    String describe(RaftStatus status) {
        return EntryRules.describe(entry, status.lastIndex(), status.term(), status.repairState());
    }

    /**
     * Keeps querying the peers while the member is empty.
     *
     * @return completes if the member must restart: true to look for its cluster, false to create it. Fails if the
     *     member must stop
     */
    CompletableFuture<Boolean> repeat(RaftGroup<?> group, Workers workers, StartupResources startup) {
        if (isEmpty && !hasEntered(group)) {
            Worker worker = workers.start("cluster-search");
            startup.addBackgroundTask(worker::close);
            schedule(group, worker);
            var unused = leaderContact.thenRun(() -> worker.execute(() -> queryPeers(group, worker)));
        }
        return needsRestart;
    }

    private void schedule(RaftGroup<?> group, Worker worker) {
        worker.schedule(INTERVAL_NANOS, () -> {
            if (!hasEntered(group) && !needsRestart.isDone()) {
                queryPeers(group, worker);
                schedule(group, worker);
            }
        });
    }

    /** Whether the member's IDs are final, so that the search is over. */
    private boolean hasEntered(RaftGroup<?> group) {
        if (group.isStopped()
                || group.status().lastIndex() > 0
                || group.status().repairState() != RepairState.UNVERIFIED) {
            acceptsData = true;
            return true;
        }
        return false;
    }

    private void queryPeers(RaftGroup<?> group, Worker worker) {
        if (isQuerying) {
            return;
        }
        isQuerying = true;
        boolean wasContacted = leaderContact.isDone();
        var unused = query.run()
                .thenAccept(survey -> worker.execute(() -> {
                    isQuerying = false;
                    if (!hasEntered(group) && !needsRestart.isDone()) {
                        onSurvey(group, survey, wasContacted);
                    }
                }));
    }

    private void onSurvey(RaftGroup<?> group, PeerSurvey survey, boolean wasContacted) {
        if (awaitsCreation()) {
            creation.tryLoad().ifPresent(seed -> options = options.withSeed(seed));
        }
        DiskState disk = new DiskState(Optional.of(entry.ids()), DiskState.Log.UNUSED, false, true, Optional.empty());
        Entry latest = EntryRules.decide(options, disk, survey);
        EntryRules.Step step = EntryRules.nextStep(entry, latest, survey, wasContacted);
        entry = EntryRules.update(entry, latest);
        switch (step) {
            case CONTINUE -> logWaiting(creation.problem().orElse(latest.reason()));
            case ACCEPT_DATA -> acceptsData = true;
            case RESTART -> needsRestart.complete(true);
            case BUILD -> build(group);
            case STOP -> needsRestart.completeExceptionally(refusal(config, latest));
        }
    }

    private void build(RaftGroup<?> group) {
        if (!creation.tryBuild()) {
            logWaiting(creation.problem().orElse(""));
        } else if (group.status().lastIndex() == 0) {
            needsRestart.complete(false);
        } else {
            creation.discardBuilt(); // The others were faster, and have sent the store.
        }
    }

    private void logWaiting(String reason) {
        if (!reason.isEmpty() && !reason.equals(loggedReason)) {
            LOG.warn("waiting to create or join the cluster: {}", reason);
        }
        loggedReason = reason;
    }
}
