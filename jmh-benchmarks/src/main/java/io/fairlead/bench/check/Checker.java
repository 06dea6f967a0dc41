package io.fairlead.bench.check;

import io.fairlead.chaos.check.KvModel;
import io.fairlead.chaos.check.LinearizabilityChecker;
import io.fairlead.chaos.check.Operation;
import io.fairlead.chaos.check.Verdict;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures the time per operation to check a history for linearizability. The history has 10,000 operations on 20 keys,
 * of which 2% have an unknown outcome. Each operation takes effect at a random time between its start and end.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(1)
public class Checker {
    private static final int CALLS = 10_000;
    private static final int KEYS = 20;
    private static final int MAX_DELAY = 1_000;
    private static final int UNKNOWN_ONE_IN = 50;

    /** The number of concurrent clients. */
    @Param({"4", "16"})
    public int clients;

    private final LinearizabilityChecker<Long, KvModel.Input, KvModel.Output> checker =
            new LinearizabilityChecker<>(new KvModel());
    private List<Operation<KvModel.Input, KvModel.Output>> history = List.of();

    /** An operation with its start time, linearization point and end time. */
    private record Call(long client, KvModel.Input input, long start, long effect, long end) {}

    /** Generates the history, which is the same in every run. */
    @Setup
    public void makeHistory() {
        SplittableRandom random = new SplittableRandom(clients);
        List<Call> calls = new ArrayList<>();
        long[] free = new long[clients];
        for (int i = 0; i < CALLS; i++) {
            int client = i % clients;
            long start = free[client] + 1 + random.nextInt(MAX_DELAY / 10);
            long effect = start + random.nextInt(MAX_DELAY);
            long end = effect + 1 + random.nextInt(MAX_DELAY);
            free[client] = end;
            calls.add(new Call(client, randomInput(random, i), start, effect, end));
        }
        calls.sort(Comparator.comparingLong(Call::effect));
        long[] registers = new long[KEYS];
        history = new ArrayList<>();
        for (Call call : calls) {
            long result = applyOperation(registers, call.input());
            boolean completed = random.nextInt(UNKNOWN_ONE_IN) != 0;
            history.add(new Operation<>(
                    call.client(),
                    call.input(),
                    completed ? new KvModel.Output(result) : null,
                    completed ? Operation.Outcome.OK : Operation.Outcome.UNKNOWN,
                    call.start(),
                    completed ? call.end() : Long.MAX_VALUE));
        }
    }

    private static KvModel.Input randomInput(SplittableRandom random, int number) {
        int key = random.nextInt(KEYS);
        return switch (random.nextInt(3)) {
            case 0 -> KvModel.Input.get(key);
            case 1 -> KvModel.Input.put(key, number);
            default -> KvModel.Input.cas(key, random.nextInt(number + 1), number);
        };
    }

    private static long applyOperation(long[] registers, KvModel.Input input) {
        int key = (int) input.key();
        if (input.kind() == KvModel.Kind.GET) {
            return registers[key];
        }
        boolean takesEffect = input.kind() == KvModel.Kind.PUT || registers[key] == input.expected();
        if (takesEffect) {
            registers[key] = input.value();
        }
        return takesEffect ? 1 : 0;
    }

    /** Checks the history for linearizability. */
    @Benchmark
    @OperationsPerInvocation(CALLS)
    public Verdict judge() {
        Verdict verdict = checker.check(history);
        if (!(verdict instanceof Verdict.Linearizable)) {
            throw new IllegalStateException(verdict.toString());
        }
        return verdict;
    }
}
