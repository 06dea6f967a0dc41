package trial;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;

/** The calls and the output of an application of BridgeProof. Files in the home directory start and end the counting. */
class CycleLoad {
    private static final AtomicBoolean HAS_SERVED = new AtomicBoolean();

    static String serve() {
        if (!HAS_SERVED.getAndSet(true)) {
            System.out.println("served");
        }
        return "ok";
    }

    /** Makes up to 20 calls per second, without retries, until the application must leave. */
    static void run(Runnable call) throws InterruptedException {
        for (int calls = 0; !isSignaled("leave"); Thread.sleep(50)) {
            boolean isCounted = isSignaled("call");
            try {
                call.run();
                if (++calls == 1 || calls % 100 == 0) {
                    System.out.println(calls == 1 ? "connected" : "100 calls");
                }
            } catch (RuntimeException e) {
                if (isCounted) {
                    System.out.println("failed " + java.time.Instant.now() + " " + e);
                }
            }
        }
    }

    private static boolean isSignaled(String name) {
        return Files.exists(Path.of(System.getProperty("user.home"), name));
    }

    static void exit() {
        System.out.println("left");
        Runtime.getRuntime().halt(0);
    }
}
