package io.fairlead.bench.net;

import io.fairlead.server.embedded.process.FreePort;
import java.util.stream.IntStream;

/** Finds unused loopback ports. */
public final class Ports {
    private Ports() {}

    /** Returns {@code count} distinct unused ports. */
    public static int[] findFreePorts(int count) {
        return IntStream.generate(FreePort::next).limit(count).toArray();
    }
}
