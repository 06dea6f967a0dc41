package io.fairlead.chaos.session;

import io.fairlead.chaos.session.SessionClients.Endpoint;
import io.fairlead.chaos.sim.Randomness;
import io.fairlead.raft.GroupStoppedException;
import io.fairlead.raft.OutcomeUnknownException;
import io.fairlead.raft.RaftException;
import io.fairlead.raft.RaftException.Effect;
import io.fairlead.raft.SessionExpiredException;
import io.fairlead.raft.session.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A session client that survives the crash of its member. It keeps its session ID and its commands from the first
 * unanswered one, and resumes them on another member. At random it also switches members, stays idle beyond the session
 * timeout, or opens a new session.
 *
 * <p><b>Threads:</b> one.
 */
final class SessionClient {
    static final int LONGEST_SLEEP_TIMEOUTS = 2;

    private static final long LABEL = 11;
    private static final String RESULT_DISCARDED_MESSAGE = "was already completed or abandoned";
    private static final long MAX_PAUSE_AFTER_STOP = 500_000_000;
    private static final double CLOSE_PROBABILITY = 0.02;
    private static final double ABANDON_PROBABILITY = 0.02;
    private static final double SLEEP_PROBABILITY = 0.02;
    private static final double MOVE_PROBABILITY = 0.05;

    private final SessionClients clients;
    private final Randomness random;

    private @Nullable Connection connection;
    private boolean opening;
    private long session;
    private long firstUnanswered;
    /** The session's commands by sequence number, starting at the first one without a response. */
    private TreeMap<Long, Command> commands = new TreeMap<>();

    /** The client's record of one command in its session. */
    private static final class Command {
        private final long serial;
        private boolean isCompleted;
        private boolean isRejected;

        /**
         * Whether this command reuses the sequence number of a rejected one. The group may already consider that number
         * completed.
         */
        private final boolean isSubstitute;

        Command(long serial, boolean isSubstitute) {
            this.serial = serial;
            this.isSubstitute = isSubstitute;
        }
    }

    /**
     * A session's connection to one process run of a member. Its responses are ignored after the client disconnects.
     */
    private record Connection(Endpoint endpoint, Session<Long> session) {}

    SessionClient(SessionClients clients, long number) {
        this.clients = clients;
        this.random = Randomness.of(clients.cluster().seed(), "session client", number);
    }

    /** Returns the number of commands that have not completed. */
    int pendingCommandCount() {
        return (int) commands.values().stream()
                .filter(command -> !command.isCompleted)
                .count();
    }

    void scheduleNextRequest() {
        long mean = clients.loadSettings().meanThinkTime();
        scheduleAction(
                random.exponential((double) (clients.isRunning() ? mean : Math.min(mean, MAX_PAUSE_AFTER_STOP))));
    }

    /**
     * Wakes a client with long pauses when the workload stops, so that it completes its pending commands before the
     * liveness check times out.
     */
    void wakeIfPending() {
        if (clients.loadSettings().meanThinkTime() > MAX_PAUSE_AFTER_STOP && pendingCommandCount() > 0) {
            scheduleNextRequest();
        }
    }

    private void scheduleAction(long nanos) {
        clients.cluster().scheduler().scheduleAfter(nanos, LABEL, this::performNextAction);
    }

    private void performNextAction() {
        Connection current = connection;
        if (current != null && !current.endpoint().isOpen()) {
            connection = null; // The member has crashed and lost the connection's state.
        } else if (current != null) {
            saveFirstUnansweredSequence(current);
        }
        if (!clients.isRunning()) {
            finishPendingCommands();
        } else if (connection != null) {
            performRandomAction(connection);
        } else if (session != 0) {
            resumeSession();
            scheduleNextRequest();
        } else {
            openSession();
            scheduleNextRequest();
        }
    }

    /**
     * Saves the first unanswered sequence number, which is needed to resume the session, and discards earlier commands.
     */
    private void saveFirstUnansweredSequence(Connection current) {
        firstUnanswered = current.session().firstPendingSequence();
        commands.headMap(firstUnanswered).clear();
    }

    /** Completes the pending commands, reconnecting if necessary, without sending new ones. */
    private void finishPendingCommands() {
        if (pendingCommandCount() > 0) {
            if (connection == null) {
                resumeSession();
            }
            scheduleNextRequest();
        }
    }

    private void performRandomAction(Connection current) {
        double choice = random.unit() / clients.sessionChurnFactor();
        if ((choice -= CLOSE_PROBABILITY) < 0) {
            closeSession(current);
        } else if ((choice -= ABANDON_PROBABILITY) < 0) {
            detachSession(current);
            discardSession();
        } else if ((choice -= SLEEP_PROBABILITY) < 0) {
            detachSession(current);
            scheduleAction((long) (clients.config().timeout().toNanos() * LONGEST_SLEEP_TIMEOUTS * random.unit()));
            return;
        } else if ((choice -= MOVE_PROBABILITY) < 0) {
            detachSession(current);
            resumeSession();
        } else if (commands.size() < clients.config().maxInflightCommands()) {
            proposeNewCommand(current);
        }
        scheduleNextRequest();
    }

    private void openSession() {
        if (!opening) {
            clients.randomEndpoint(random).ifPresent(endpoint -> {
                opening = true;
                BiConsumer<@Nullable Session<Long>, @Nullable Throwable> opened = (created, failure) -> {
                    if (endpoint.isOpen()) {
                        onSessionOpened(endpoint, created);
                    }
                };
                endpoint.group().openSession().whenComplete(opened);
                clients.cluster()
                        .scheduler()
                        .scheduleAfter(clients.loadSettings().patience(), LABEL, () -> opening = false);
            });
        }
    }

    private void onSessionOpened(Endpoint endpoint, @Nullable Session<Long> created) {
        opening = false;
        if (created != null && session == 0) {
            session = created.id();
            firstUnanswered = 1;
            connection = new Connection(endpoint, created);
        } else if (created != null) {
            created.detach();
        }
    }

    private void resumeSession() {
        clients.randomEndpoint(random).ifPresent(endpoint -> {
            Connection resumed = new Connection(endpoint, endpoint.group().resumeSession(session, firstUnanswered));
            connection = resumed;
            for (long sequence : List.copyOf(commands.keySet())) {
                Command command = commandToResend(Objects.requireNonNull(commands.get(sequence)));
                commands.put(sequence, command);
                propose(resumed, command);
            }
        });
    }

    /**
     * Returns the command to send after reconnecting. A rejected command is replaced with a new one, while a command
     * that may have taken effect is retried unchanged.
     */
    private Command commandToResend(Command command) {
        return command.isRejected ? new Command(clients.newSerial(), true) : command;
    }

    private void closeSession(Connection current) {
        clients.cluster().trace().recordEvent(current.endpoint().member().id(), "is asked to close", current.session());
        BiConsumer<@Nullable Void, @Nullable Throwable> closed = (none, failure) -> {};
        current.session().close().whenComplete(closed);
        discardSession();
    }

    private void detachSession(Connection current) {
        connection = null;
        current.session().detach();
    }

    private void discardSession() {
        connection = null;
        session = 0;
        commands = new TreeMap<>();
    }

    private void proposeNewCommand(Connection current) {
        long next = commands.isEmpty() ? firstUnanswered : commands.lastKey() + 1;
        Command command = new Command(clients.newSerial(), false);
        commands.put(next, command);
        propose(current, command);
    }

    private void propose(Connection current, Command command) {
        BiConsumer<@Nullable Long, @Nullable Throwable> end = (result, failure) -> {
            // Ignore responses from a crashed process or an old connection.
            if (current.endpoint().isOpen() && connection == current) {
                onResponse(current, command, result, failure);
            }
        };
        current.session().propose(CounterMachine.encodeCommand(command.serial)).whenComplete(end);
    }

    private void onResponse(Connection current, Command command, @Nullable Long result, @Nullable Throwable failure) {
        long member = current.endpoint().member().id();
        if (result != null) {
            clients.checker().checkResult(member, command.serial, result);
            clients.countAcknowledged();
            command.isCompleted = true;
            return;
        }
        Throwable cause = failure instanceof CompletionException wrapped ? wrapped.getCause() : failure;
        if (!(cause instanceof RaftException reason)) {
            clients.checker()
                    .reportViolation("X3", "reported outcomes are correct", member, "a command ended with " + cause);
            return;
        }
        clients.cluster()
                .trace()
                .recordEvent(member, "rejects #" + command.serial + " of " + current.session() + ":", reason);
        if (reason instanceof GroupStoppedException) {
            return; // The command will be retried on another member.
        }
        if (!command.isCompleted
                && !command.isSubstitute
                && reason instanceof OutcomeUnknownException
                && reason.toString().contains(RESULT_DISCARDED_MESSAGE)) {
            clients.checker()
                    .reportViolation(
                            "X6",
                            "results are kept until the client has them",
                            member,
                            "#" + command.serial + " had its result discarded: " + reason);
        }
        command.isCompleted = true;
        if (reason.effect() == Effect.NONE) {
            command.isRejected = true;
            clients.checker().recordRejection(member, command.serial);
            clients.countRejection();
        } else {
            clients.countUnknownOutcome();
        }
        if (reason instanceof SessionExpiredException) {
            clients.countExpiredSession();
            discardSession();
        }
    }

    @Override
    public String toString() {
        return "session " + session + " from " + firstUnanswered + " on, " + new ArrayList<>(commands.keySet());
    }
}
