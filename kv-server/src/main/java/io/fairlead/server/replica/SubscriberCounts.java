package io.fairlead.server.replica;

import io.fairlead.kv.KeyRange;
import io.fairlead.kv.keys.SystemKeys;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.atomic.LongAdder;

/** Counts the clients' watches, listeners and long polls on documents and on services, in all protocols. <b>Threads:</b> any. */
public final class SubscriberCounts {
    private static final byte[] DOCUMENTS = SystemKeys.CONFIG.getBytes(StandardCharsets.UTF_8);
    private static final byte[] SERVICES = SystemKeys.REGISTRY_ROOT.getBytes(StandardCharsets.UTF_8);

    private final LongAdder documents = new LongAdder();
    private final LongAdder services = new LongAdder();

    SubscriberCounts() {}

    /** Counts a subscriber, and returns the action that ends this and then runs {@code onEnd}. */
    Runnable add(KeyRange range, Runnable onEnd) {
        LongAdder count = startsWith(range, DOCUMENTS) ? documents : startsWith(range, SERVICES) ? services : null;
        if (count == null) {
            return onEnd;
        }
        count.increment();
        return () -> {
            count.decrement();
            onEnd.run();
        };
    }

    private static boolean startsWith(KeyRange range, byte[] prefix) {
        byte[] from = range.from();
        return from.length >= prefix.length && Arrays.equals(from, 0, prefix.length, prefix, 0, prefix.length);
    }

    /** {@return the number of subscribers to documents} */
    public long ofDocuments() {
        return documents.sum();
    }

    /** {@return the number of subscribers to services} */
    public long ofServices() {
        return services.sum();
    }
}
