package io.fairlead.chaos.kit;

import io.fairlead.chaos.FailureReport;
import io.fairlead.chaos.Scenario;
import io.fairlead.chaos.Shrinker;
import io.fairlead.chaos.Simulation;
import io.fairlead.chaos.SimulationResult;
import io.fairlead.raft.spi.StateMachine;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;

/** The JUnit extension that calls a {@link RaftSimulation} method to get its definition, and then runs each seed. */
final class RaftSimulationExtension implements ParameterResolver, InvocationInterceptor {
    private static final long MAX_SHRINK_NANOS = TimeUnit.SECONDS.toNanos(20);
    private static final Path REPORTS = Path.of("target", "chaos-reports");

    RaftSimulationExtension() {}

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == Simulated.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return new Simulated<>();
    }

    @Override
    public void interceptTestMethod(
            Invocation<@Nullable Void> invocation, ReflectiveInvocationContext<Method> method, ExtensionContext context)
            throws Throwable {
        invocation.proceed();
        RaftSimulation annotation = method.getExecutable().getAnnotation(RaftSimulation.class);
        List<Object> arguments = method.getArguments();
        if (annotation == null || arguments.size() != 1 || !(arguments.get(0) instanceof Simulated<?, ?> simulated)) {
            throw new IllegalStateException("a @RaftSimulation method must have exactly one Simulated parameter");
        }
        Scenario.Limits limits =
                new Scenario.Limits(annotation.minVoters(), annotation.maxVoters(), Scenario.Limits.NONE.kinds());
        Long singleSeed = Long.getLong("fairlead.seed");
        long start = singleSeed != null ? singleSeed : Long.getLong("fairlead.start", annotation.start());
        long seeds = singleSeed != null ? 1 : Integer.getInteger("fairlead.seeds", annotation.seeds());
        for (long seed = start; seed < start + seeds; seed++) {
            runAndShrinkOnFailure(simulated, Scenario.of(seed, limits), singleSeed != null, MAX_SHRINK_NANOS);
        }
    }

    static <M extends StateMachine<R>, R> void runAndShrinkOnFailure(
            Simulated<M, R> simulated, Scenario scenario, boolean echo, long maxShrinkNanos) {
        SimulationResult result = runScenario(simulated, scenario, echo);
        if (result.failure().isEmpty()) {
            return;
        }
        Shrinker.Shrunk shrunk =
                Shrinker.shrink(scenario, result, smaller -> runScenario(simulated, smaller, false), maxShrinkNanos);
        FailureReport report = shrunk.result().failure().orElseThrow();
        StringBuilder text = new StringBuilder("seed " + scenario.seed() + " fails: " + report.summary());
        text.append("\nto reproduce: -Dfairlead.seed=").append(scenario.seed());
        text.append("\npage: ").append(writeReport(scenario.seed(), report.page()));
        text.append("\nof ").append(scenario.plan().faults().size()).append(" faults, these reproduce the failure:");
        shrunk.scenario().plan().faults().forEach(fault -> text.append("\n  ").append(fault));
        throw new AssertionError(text.append('\n').append(report.text()).toString());
    }

    private static <M extends StateMachine<R>, R> SimulationResult runScenario(
            Simulated<M, R> simulated, Scenario scenario, boolean echo) {
        return Simulation.run(scenario, simulated.subject(scenario.load()), echo);
    }

    private static String writeReport(long seed, String page) {
        Path file = REPORTS.resolve("seed-" + seed + ".html");
        try {
            Files.createDirectories(REPORTS);
            Files.writeString(file, page);
            return file.toAbsolutePath().toString();
        } catch (IOException e) {
            return "could not be written: " + e;
        }
    }
}
