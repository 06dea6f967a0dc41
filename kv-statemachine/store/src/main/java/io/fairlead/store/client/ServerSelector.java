package io.fairlead.store.client;

import io.fairlead.kv.KvResult;
import io.fairlead.kv.remote.ServerState;
import io.fairlead.kv.remote.StoreProbe;
import io.fairlead.raft.spi.Worker;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a connection to one server that reaches a majority. It probes that server regularly, and looks for another as
 * soon as a probe fails or is late. The old connection stays until another server has responded, so that a false alarm
 * fails nothing.
 *
 * <p><b>Threads:</b> any thread may call the public methods. The rest runs on the event loop.
 */
public final class ServerSelector {
    private static final Duration MIN_SEARCH_DELAY = Duration.ofMillis(100);
    private static final int MAX_BACKOFF_FACTOR = 5;

    /** A probe that takes this long costs its connection, which may be broken without either side knowing. */
    private static final Duration CONNECTION_TIMEOUT = Duration.ofSeconds(10);

    private final Connector connector;
    private final Options options;
    private final Listener listener;
    private final RemoteWatches watches;
    private final List<Candidate> candidates;
    private Worker.Timer nextProbe = () -> {};
    private int attempts;
    private int position;
    private volatile @Nullable Selection selection;
    private volatile String problem = "no server has responded yet";

    /**
     * The settings.
     *
     * @param interval the time between two probes, and after which a probe is late
     * @param requestTimeout how long a write may wait for the response of a server that is no longer used
     */
    public record Options(List<Endpoint> endpoints, StoreProbe probe, Duration interval, Duration requestTimeout) {}

    /** Follows the selected server. <b>Threads:</b> the event loop. */
    public interface Listener {
        /** Returns the newest revision that the client has seen. */
        long revision();

        /**
         * Called after each successful probe, before the server gets further requests.
         *
         * @param knownRevision the {@link #revision} when the probe was sent
         * @return whether the server continues the history that the client has seen
         */
        boolean onReady(Endpoint server, ServerState state, long knownRevision);
    }

    /** The server to use. One that is not ready can still serve local reads. */
    public final class Selection {
        private final Candidate candidate;
        private final GrpcConnection connection;
        private final boolean isReady;
        private final Optional<KvResult> rejection;

        private Selection(
                Candidate candidate, GrpcConnection connection, boolean isReady, Optional<KvResult> rejection) {
            this.candidate = candidate;
            this.connection = connection;
            this.isReady = isReady;
            this.rejection = rejection;
        }

        /** Returns whether the latest probe has succeeded in time. */
        public boolean isReady() {
            return isReady;
        }

        /** Returns why the server has rejected the probe, such as for an invalid token. */
        public Optional<KvResult> rejection() {
            return rejection;
        }

        /** Starts a call. */
        public void start(UnaryCall call) {
            connector.execute(() -> connection.start(call));
        }
    }

    /** Creates a selector. Each client prefers other servers, so that they share the load. */
    public ServerSelector(Connector connector, Options options, RemoteWatches watches, Listener listener) {
        this.connector = connector;
        this.options = options;
        this.watches = watches;
        this.listener = listener;
        // A single name may stand for all servers, so a second connection must be possible while the first one hangs.
        int copies = options.endpoints().size() == 1 ? 2 : 1;
        candidates = new ArrayList<>(Collections.nCopies(copies, options.endpoints()).stream()
                .flatMap(List::stream)
                .map(Candidate::new)
                .toList());
        Collections.shuffle(candidates);
    }

    /** Starts to look for a server. */
    public void start() {
        connector.execute(this::search);
    }

    /** Returns the server to use; null if none responds. */
    public @Nullable Selection selection() {
        return selection;
    }

    /** Returns whether a server is ready. */
    public boolean isReady() {
        Selection current = selection;
        return current != null && current.isReady;
    }

    /** Describes why no server is ready; empty if one is. */
    public String problem() {
        return isReady() ? "" : problem;
    }

    /** Probes the selected server now, because a call has failed. */
    public void check() {
        connector.execute(() -> {
            Selection current = selection;
            if (current != null && current.isReady) {
                current.candidate.probe();
            }
        });
    }

    private void search() {
        position = (position + 1) % candidates.size();
        attempts = Math.min(attempts + 1, 2 * MAX_BACKOFF_FACTOR * candidates.size());
        scheduleProbe(MIN_SEARCH_DELAY.multipliedBy(Math.max(1, attempts / (2 * candidates.size()))), this::search);
        candidates.get(position).probe();
    }

    private void scheduleProbe(Duration delay, Runnable probe) {
        nextProbe.cancel();
        nextProbe = connector.schedule(delay, probe);
    }

    private void onReady(Candidate ready, GrpcConnection connection, ServerState state, long knownRevision) {
        boolean continuesHistory = listener.onReady(ready.endpoint, state, knownRevision);
        selection = new Selection(ready, connection, true, Optional.empty());
        attempts = 0;
        position = candidates.indexOf(ready);
        for (Candidate candidate : candidates) {
            candidate.problem = "";
            if (candidate != ready) {
                candidate.disconnect();
            }
        }
        watches.use(connection, continuesHistory);
        scheduleProbe(options.interval(), ready::probe);
    }

    /** {@code replacement} is the candidate as a server for local reads; null if it cannot serve any. */
    private void onProblem(Candidate candidate, String reason, @Nullable Selection replacement) {
        boolean wasReady = isReady();
        candidate.problem = candidate.endpoint + ": " + reason;
        problem = candidates.stream()
                .map(each -> each.problem)
                .filter(text -> !text.isEmpty())
                .distinct()
                .sorted()
                .collect(Collectors.joining("; "));
        Selection current = selection;
        if (current == null || current.candidate == candidate) {
            selection = replacement;
        }
        if (wasReady) {
            watches.use(null, true);
            scheduleProbe(Duration.ZERO, this::search);
        }
    }

    /** An endpoint. While a server is ready, no other one has a connection. */
    private final class Candidate {
        private final Endpoint endpoint;
        private int turn = ThreadLocalRandom.current().nextInt();
        private @Nullable GrpcConnection connection;
        private @Nullable Probe probe;
        private String problem = "";

        Candidate(Endpoint endpoint) {
            this.endpoint = endpoint;
        }

        void probe() {
            if (probe == null) {
                GrpcConnection open = connection == null ? connector.open(endpoint, turn++, this::onLost) : connection;
                connection = open;
                probe = new Probe(open);
                open.start(probe);
            }
        }

        private void onLost(GrpcConnection lost, String reason) {
            if (lost.equals(connection)) {
                onProblem(this, reason, null);
                disconnect();
            }
        }

        void disconnect() {
            GrpcConnection old = connection;
            connection = null;
            probe = null;
            if (old != null) {
                old.retire("the connection to " + endpoint + " has ended");
                connector.schedule(options.interval(), old::failRecoverableWrites);
                connector.schedule(options.requestTimeout(), () -> old.close("no response"));
            }
        }

        private final class Probe extends GrpcCall {
            private final GrpcConnection probed;
            private final long knownRevision = listener.revision();
            private Worker.Timer timer;

            Probe(GrpcConnection probed) {
                super(UnaryCall.SERVICE + "Probe", options.probe());
                this.probed = probed;
                timer = connector.schedule(options.interval(), this::onLate);
            }

            private void onLate() {
                timer = connector.schedule(CONNECTION_TIMEOUT, () -> onLost(probed, "no response"));
                onProblem(
                        Candidate.this,
                        "no response within " + options.interval().toMillis() + " ms",
                        null);
            }

            /** Returns false if the connection was given up in the meantime. */
            private boolean finish() {
                timer.cancel();
                boolean isCurrent = probe == this;
                if (isCurrent) {
                    probe = null;
                }
                return isCurrent;
            }

            @Override
            boolean isStreaming() {
                return false;
            }

            @Override
            void onMessage(byte[] message) throws IOException {
                ServerState state = ServerState.parseFrom(message);
                if (finish()) {
                    onReady(Candidate.this, probed, state, knownRevision);
                }
            }

            @Override
            void onFailed(CallStatus status) {
                if (!finish()) {
                    return;
                }
                String reason = status.code() == CallStatus.UNIMPLEMENTED
                        ? "this is not a Fairlead server with feature level 4 or later"
                        : status.message().replace("etcdserver: ", "");
                onProblem(Candidate.this, reason, new Selection(Candidate.this, probed, false, status.toRejection()));
                Selection current = selection;
                if (current != null
                        && current.candidate != Candidate.this
                        && options.endpoints().size() == 1) {
                    disconnect(); // The next connection may reach another server behind the same name.
                }
            }
        }
    }
}
