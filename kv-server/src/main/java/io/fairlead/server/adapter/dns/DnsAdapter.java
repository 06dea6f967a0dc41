package io.fairlead.server.adapter.dns;

import io.fairlead.server.auth.AuthException;
import io.fairlead.server.dns.DnsRules;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Protocol;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.Registry;
import io.fairlead.server.service.registry.RegistrySnapshot;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.DatagramPacket;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Header;
import org.xbill.DNS.Message;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Opcode;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/**
 * The DNS adapter. Answers queries for the registry's zone from local state, with or without a leader. It never
 * forwards or recurses.
 */
public final class DnsAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(DnsAdapter.class);
    private static final int TRUNCATED = 2;
    private static final int PLAIN_UDP_BYTES = 512;
    private static final int MAX_UDP_BYTES = DnsLimits.UDP_RESPONSE.maxInt();

    /** The zone is rebuilt no sooner than this multiple of its build time, which matters only for a huge registry. */
    private static final int REBUILD_PAUSE_FACTOR = 4;

    private static final long QUICK_BUILD_NANOS = 20_000_000;

    private final Registry registry;
    private final String user;
    private final MemoryBudget budget;
    private volatile @Nullable DnsZone zone;
    private volatile long nextBuildNanos;

    private record DnsCaller(String commonName, String address) implements Caller {
        @Override
        public String call() {
            return "dns";
        }

        /** A {@code --dns-user} that does not exist must not fall back to the anonymous role. */
        @Override
        public @Nullable Protocol protocol() {
            return commonName.isEmpty() ? Protocol.DNS : null;
        }

        @Override
        public boolean hasGivenUp() {
            return false;
        }

        @Override
        public void whenGivenUp(Runnable action) {
            // Queries complete immediately.
        }
    }

    /** Creates the adapter for a registry. */
    public DnsAdapter(Registry registry, DnsRules rules, MemoryBudget budget) {
        this.budget = budget;
        this.registry = registry;
        this.user = rules.user();
        nextBuildNanos = System.nanoTime();
        registry.whenStale(this::releaseStaleZone);
    }

    /** A zone that the next query would not use must not keep its snapshot alive until then. Called on any thread. */
    private void releaseStaleZone() {
        if (registry.isDropped() || System.nanoTime() - nextBuildNanos >= 0) {
            zone = null;
        }
    }

    /** Returns the handler for a UDP port. */
    public ChannelHandler udpHandler() {
        return new SimpleChannelInboundHandler<DatagramPacket>() {
            @Override
            protected void channelRead0(ChannelHandlerContext context, DatagramPacket packet) {
                if (context.channel().isWritable()) {
                    handleQuery(ByteBufUtil.getBytes(packet.content()), packet.sender(), false)
                            .ifPresent(answer -> {
                                var unused = context.writeAndFlush(
                                        new DatagramPacket(Unpooled.wrappedBuffer(answer), packet.sender()));
                            });
                }
            }

            @Override
            public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
                LOG.debug("DNS query failed", cause);
            }
        };
    }

    /** Serves a new TCP connection. */
    public void serveTcp(Channel channel) {
        InetSocketAddress client = (InetSocketAddress) channel.remoteAddress();
        DnsTcpConnection.serve(channel, budget, query -> handleQuery(query, client, true));
    }

    /** Returns empty if the message is not a query; otherwise two servers could respond to each other forever. */
    private Optional<byte[]> handleQuery(byte[] bytes, InetSocketAddress from, boolean isTcp) {
        if (bytes.length < Header.LENGTH || bytes[2] < 0) {
            return Optional.empty();
        }
        ByteBuffer header = ByteBuffer.wrap(bytes);
        Message response = new Message(header.getChar(0));
        response.getHeader().setFlag(Flags.QR);
        int maxBytes = isTcp ? Message.MAXLENGTH : PLAIN_UDP_BYTES;
        try {
            // The parser allocates by these four counts before it reads the records.
            DnsLimits.QUERY_RECORDS.check(
                    (long) header.getChar(4) + header.getChar(6) + header.getChar(8) + header.getChar(10));
            Message query = new Message(bytes);
            if (query.getOPT() != null) {
                maxBytes = Math.max(
                        maxBytes, Math.min(MAX_UDP_BYTES, query.getOPT().getPayloadSize()));
            }
            handleQuery(query, new DnsCaller(user, NetUtil.toSocketAddressString(from)), response, maxBytes);
            if (query.getOPT() != null) {
                response.addRecord(new OPTRecord(MAX_UDP_BYTES, 0, 0), Section.ADDITIONAL);
            }
        } catch (IOException | RuntimeException e) {
            response.getHeader().setRcode(Rcode.FORMERR);
        }
        byte[] wire = response.toWire(maxBytes);
        if ((wire[2] & TRUNCATED) != 0) {
            DnsLimits.UDP_RESPONSE.count();
        }
        return Optional.of(wire);
    }

    private void handleQuery(Message query, Caller caller, Message response, int maxBytes) {
        Header header = response.getHeader();
        header.setOpcode(query.getHeader().getOpcode());
        if (query.getHeader().getFlag(Flags.RD)) {
            header.setFlag(Flags.RD);
        }
        if (query.getSection(Section.QUESTION).size() != 1) {
            header.setRcode(Rcode.FORMERR);
            return;
        }
        Record question = query.getQuestion();
        response.addRecord(question, Section.QUESTION);
        if (header.getOpcode() != Opcode.QUERY || question.getType() == Type.AXFR || question.getType() == Type.IXFR) {
            header.setRcode(Rcode.NOTIMP);
        } else if (question.getDClass() != DClass.IN || !question.getName().subdomain(DnsZone.ORIGIN)) {
            header.setRcode(Rcode.REFUSED);
        } else {
            try {
                zone(caller).resolve(question, response, maxBytes);
            } catch (CompletionException e) {
                header.setRcode(e.getCause() instanceof AuthException ? Rcode.REFUSED : Rcode.SERVFAIL);
            }
        }
    }

    /** The join does not block: a local read by a caller without a token completes synchronously. */
    private DnsZone zone(Caller caller) {
        RegistrySnapshot snapshot = registry.list(caller, InstanceKey.all(), Freshness.LOCAL)
                .toCompletableFuture()
                .join();
        long start = System.nanoTime();
        DnsZone current = zone;
        if (current == null
                || !current.snapshot().isFilteredLike(snapshot)
                || (current.snapshot().unfiltered() != snapshot.unfiltered() && start - nextBuildNanos >= 0)) {
            current = new DnsZone(snapshot);
            zone = current;
            long nanos = System.nanoTime() - start;
            nextBuildNanos = start + REBUILD_PAUSE_FACTOR * Math.max(0, nanos - QUICK_BUILD_NANOS);
        }
        if (registry.isDropped()) {
            zone = null; // It was dropped during the build.
        }
        return current;
    }
}
