/** The Netty-based transport between members. Packages that are not exported are internal. */
@org.jspecify.annotations.NullMarked
module io.fairlead.raft.netty {
    exports io.fairlead.raft.netty;

    requires transitive io.fairlead.raft;
    requires io.netty.buffer;
    requires io.netty.codec;
    requires io.netty.common;
    requires transitive io.netty.handler;
    requires transitive io.netty.transport;
    requires io.netty.transport.classes.epoll;
    requires io.netty.transport.unix.common;
    requires org.slf4j;
    requires static transitive org.jspecify;
}
