package io.fairlead.store;

import io.fairlead.kv.maintenance.MemberSupervisor;
import io.fairlead.raft.Survivor;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.runtime.ThreadWorkers;
import io.fairlead.raft.spi.Metrics;
import io.fairlead.raft.spi.Worker;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes a member through its first start, its repairs and its end.
 *
 * <p><b>Threads:</b> the worker, between {@link #start} and {@link #close}, and the supervisor's. Any thread may
 * call {@link #replica} and {@link #problem}.
 */
final class MemberLifecycle implements MemberSupervisor.Lifecycle<Replica> {
    private static final Logger LOG = LoggerFactory.getLogger(MemberLifecycle.class);
    private static final long SURVEY_NANOS = 50_000_000;
    private static final int MAX_BACKOFF_FACTOR = 10;
    private static final int SURVEYS_BETWEEN_WARNINGS = 20;

    private final StoreSettings settings;
    private final StoreDirectory directory;
    private final Metrics metrics;
    private final Consumer<Boolean> onOpened;
    private final Consumer<StoreException> onFailed;
    private final Worker worker = new ThreadWorkers(StoreMember.THREAD_PREFIX).start("lifecycle");
    private final MemberSupervisor<Replica> supervisor;

    /** Completes when {@link #start} may return: the member runs, or needs its peers to continue. */
    private final CompletableFuture<Boolean> opened = new CompletableFuture<>();

    private volatile String withoutReplica = "this member is starting";
    private volatile long id;
    private volatile @Nullable FirstStart firstStart;
    private volatile @Nullable Replica replica;
    private volatile boolean hadDiverged;
    private int surveys;

    MemberLifecycle(
            StoreSettings settings,
            StoreDirectory directory,
            Metrics metrics,
            Consumer<Boolean> onOpened,
            Consumer<StoreException> onFailed) {
        this.settings = settings;
        this.directory = directory;
        this.metrics = metrics;
        this.onOpened = onOpened;
        this.onFailed = onFailed;
        supervisor = new MemberSupervisor<>(directory.data(), StoreSettings.GROUP, settings.electionTimeout(), this);
    }

    void start() throws IOException {

        if (!directory.hasMember() && settings.peers().isEmpty()) {
            FirstStart.createAlone(settings, directory);
        } else if (directory.hasMember() && settings.backup() != null) {
            LOG.warn("the backup is not restored, because the directory has data: directory={}", settings.directory());
        }
        if (directory.hasMember()) {
            worker.execute(this::startMember);
            opened.join();
        } else {
            FirstStart search = new FirstStart(settings, directory);
            firstStart = search;
            opened.complete(true);
            askPeers(search);
        }
    }

    private void startMember() {
        try {
            id = directory.memberId();
            supervisor.start();
            opened.complete(true);
        } catch (IOException | RuntimeException | Error e) {
            if (!opened.completeExceptionally(e)) {
                onFailed(e);
            }
        }
    }

    private void askPeers(FirstStart search) {
        var unused = search.askPeers().thenAcceptAsync(survey -> onSurvey(search, survey), worker::execute);
    }

    private void onSurvey(FirstStart search, PeerTransport.Survey survey) {
        try {
            if (search.tryCreate(survey)) {
                search.close();
                firstStart = null;
                startMember();
                return;
            }
            if (++surveys % SURVEYS_BETWEEN_WARNINGS == 0) {
                LOG.warn("the store has not started yet: {}", search.problem());
            }
            worker.schedule(SURVEY_NANOS * Math.min(surveys, MAX_BACKOFF_FACTOR), () -> askPeers(search));
        } catch (IOException | RuntimeException | Error e) {
            onFailed(e);
        }
    }

    @Override
    public Replica open(MemberSupervisor.Reports reports) {
        Replica run = new Replica(settings, directory, id, metrics, reports);
        replica = run;
        onOpened.accept(hadDiverged);
        return run;
    }

    @Override
    public Optional<BooleanSupplier> peerProbe() throws IOException {
        Replica failed = replica;
        Set<String> peers = new TreeSet<>(settings.peers());
        Optional<Configuration> stored = failed != null
                ? Optional.of(failed.group.configuration())
                : Survivor.read(directory.data()).group(StoreSettings.GROUP).map(Survivor.GroupState::configuration);
        stored.stream()
                .flatMap(members -> members.members().stream())
                .filter(member -> member.id() != id)
                .forEach(member -> peers.add(member.address()));
        peers.remove(settings.address());
        if (peers.isEmpty() || settings.address().isEmpty()) {
            return Optional.empty();
        }
        withoutReplica = "the data of this member is corrupt; it is replaced once the other members have a leader";
        opened.complete(true);
        return Optional.of(() -> {
            if (failed != null) {
                return hasOtherLeader(failed.transport, peers);
            }
            try (PeerTransport transport = PeerTransport.listenWithoutNode(settings, id)) {
                return hasOtherLeader(transport, peers);
            }
        });
    }

    private boolean hasOtherLeader(PeerTransport transport, Set<String> peers) {
        return transport.survey(peers).join().replies().values().stream()
                .anyMatch(peer -> peer.leader() != 0
                        && peer.leader() != id
                        && peer.members().contains(id));
    }

    @Override
    public boolean isTemporary(Throwable failure) {
        boolean isFull = directory.disk().isCauseOf(failure);
        if (isFull) {
            withoutReplica = "the disk of this member is full; it resumes when there is space";
        }
        return isFull;
    }

    @Override
    public boolean mayResume() {
        return directory.disk().allowsStart();
    }

    @Override
    public void onFailed(Throwable cause) {
        onFailed.accept(Failures.of(cause));
        worker.execute(this::closePortAndFiles);
    }

    @Nullable Replica replica() {
        return replica;
    }

    /** Describes what keeps the member from serving, or needs attention; empty if nothing does. */
    String problem() {
        FirstStart search = firstStart;
        Replica current = replica;
        if (search != null) {
            return search.problem();
        }
        if (current == null || current.isFenced()) {
            return withoutReplica;
        }
        return current.problem();
    }

    private void closePortAndFiles() {
        FirstStart search = firstStart;
        if (search != null) {
            search.close();
        }
        supervisor.stop().ifPresent(Replica::close);
    }

    @Override
    public void close(Replica failed) {
        replica = null;
        hadDiverged = failed.hasDiverged();
        failed.close();
    }

    void close() {
        try {
            supervisor.stop().ifPresent(Replica::close); // Also ends a wait for the peers on the worker.
            worker.close();
            closePortAndFiles();
        } finally {
            directory.close();
        }
    }
}
