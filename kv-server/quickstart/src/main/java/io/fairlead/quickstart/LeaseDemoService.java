package io.fairlead.quickstart;

import io.fairlead.cli.kvctl.client.CallException;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A sample service in its own process. It registers its address under a lease and renews the lease through any member
 * that responds. When the process dies, the lease expires and the address is deleted.
 */
public final class LeaseDemoService {
    /** The key prefix under which services register. */
    static final String PREFIX = "/services/";

    static final long TTL_SECONDS = 3;

    private static final long CALL_MILLIS = 1000;
    private static final long RETRY_MILLIS = 50;

    private LeaseDemoService() {}

    /** {@code NAME ADDRESS URL...}: registers with the members at these client URLs, and runs until it is killed. */
    public static void main(String[] arguments) throws InterruptedException {
        try (EtcdClient client = new EtcdClient(List.of(arguments).subList(2, arguments.length), CALL_MILLIS)) {
            long lease = 0;
            while (true) {
                try {
                    if (lease == 0 || !client.keepAlive(lease)) {
                        long granted = client.grantLease(TTL_SECONDS);
                        client.put(PREFIX + arguments[0], arguments[1], granted);
                        lease = granted;
                    }
                    TimeUnit.MILLISECONDS.sleep(TTL_SECONDS * 1000 / 3);
                } catch (CallException e) {
                    TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
                }
            }
        }
    }
}
