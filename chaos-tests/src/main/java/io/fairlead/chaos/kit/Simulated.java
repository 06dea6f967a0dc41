package io.fairlead.chaos.kit;

import io.fairlead.chaos.sim.Randomness;
import io.fairlead.chaos.workload.MapClients;
import io.fairlead.chaos.workload.Subject;
import io.fairlead.raft.Codec;
import io.fairlead.raft.spi.StateMachine;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Defines what a {@link RaftSimulation} runs and checks. A state machine and at least one command generator are
 * required.
 *
 * @param <M> the type of the state machine
 * @param <R> the result type of the state machine
 */
public final class Simulated<M extends StateMachine<R>, R> {
    /** A named condition that every member's state machine must satisfy. */
    record Rule<M>(String name, Predicate<M> holds) {}

    /**
     * Opens a state machine that keeps its data in a directory.
     *
     * @param <M> the type of the state machine
     */
    @FunctionalInterface
    public interface Opener<M> {
        /**
         * {@return the state machine, with the data that the directory has}
         *
         * @param directory an existing directory, which is empty at the member's first start
         * @throws Exception if the state machine cannot be opened, which fails the run
         */
        M open(Path directory) throws Exception;
    }

    private final List<Function<Randomness, ByteBuffer>> commands = new ArrayList<>();
    private final List<Rule<M>> rules = new ArrayList<>();
    private final List<Rule<M>> finalRules = new ArrayList<>();
    private @Nullable LongFunction<M> machine;
    private @Nullable Opener<M> opener;
    private boolean beginEmpty;
    private @Nullable Function<M, ?> state;
    private BiPredicate<ByteBuffer, R> resultCheck = (command, response) -> true;

    /** Creates an empty definition. A {@link RaftSimulation} method receives one as its parameter. */
    public Simulated() {}

    /**
     * Sets the factory of state machines. It is called each time a member starts or restarts.
     *
     * @param maker creates a state machine, which must start empty
     * @return this
     */
    public Simulated<M, R> machine(Supplier<M> maker) {
        machineOf(member -> maker.get());
        beginEmpty = true;
        return this;
    }

    /**
     * Like {@link #machine}, but passes the member ID to the factory. Use it for state machines that keep data across
     * restarts, for example in files.
     *
     * @param maker creates the state machine for a member ID
     * @return this
     */
    public Simulated<M, R> machineOf(LongFunction<M> maker) {
        machine = maker;
        opener = null;
        beginEmpty = false;
        return this;
    }

    /**
     * Like {@link #machine}, for a state machine on disk. Each member gets a real directory that survives its restarts.
     * The directory is emptied when the member loses its data, and deleted after the run. The state machine of a crashed
     * member is closed before the next one is opened.
     *
     * @param maker opens the state machine in a member's directory
     * @return this
     */
    public Simulated<M, R> machineIn(Opener<M> maker) {
        machine = null;
        opener = maker;
        beginEmpty = false;
        return this;
    }

    /**
     * Adds a generator of the commands that clients propose. Several generators are chosen with equal probability.
     *
     * @param maker generates a command; the command must depend only on the argument
     * @return this
     */
    public Simulated<M, R> command(Function<Randomness, ByteBuffer> maker) {
        commands.add(maker);
        return this;
    }

    /**
     * Adds a generator of typed commands, for a {@link io.fairlead.raft.spi.TypedStateMachine}.
     *
     * @param <C> the type of the commands
     * @param codec the codec of the state machine
     * @param maker generates a command; the command must depend only on the argument
     * @return this
     */
    public <C> Simulated<M, R> command(Codec<C> codec, Function<Randomness, C> maker) {
        return command(random -> {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            try {
                codec.write(maker.apply(random), new DataOutputStream(bytes));
            } catch (IOException e) {
                throw new UncheckedIOException("a generated command cannot be serialized", e);
            }
            return ByteBuffer.wrap(bytes.toByteArray());
        });
    }

    /**
     * Adds an invariant that must hold on every member after each batch of commands and each restored snapshot.
     *
     * @param name a one-line name for the report, such as {@code money is neither made nor lost}
     * @param rule the condition; it must not change the state machine
     * @return this
     */
    public Simulated<M, R> always(String name, Predicate<M> rule) {
        rules.add(new Rule<>(name, rule));
        return this;
    }

    /**
     * Adds a rule that must hold on every member after the faults have ended and all members have caught up.
     *
     * @param name a one-line name for the report
     * @param rule the condition; it must not change the state machine
     * @return this
     */
    public Simulated<M, R> finallyHolds(String name, Predicate<M> rule) {
        finalRules.add(new Rule<>(name, rule));
        return this;
    }

    /**
     * Sets the function that returns a member's state for comparison. Members that have applied the same entries must
     * have equal states. The value must implement {@code equals} and must not change later. Use an immutable copy or a
     * digest, for example.
     *
     * @param stateOf returns the state, or null to skip this comparison; it must not change the state machine
     * @return this
     */
    public Simulated<M, R> sameState(Function<M, ?> stateOf) {
        state = stateOf;
        return this;
    }

    /**
     * Sets the check for the results that clients receive. By default, all results are accepted.
     *
     * @param allowed receives a command and its result, and returns whether the result is valid
     * @return this
     */
    public Simulated<M, R> checkResults(BiPredicate<ByteBuffer, R> allowed) {
        resultCheck = allowed;
        return this;
    }

    /**
     * @param allowed as for the new name
     * @return the same as the new name
     * @deprecated Use {@link #checkResults(BiPredicate)}.
     */
    @Deprecated
    public Simulated<M, R> answers(BiPredicate<ByteBuffer, R> allowed) {
        return checkResults(allowed);
    }

    /** Throws unless a state machine and at least one command generator are defined. */
    void requireComplete() {
        if ((machine == null && opener == null) || commands.isEmpty()) {
            throw new IllegalStateException("incomplete simulation: call machine(...) and at least one command(...)");
        }
    }

    /**
     * Creates the subject for {@link io.fairlead.chaos.Simulation#run(io.fairlead.chaos.Scenario, Subject, boolean)},
     * for callers that run scenarios directly. Create a new subject for each run.
     *
     * @param load the number of clients and their request rate
     * @return the state machine and the clients of one run
     */
    public Subject<R> subject(MapClients.Load load) {
        requireComplete();
        StateMachineChecker<M, R> checker = new StateMachineChecker<>(this);
        MachineFactory<M, R> machines = new MachineFactory<>(this, checker);
        return new Subject<>(machines::open, cluster -> new TestKitClients<>(cluster, load, this, checker, machines));
    }

    /** Returns whether new state machines start empty, so that extra instances can be created for diagnosis. */
    boolean machinesBeginEmpty() {
        return beginEmpty;
    }

    @Nullable Opener<M> opener() {
        return opener;
    }

    M newMachine(long member) {
        return Objects.requireNonNull(machine).apply(member);
    }

    ByteBuffer newCommand(Randomness random) {
        return random.pick(commands).apply(random);
    }

    @Nullable Object stateOf(M instance) {
        Function<M, ?> function = state;
        return function == null ? null : function.apply(instance);
    }

    boolean isValidResult(ByteBuffer command, R response) {
        return resultCheck.test(command, response);
    }

    List<Rule<M>> rules() {
        return rules;
    }

    List<Rule<M>> finalRules() {
        return finalRules;
    }
}
