package io.fairlead.chaos.join;

import io.fairlead.chaos.cluster.SimCluster;
import io.fairlead.chaos.cluster.SimMember;
import io.fairlead.chaos.sim.Randomness;
import io.fairlead.chaos.sim.SimDisk;
import io.fairlead.chaos.sim.SimulatedCrash;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Crashes members at their steps: before each disk operation, and before and after each message. The steps are not
 * listed but observed, so new files and messages are covered too. The chance of a crash falls with the number of times
 * that a role has reached the step, or heartbeats would attract nearly all crashes.
 */
final class StepCrashInjector {
    private static final long LABEL = 21;
    private static final long MILLIS = 1_000_000;
    private static final Pattern NUMBER = Pattern.compile("[0-9a-f]{8,}|[0-9]+");

    private final SimCluster<?> cluster;
    private final Function<SimMember<?>, Role> roles;
    private final Randomness random;
    private final double firstChance;
    private final Map<String, StepCoverage.Counts> steps = new HashMap<>();
    private final Map<String, String> pathPatterns = new HashMap<>();
    private long lastCalled;
    private boolean enabled;

    StepCrashInjector(SimCluster<?> cluster, Function<SimMember<?>, Role> roles) {
        this.cluster = cluster;
        this.roles = roles;
        this.random = Randomness.of(cluster.seed(), "step crashes");
        this.firstChance = random.logUniform(5, 80) / 1000.0;
    }

    void start() {
        enabled = true;
        for (SimMember<?> member : cluster.members().values()) {
            member.diskFaults().hook = (operation, path, bytes) -> {
                if (enabled && operation != SimDisk.Operation.READ) {
                    String pattern = pathPatterns.computeIfAbsent(
                            path, any -> NUMBER.matcher(path).replaceAll("N"));
                    beforeStep(member, "disk /" + pattern + " " + operation);
                }
            };
        }
        cluster.network().addSendObserver((message, group) -> {
            if (enabled) {
                onSend(message.from(), MessageNames.of(message));
            }
        });
        cluster.network().calls().setObserver((from, to, isRequest, content) -> {
            lastCalled = isRequest ? to : from;
            if (enabled) {
                onSend(from, MessageNames.ofCall(content));
            }
        });
    }

    void stop(StepCoverage coverage) {
        enabled = false;
        steps.forEach(coverage::addStep);
    }

    private void onSend(long from, String name) {

        SimMember<?> member = cluster.member(from);
        beforeStep(member, "send " + name + ", before");
        String after = "send " + name + ", after";
        if (countAndDecideCrash(member, after)) {
            crashAfterCurrentTask(member, after);
        }
    }

    private void beforeStep(SimMember<?> member, String step) {
        if (countAndDecideCrash(member, step)) {
            if (random.chance(0.2)) {
                cluster.leader()
                        .filter(leader -> leader != member)
                        .ifPresent(leader -> crashAfterCurrentTask(leader, "the crash of member " + member.id()));
            }
            crashAndRestart(member, step);
            throw new SimulatedCrash(step);
        }
    }

    @SuppressWarnings("EnumOrdinal") // See StepCoverage.
    private boolean countAndDecideCrash(SimMember<?> member, String step) {
        Role role = roles.apply(member);
        int column = (role == Role.OTHER && member.id() == lastCalled ? Role.CONTACTED : role).ordinal();
        StepCoverage.Counts counts = steps.computeIfAbsent(step, any -> new StepCoverage.Counts());
        boolean crashes = random.chance(firstChance / ++counts.reached[column]);
        counts.crashed[column] += crashes ? 1 : 0;
        return crashes;
    }

    private void crashAfterCurrentTask(SimMember<?> member, String step) {
        cluster.scheduler().scheduleAfter(0, LABEL, () -> crashAndRestart(member, step));
    }

    private void crashAndRestart(SimMember<?> member, String step) {
        if (random.chance(0.2)) {
            member.exitProcess("at " + step);
        } else {
            member.crash("at " + step);
        }
        cluster.scheduler().scheduleAfter(random.logUniform(MILLIS, 500 * MILLIS), LABEL, member::start);
    }
}
