package io.fairlead.server.common;

/** The chart's {@code preStop} command before Kubernetes 1.30, because the image has no {@code sleep}. */
public final class Delay {
    private Delay() {}

    /** Waits for the number of seconds in the first argument. */
    public static void main(String[] arguments) throws InterruptedException {
        Thread.sleep(1000 * Long.parseLong(arguments[0]));
    }
}
