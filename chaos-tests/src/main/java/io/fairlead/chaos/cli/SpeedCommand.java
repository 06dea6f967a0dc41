package io.fairlead.chaos.cli;

import io.fairlead.chaos.Scenario;
import io.fairlead.chaos.SimulationSpeed;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The {@code chaos speed} command, which measures the simulator's speed on one core. */
@Command(
        name = "speed",
        mixinStandardHelpOptions = true,
        description = "Measures the speed of the simulator on one core: first with fault-free clusters under"
                + " moderate load, then with ordinary seeds.")
final class SpeedCommand implements Callable<Integer> {
    @Spec
    @SuppressWarnings("NullAway.Init")
    private CommandSpec spec;

    @Option(
            names = "--seconds",
            paramLabel = "N",
            defaultValue = "10",
            description = "CPU seconds per measurement (default: ${DEFAULT-VALUE}).")
    private int seconds;

    @Option(
            names = "--warm-up",
            paramLabel = "N",
            defaultValue = "20",
            description = "Seconds of JIT warm-up before the first measurement (default: ${DEFAULT-VALUE}). Each"
                    + " later measurement warms up for a quarter of this time.")
    private int warmUp;

    @Override
    public Integer call() {
        if (seconds < 1) {
            throw new ParameterException(spec.commandLine(), "--seconds must be at least 1, not " + seconds);
        }
        long warmUpNanos = TimeUnit.SECONDS.toNanos(warmUp);
        measureModerateLoad(5, 50, warmUpNanos);
        measureModerateLoad(3, 50, warmUpNanos / 4);
        measureModerateLoad(3, 100, warmUpNanos / 4);
        measureModerateLoad(5, 100, warmUpNanos / 4);
        measureAndPrint("ordinary", Scenario::of, warmUpNanos / 4);
        return 0;
    }

    private void measureModerateLoad(int voters, int calls, long warmUpNanos) {
        measureAndPrint(voters + " voters", seed -> Scenario.moderate(seed, voters, calls), warmUpNanos);
    }

    private void measureAndPrint(String name, LongFunction<Scenario> scenarios, long warmUpNanos) {
        SimulationSpeed speed = SimulationSpeed.measure(scenarios, warmUpNanos, seconds);
        System.out.printf("%-10s %s%n", name, speed);
    }
}
