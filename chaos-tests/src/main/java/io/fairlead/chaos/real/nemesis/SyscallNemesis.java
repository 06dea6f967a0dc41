package io.fairlead.chaos.real.nemesis;

import io.fairlead.chaos.real.Cluster;
import io.fairlead.chaos.real.Member;
import io.fairlead.chaos.real.Nemesis;
import io.fairlead.chaos.real.Shell;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/** Attaches strace to members to delay or fail some of their system calls. */
final class SyscallNemesis implements Nemesis {
    private static final long TIMEOUT_SECONDS = 10;

    private final String description;
    private final String injection;
    private final boolean isFatal;
    private final List<Process> tracers = new ArrayList<>();

    /**
     * Creates a nemesis for one system call fault.
     *
     * @param description the description for the report
     * @param injection the value of strace's {@code inject} option
     * @param isFatal whether a member is expected to exit because of the fault
     */
    SyscallNemesis(String description, String injection, boolean isFatal) {
        this.description = description;
        this.injection = injection;
        this.isFatal = isFatal;
    }

    @Override
    public Optional<String> prepareCluster(Cluster cluster) {
        return Shell.findMissingProgram("strace");
    }

    @Override
    public String inject(Cluster cluster, RandomGenerator random) throws Exception {
        List<Member> chosen = TargetSelector.ANY.chooseMembers(cluster, random);
        for (Member member : chosen) {
            if (member.isRunning()) {
                if (isFatal) {
                    member.markExitExpected();
                }
                String pid = Long.toString(member.pid());
                tracers.add(new ProcessBuilder(
                                "strace",
                                "-f",
                                "--quiet=all",
                                "-o",
                                "/dev/null",
                                "-e",
                                "inject=" + injection,
                                "-p",
                                pid)
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start());
            }
        }
        return description + " of " + TargetSelector.joinNames(chosen);
    }

    /**
     * Stops the strace processes and restarts members that exited. strace detaches on SIGTERM, but can hang if its
     * target has exited, so it is killed after a timeout.
     */
    @Override
    public void heal(Cluster cluster) throws Exception {
        for (Process tracer : tracers) {
            tracer.destroy();
            if (!tracer.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                tracer.destroyForcibly().waitFor();
            }
        }
        tracers.clear();
        cluster.startAll();
    }
}
