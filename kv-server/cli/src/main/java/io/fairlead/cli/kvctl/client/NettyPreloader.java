package io.fairlead.cli.kvctl.client;

import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import java.util.concurrent.CompletableFuture;

/** Loads Netty on another thread while the command line is parsed. It opens no connection. */
public final class NettyPreloader {
    private static volatile CompletableFuture<?> loaded = CompletableFuture.completedFuture(true);

    private NettyPreloader() {}

    public static void start() {
        loaded = CompletableFuture.runAsync(NettyPreloader::load, task -> new Thread(task, "preload-netty").start());
    }

    private static void load() {
        Http2FrameCodecBuilder.forClient().build();
        new NioSocketChannel().unsafe().closeForcibly();
    }

    /**
     * Waits for preloading to finish. Must be called before Netty is used, because concurrent class initialization can
     * deadlock.
     */
    static void awaitPreloaded() {
        loaded.handle((any, failure) -> true).join(); // A preloading failure recurs and is reported on first use.
    }
}
