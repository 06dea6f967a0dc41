package io.fairlead.server;

import io.fairlead.server.settings.Program;

/** Starts the server with etcd's defaults and option rules, for scripts that were written for etcd. */
public final class Etcd {
    private Etcd() {}

    /**
     * The entry point of {@code bin/etcd}. The exit code is 0 after a clean stop, 2 for an invalid command line, 1 for
     * other startup failures, and 3 for a fatal error while running.
     */
    public static void main(String[] arguments) throws InterruptedException {
        if (arguments.length > 0 && arguments[0].equals("grpc-proxy")) {
            System.err.println("etcd: 'etcd grpc-proxy' is not part of Fairlead: give clients the endpoints of all"
                    + " members, or use 'etcd gateway start'; etcd's own command also works with a Fairlead cluster");
            System.exit(1);
        }
        Main.run(Program.ETCD, arguments);
    }
}
