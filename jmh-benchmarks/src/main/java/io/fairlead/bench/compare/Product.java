package io.fairlead.bench.compare;

import io.fairlead.bench.load.SessionFactory;
import io.fairlead.bench.load.Workload;
import io.netty.channel.socket.SocketChannel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;

/** A server product that can be benchmarked. */
interface Product {
    /** Returns the product's name in the results. */
    String name();

    /** Describes the product's version and the settings that affect performance. */
    String describe();

    /**
     * Checks that the product is installed on this machine.
     *
     * @throws IOException if it is not; the message says what to install or build
     */
    void checkInstalled() throws IOException;

    /**
     * Starts a cluster member.
     *
     * @param directory the directory for the member's data and output
     * @param number the member's zero-based number
     * @param size the number of members
     */
    Member startMember(Path directory, int number, int size) throws IOException;

    /** Prepares a new cluster for load, for example by enabling authentication. */
    default void prepareClusterForLoad(Member leader) throws IOException {}

    /** Returns whether the plaintext client ports accept unauthenticated etcd transactions. */
    default boolean supportsTransactions() {
        return false;
    }

    /** Returns whether the product uses a JIT compiler, and therefore needs a long warm-up. */
    default boolean hasJitCompiler() {
        return true;
    }

    /** Returns whether the member is the leader. Returns false if it does not respond. */
    boolean isLeader(Member member);

    /** Returns a factory for client sessions that use the product's protocol. */
    SessionFactory sessionFactory(
            Class<? extends SocketChannel> channelType, List<InetSocketAddress> endpoints, Workload workload);
}
