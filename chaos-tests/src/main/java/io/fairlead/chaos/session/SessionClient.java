package io.fairlead.chaos.session;

import io.fairlead.chaos.session.SessionClients.Door;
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
    private static final String FORGOTTEN = "was already completed or abandoned";
    private static final long LAST_THOUGHT = 500_000_000;
    private static final double CLOSES = 0.02;
    private static final double VANISHES = 0.02;
    private static final double SLEEPS = 0.02;
    private static final double MOVES = 0.05;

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
        private boolean isOver;
        private boolean isRefused;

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
    private record Connection(Door door, Session<Long> session) {}

    SessionClient(SessionClients clients, long number) {
        this.clients = clients;
        this.random = Randomness.of(clients.cluster().seed(), "session client", number);
    }

    /** Returns the number of commands that have not completed. */
    int unanswered() {
        return (int)
                commands.values().stream().filter(command -> !command.isOver).count();
    }

    void think() {
        long mean = clients.load().meanThinkTime();
        later(random.exponential((double) (clients.isRunning() ? mean : Math.min(mean, LAST_THOUGHT))));
    }

    /**
     * Wakes a client with long pauses when the workload stops, so that it completes its pending commands before the
     * liveness check times out.
     */
    void hurry() {
        if (clients.load().meanThinkTime() > LAST_THOUGHT && unanswered() > 0) {
            think();
        }
    }

    private void later(long nanos) {
        clients.cluster().scheduler().after(nanos, LABEL, this::act);
    }

    private void act() {
        Connection current = connection;
        if (current != null && !current.door().isOpen()) {
            connection = null; // The member has crashed and lost the connection's state.
        } else if (current != null) {
            remember(current);
        }
        if (!clients.isRunning()) {
            finish();
        } else if (connection != null) {
            next(connection);
        } else if (session != 0) {
            resume();
            think();
        } else {
            open();
            think();
        }
    }

    /**
     * Saves the first unanswered sequence number, which is needed to resume the session, and discards earlier commands.
     */
    private void remember(Connection current) {
        firstUnanswered = current.session().firstUnanswered();
        commands.headMap(firstUnanswered).clear();
    }

    /** Completes the pending commands, reconnecting if necessary, without sending new ones. */
    private void finish() {
        if (unanswered() > 0) {
            if (connection == null) {
                resume();
            }
            think();
        }
    }

    private void next(Connection current) {
        double choice = random.unit() / clients.restlessness();
        if ((choice -= CLOSES) < 0) {
            close(current);
        } else if ((choice -= VANISHES) < 0) {
            detach(current);
            forget();
        } else if ((choice -= SLEEPS) < 0) {
            detach(current);
            later((long) (clients.config().timeout().toNanos() * LONGEST_SLEEP_TIMEOUTS * random.unit()));
            return;
        } else if ((choice -= MOVES) < 0) {
            detach(current);
            resume();
        } else if (commands.size() < clients.config().maxUnanswered()) {
            proposeNew(current);
        }
        think();
    }

    private void open() {
        if (!opening) {
            clients.anyDoor(random).ifPresent(door -> {
                opening = true;
                BiConsumer<@Nullable Session<Long>, @Nullable Throwable> opened = (made, failure) -> {
                    if (door.isOpen()) {
                        opened(door, made);
                    }
                };
                door.group().openSession().whenComplete(opened);
                clients.cluster().scheduler().after(clients.load().patience(), LABEL, () -> opening = false);
            });
        }
    }

    private void opened(Door door, @Nullable Session<Long> made) {
        opening = false;
        if (made != null && session == 0) {
            session = made.id();
            firstUnanswered = 1;
            connection = new Connection(door, made);
        } else if (made != null) {
            made.detach();
        }
    }

    private void resume() {
        clients.anyDoor(random).ifPresent(door -> {
            Connection resumed = new Connection(door, door.group().resumeSession(session, firstUnanswered));
            connection = resumed;
            for (long sequence : List.copyOf(commands.keySet())) {
                Command command = nextAttempt(Objects.requireNonNull(commands.get(sequence)));
                commands.put(sequence, command);
                propose(resumed, command);
            }
        });
    }

    /**
     * Returns the command to send after reconnecting. A rejected command is replaced with a new one, while a command
     * that may have taken effect is retried unchanged.
     */
    private Command nextAttempt(Command command) {
        return command.isRefused ? new Command(clients.newSerial(), true) : command;
    }

    private void close(Connection current) {
        clients.cluster().trace().add(current.door().member().id(), "is asked to close", current.session());
        BiConsumer<@Nullable Void, @Nullable Throwable> closed = (none, failure) -> {};
        current.session().close().whenComplete(closed);
        forget();
    }

    private void detach(Connection current) {
        connection = null;
        current.session().detach();
    }

    private void forget() {
        connection = null;
        session = 0;
        commands = new TreeMap<>();
    }

    private void proposeNew(Connection current) {
        long next = commands.isEmpty() ? firstUnanswered : commands.lastKey() + 1;
        Command command = new Command(clients.newSerial(), false);
        commands.put(next, command);
        propose(current, command);
    }

    private void propose(Connection current, Command command) {
        BiConsumer<@Nullable Long, @Nullable Throwable> end = (result, failure) -> {
            // Ignore responses from a crashed process or an old connection.
            if (current.door().isOpen() && connection == current) {
                ended(current, command, result, failure);
            }
        };
        current.session().propose(Tally.command(command.serial)).whenComplete(end);
    }

    private void ended(Connection current, Command command, @Nullable Long result, @Nullable Throwable failure) {
        long member = current.door().member().id();
        if (result != null) {
            clients.judge().answered(member, command.serial, result);
            clients.countResult();
            command.isOver = true;
            return;
        }
        Throwable cause = failure instanceof CompletionException wrapped ? wrapped.getCause() : failure;
        if (!(cause instanceof RaftException why)) {
            clients.judge().violated("X3", "reported outcomes are correct", member, "a command ended with " + cause);
            return;
        }
        clients.cluster().trace().add(member, "rejects #" + command.serial + " of " + current.session() + ":", why);
        if (why instanceof GroupStoppedException) {
            return; // The command will be retried on another member.
        }
        if (!command.isOver
                && !command.isSubstitute
                && why instanceof OutcomeUnknownException
                && why.toString().contains(FORGOTTEN)) {
            clients.judge()
                    .violated(
                            "X6",
                            "results are kept until the client has them",
                            member,
                            "#" + command.serial + " had its result discarded: " + why);
        }
        command.isOver = true;
        if (why.effect() == Effect.NONE) {
            command.isRefused = true;
            clients.judge().refused(member, command.serial);
            clients.countRefusal();
        } else {
            clients.countUnknown();
        }
        if (why instanceof SessionExpiredException) {
            clients.countExpired();
            forget();
        }
    }

    @Override
    public String toString() {
        return "session " + session + " from " + firstUnanswered + " on, " + new ArrayList<>(commands.keySet());
    }
}
