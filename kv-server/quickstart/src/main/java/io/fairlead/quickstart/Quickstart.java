package io.fairlead.quickstart;

import io.fairlead.cli.kvctl.client.CallException;
import io.fairlead.kv.rocks.Directories;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Runs three members on this machine until it is interrupted. With {@code --demo}, it runs a demo instead. */
public final class Quickstart {
    private Quickstart() {}

    /**
     * Runs the quick start with the arguments {@code HOME DATA [--clean] [--demo [registry]]}. On failure, prints the
     * reason and exits with status 1.
     */
    public static void main(String[] arguments) {
        try {
            run(
                    Path.of(arguments[0]),
                    Path.of(arguments[1]),
                    QuickstartOptions.parse(List.of(arguments).subList(2, arguments.length)));
        } catch (LocalCluster.ClusterException | CallException | IOException e) {
            System.err.println("quickstart: " + e.getMessage());
            System.exit(1);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        System.exit(0);
    }

    private static void run(Path home, Path data, QuickstartOptions options) throws IOException, InterruptedException {
        LocalCluster cluster = new LocalCluster(home, data);
        if (options.isClean()) {
            Directories.delete(data);
        }
        CountDownLatch interrupted = new CountDownLatch(1);
        Runtime.getRuntime()
                .addShutdownHook(new Thread(
                        () -> {
                            // Keeps the shutdown of the members from being reported as a failure.
                            interrupted.countDown();
                            cluster.close();
                        },
                        "stop"));
        cluster.start();
        System.out.println("three members are ready, with their data in " + data + ":");
        for (int member = 1; member <= LocalCluster.SIZE; member++) {
            System.out.println("  n" + member + "  " + LocalCluster.clientUrl(member));
        }
        switch (options.demo()) {
            case STORE -> new StoreDemo(cluster, System.out).run();
            case REGISTRY -> new RegistryDemo(cluster, System.out).run();
            case NONE -> runUntilInterrupted(cluster, interrupted);
        }
    }

    private static void runUntilInterrupted(LocalCluster cluster, CountDownLatch interrupted)
            throws InterruptedException {
        System.out.println("""

                open the web console at http://127.0.0.1:2379/, or try these commands in another terminal, in the checkout:
                  export PATH="$PWD/kv-server/target/fairlead-kv-server/bin:$PATH"
                  kvctl service register billing 10.1.0.7:8080
                  kvctl service get billing
                  kvctl put greeting hello
                  kvctl get greeting

                Press Ctrl-C to stop the cluster.""");
        @Nullable String reported = null;
        while (!interrupted.await(500, TimeUnit.MILLISECONDS)) {
            @Nullable String failure = cluster.describeExitedMember();
            if (failure != null && !failure.equals(reported)) {
                System.err.println("quickstart: " + failure);
            }
            reported = failure;
        }
    }
}
