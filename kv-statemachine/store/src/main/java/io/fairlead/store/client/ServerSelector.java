package io.fairlead.store.client;

import io.fairlead.kv.KvResult;
import io.fairlead.kv.remote.ServerState;
import io.fairlead.kv.remote.StoreProbe;
import io.fairlead.raft.spi.Worker;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a connection to one server that reaches a majority. It probes that server regularly, and looks for another as
 * soon as a probe fails or is late. The old connection stays until another server has responded, so that a false alarm
 * fails nothing.
 *
 * <p>With numbered writes, a move fails nothing either, so it then makes a few attempts in each term to find the leader.
 *
 * <p><b>Threads:</b> any thread may call the public methods. The rest runs on the event loop.
 */
public final class ServerSelector {
    private static final Duration MIN_SEARCH_DELAY = Duration.ofMillis(100);
    private static final int MAX_BACKOFF_FACTOR = 5;

    /** Behind one address for three servers, this finds the leader 96 times in 100. */
    private static final int LEADER_SEARCHES = 8;

    /** How long each silent connection delays the next one to its endpoint, which may reach another server. */
    private static final Duration CONNECTION_SPACING = Duration.ofMillis(250);

    /** A probe that takes this long costs its connection, which may be broken without either side knowing. */
    private static final Duration CONNECTION_TIMEOUT = Duration.ofSeconds(10);

    private final Connector connector;
    private final Options options;
    private final Listener listener;
    private final RemoteWatches watches;
    private final WriteSession writes;
    private final List<Endpoint> endpoints;
    private final List<Candidate> candidates = new ArrayList<>();
    private final Map<Endpoint, String> problems = new HashMap<>();
    private final Map<Endpoint, Integer> turns = new HashMap<>();
    private ServerState state = ServerState.getDefaultInstance();
    private Worker.Timer nextSearch = () -> {};
    private int leaderSearches;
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
        private final boolean isReady;
        private final Optional<KvResult> rejection;

        private Selection(Candidate candidate, boolean isReady, Optional<KvResult> rejection) {
            this.candidate = candidate;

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
            connector.execute(() -> candidate.link.start(call));
        }
    }

    /** Creates a selector. Each client starts with another server, so that they share the load. */
    public ServerSelector(Connector connector, Options options, RemoteWatches watches, Listener listener) {
        this.connector = connector;
        this.options = options;
        this.watches = watches;
        this.listener = listener;
        writes = new WriteSession(connector, this::check);
        endpoints = new ArrayList<>(options.endpoints());
        Collections.shuffle(endpoints);
    }

    /** Returns the sender of numbered writes, which follows the selected server. */
    public WriteSession writes() {
        return writes;
    }

    /** Makes further calls use the new token. */
    public void onTokenChanged() {
        connector.execute(() -> List.copyOf(candidates).forEach(candidate -> candidate.link.onTokenChanged()));
        watches.onTokenChanged();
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
        if (isReady() && leaderSearches-- <= 0) {
            return;
        }
        position = (position + 1) % endpoints.size();
        int round = 2 * Math.max(2, endpoints.size());
        attempts = Math.min(attempts + 1, MAX_BACKOFF_FACTOR * round);
        searchAfter(MIN_SEARCH_DELAY.multipliedBy(Math.max(1, attempts / round)));
        Endpoint endpoint = endpoints.get(position);
        List<Candidate> open = candidates.stream()
                .filter(each -> each.endpoint.equals(endpoint))
                .toList();
        List<Candidate> silent = open.stream().filter(each -> each.isProbing).toList();
        long spacing = CONNECTION_SPACING.toNanos() * endpoints.size() * Math.max(1, silent.size() - 1);
        // A slow handshake must be able to finish, so a silent connection is not replaced, but gets a competitor.
        if (silent.stream().anyMatch(each -> System.nanoTime() - each.probedNanos < spacing)) {
            leaderSearches += isReady() ? 1 : 0;
        } else if (endpoints.size() == 1 || silent.size() == open.size()) {
            Candidate added = new Candidate(endpoint);
            candidates.add(added);
            added.probe();
        }
        if (!isReady()) {
            open.forEach(Candidate::probe);
        }
    }

    private void searchAfter(Duration delay) {
        nextSearch.cancel();
        nextSearch = connector.schedule(delay, this::search);
    }

    private boolean isSelected(Candidate candidate) {
        Selection current = selection;
        return current != null && current.candidate == candidate;
    }

    private void onReady(Candidate ready, ServerState next, long knownRevision) {
        boolean wasReady = isReady();
        if (wasReady && !isSelected(ready) && !(next.getIsLeader() && next.getHistoryId() == state.getHistoryId())) {
            ready.disconnect();
            return;
        }
        boolean continuesHistory = listener.onReady(ready.endpoint, next, knownRevision);
        writes.onState(next, continuesHistory);
        boolean isChange = !isSelected(ready)
                || !wasReady
                || next.getTerm() != state.getTerm()
                || next.hasNumberedWrites() != state.hasNumberedWrites();
        state = next;
        selection = new Selection(ready, true, Optional.empty());
        writes.use(ready.link);
        if (isChange) {
            attempts = 0;
            problems.clear();
            position = endpoints.indexOf(ready.endpoint);
            List.copyOf(candidates).stream().filter(other -> other != ready).forEach(Candidate::disconnect);
            leaderSearches =
                    next.getIsLeader() || !next.hasNumberedWrites() ? 0 : Math.max(LEADER_SEARCHES, endpoints.size());
            searchAfter(Duration.ZERO);
        }
        watches.use(ready.link, continuesHistory);
        nextProbe.cancel();
        nextProbe = connector.schedule(options.interval(), ready::probe);
    }

    /** {@code replacement} is the candidate as a server for local reads; null if it cannot serve any. */
    private void onProblem(Candidate candidate, String reason, @Nullable Selection replacement) {
        boolean wasReady = isReady();
        if (wasReady && !isSelected(candidate)) {
            return;
        }
        problems.put(candidate.endpoint, candidate.endpoint + ": " + reason);
        problem = problems.values().stream().sorted().collect(Collectors.joining("; "));
        if (selection == null || isSelected(candidate)) {
            selection = replacement;
            // A server that rejects the token still tells what became of the writes in flight.
            writes.use(replacement != null && replacement.rejection.isPresent() ? candidate.link : null);
        }
        if (wasReady) {
            watches.use(null, true);
            nextProbe.cancel();
            attempts = 0;
            searchAfter(Duration.ZERO);
        }
    }

    /** A connection to an endpoint. */
    private final class Candidate {
        private final Endpoint endpoint;
        private final ServerLink link;
        private boolean isProbing;
        private long probedNanos;

        Candidate(Endpoint endpoint) {
            this.endpoint = endpoint;
            int turn = turns.merge(endpoint, ThreadLocalRandom.current().nextInt(), (last, first) -> last + 1);
            link = new ServerLink(connector.open(endpoint, turn, (lost, reason) -> onLost(reason)));
        }

        void probe() {
            if (!isProbing && candidates.contains(this)) {
                isProbing = true;
                probedNanos = System.nanoTime();
                link.start(new Probe());
            }
        }

        private void onLost(String reason) {
            if (candidates.contains(this)) {
                onProblem(this, reason, null);
                disconnect();
            }
        }

        void disconnect() {
            candidates.remove(this);
            GrpcConnection old = link.connection;
            old.retire("the connection to " + endpoint + " has ended");
            connector.schedule(options.interval(), old::failRecoverableWrites);
            connector.schedule(options.requestTimeout(), () -> old.close("no response"));
        }

        private final class Probe extends GrpcCall {
            private final long knownRevision = listener.revision();
            private Worker.Timer timer;

            Probe() {
                super(UnaryCall.SERVICE + "Probe", options.probe());
                timer = connector.schedule(options.interval(), this::onLate);
            }

            private void onLate() {
                timer = connector.schedule(CONNECTION_TIMEOUT, () -> onLost("no response"));
                onProblem(
                        Candidate.this,
                        "no response within " + options.interval().toMillis() + " ms",
                        null);
            }

            /** Returns false if the connection was given up in the meantime. */
            private boolean finish() {
                timer.cancel();
                isProbing = false;
                return candidates.contains(Candidate.this);
            }

            @Override
            boolean isStreaming() {
                return false;
            }

            @Override
            void onMessage(byte[] message) throws IOException {
                ServerState response = ServerState.parseFrom(message);
                if (finish()) {
                    onReady(Candidate.this, response, knownRevision);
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
                onProblem(Candidate.this, reason, new Selection(Candidate.this, false, status.toRejection()));
                if (!isSelected(Candidate.this) && (isReady() || endpoints.size() == 1)) {
                    disconnect(); // The next connection may reach another server behind the same name.
                }
            }
        }
    }
}
