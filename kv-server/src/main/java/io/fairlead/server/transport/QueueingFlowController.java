package io.fairlead.server.transport;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2RemoteFlowController;
import io.netty.handler.codec.http2.Http2Stream;

/**
 * Makes Vert.x queue every write with Netty's flow controller, which sends what the client's windows allow.
 *
 * <p>Vert.x holds back the writes of a stream that Netty calls unwritable. Netty calls all streams unwritable while the
 * queued bytes exceed the connection's window, even if those belong to a stalled stream. No writer here needs that
 * signal: each waits for its writes to complete.
 *
 * <p><b>Threads:</b> the connection's event loop.
 */
record QueueingFlowController(Http2RemoteFlowController netty) implements Http2RemoteFlowController {
    /** Must be called before the first request. */
    static void install(Http2Connection connection) {
        Http2RemoteFlowController netty = connection.remote().flowController();
        netty.listener(null); // Vert.x asks once, when a stream starts, and then relies on this listener.
        connection.remote().flowController(new QueueingFlowController(netty));
    }

    @Override
    public boolean isWritable(Http2Stream stream) {
        return true;
    }

    @Override
    public ChannelHandlerContext channelHandlerContext() {
        return netty.channelHandlerContext();
    }

    @Override
    public void channelHandlerContext(ChannelHandlerContext context) throws Http2Exception {
        netty.channelHandlerContext(context);
    }

    @Override
    public int initialWindowSize() {
        return netty.initialWindowSize();
    }

    @Override
    public void initialWindowSize(int size) throws Http2Exception {
        netty.initialWindowSize(size);
    }

    @Override
    public int windowSize(Http2Stream stream) {
        return netty.windowSize(stream);
    }

    @Override
    public void incrementWindowSize(Http2Stream stream, int delta) throws Http2Exception {
        netty.incrementWindowSize(stream, delta);
    }

    @Override
    public void addFlowControlled(Http2Stream stream, FlowControlled payload) {
        netty.addFlowControlled(stream, payload);
    }

    @Override
    public boolean hasFlowControlled(Http2Stream stream) {
        return netty.hasFlowControlled(stream);
    }

    @Override
    public void writePendingBytes() throws Http2Exception {
        netty.writePendingBytes();
    }

    @Override
    public void listener(Listener listener) {
        netty.listener(listener);
    }

    @Override
    public void channelWritabilityChanged() throws Http2Exception {
        netty.channelWritabilityChanged();
    }

    @Override
    public void updateDependencyTree(int child, int parent, short weight, boolean exclusive) {
        netty.updateDependencyTree(child, parent, weight, exclusive);
    }
}
