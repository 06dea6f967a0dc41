package io.fairlead.raft.netty;

import io.netty.channel.EventLoop;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Resolves host names for each connection attempt. Lookups run on a dedicated thread, because the system resolver can
 * block for many seconds and event loops must not. IP addresses are parsed on the caller's thread.
 */
final class Resolver implements AutoCloseable {
    private final ThreadPoolExecutor executor;

    Resolver(String threadName) {
        executor = new ThreadPoolExecutor(1, 1, 10, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), work -> {
            Thread thread = new Thread(work, threadName);
            thread.setDaemon(true);
            return thread;
        });
        executor.allowCoreThreadTimeOut(true);
    }

    /**
     * Resolves an address, and notifies the future's listeners on {@code loop}.
     *
     * @param attempt selects one of several IP addresses, so that repeated attempts try all of them
     */
    Future<InetSocketAddress> resolve(Address address, int attempt, EventLoop loop) {
        byte[] literal = NetUtil.createByteArrayFromIpAddressString(address.host());
        // An IPv6 address with a zone ID needs the system resolver, which knows the network interfaces.
        if (literal != null && address.host().indexOf('%') < 0) {
            try {
                return loop.newSucceededFuture(
                        new InetSocketAddress(InetAddress.getByAddress(address.host(), literal), address.port()));
            } catch (UnknownHostException e) {
                return loop.newFailedFuture(e);
            }
        }
        Promise<InetSocketAddress> promise = loop.newPromise();
        try {
            executor.execute(() -> lookUpHostName(address, attempt, promise));
        } catch (RejectedExecutionException e) {
            return loop.newFailedFuture(e); // The transport is closing.
        }
        return promise;
    }

    private static void lookUpHostName(Address address, int attempt, Promise<InetSocketAddress> promise) {
        try {
            InetAddress[] all = InetAddress.getAllByName(address.host());
            promise.setSuccess(new InetSocketAddress(all[Math.floorMod(attempt, all.length)], address.port()));
        } catch (UnknownHostException e) {
            promise.setFailure(e);
        }
    }

    @Override
    public void close() {
        executor.shutdownNow();
    }
}
