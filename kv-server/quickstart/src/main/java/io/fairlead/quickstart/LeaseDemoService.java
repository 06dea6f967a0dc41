package io.fairlead.quickstart;

import java.util.Arrays;
import java.util.concurrent.CountDownLatch;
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

    private final String name;
    private final String serviceAddress;
    private final int[] ports;
    private int member;
    private long lease;

    private LeaseDemoService(String name, String serviceAddress, int[] ports) {
        this.name = name;
        this.serviceAddress = serviceAddress;
        this.ports = ports;
    }

    /** {@code NAME ADDRESS PORT...}: registers with the members at these client ports, and runs until it is killed. */
    public static void main(String[] arguments) throws InterruptedException {
        int[] ports =
                Arrays.stream(arguments).skip(2).mapToInt(Integer::parseInt).toArray();
        new LeaseDemoService(arguments[0], arguments[1], ports).run();
    }

    private void run() throws InterruptedException {
        CountDownLatch forever = new CountDownLatch(1);
        do {
            try (EtcdClient client = new EtcdClient(ports[member], CALL_MILLIS)) {
                while (true) {
                    if (lease == 0 || !client.keepAlive(lease)) {
                        lease = client.grantLease(TTL_SECONDS);
                        client.put(PREFIX + name, serviceAddress, lease);
                    }
                    if (forever.await(TTL_SECONDS * 1000 / 3, TimeUnit.MILLISECONDS)) {
                        return;
                    }
                }
            } catch (EtcdClient.CallFailedException e) {
                member = (member + 1) % ports.length;
            }
        } while (!forever.await(50, TimeUnit.MILLISECONDS));
    }
}
