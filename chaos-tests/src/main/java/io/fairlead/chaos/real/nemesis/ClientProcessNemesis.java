package io.fairlead.chaos.real.nemesis;

import io.fairlead.chaos.real.Cluster;
import io.fairlead.chaos.real.Member;
import io.fairlead.chaos.real.Nemesis;
import java.io.IOException;
import java.util.random.RandomGenerator;

/** Ends or suspends one connected application. Healing resumes it, or starts a new process. */
final class ClientProcessNemesis implements Nemesis {
    private final String verb;
    private final Signal signal;

    /** What happens to the process. */
    interface Signal {
        void sendTo(Member application) throws IOException, InterruptedException;
    }

    ClientProcessNemesis(String verb, Signal signal) {
        this.verb = verb;
        this.signal = signal;
    }

    @Override
    public String inject(Cluster cluster, RandomGenerator random) throws Exception {
        Member application = TargetSelector.chooseApplication(cluster, random);
        signal.sendTo(application);
        return verb + " " + application;
    }

    @Override
    public void heal(Cluster cluster) throws Exception {
        for (Member application : cluster.applications()) {
            application.resume();
            application.start();
        }
    }
}
