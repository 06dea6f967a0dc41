package io.fairlead.server.adapter.dns;

import io.fairlead.server.auth.AuthException;
import io.fairlead.server.dns.DnsRules;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Protocol;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.service.catalog.Catalog;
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
import org.xbill.DNS.ExtendedFlags;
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
 * The DNS adapter. Answers queries for the zones {@code fairlead} and {@code consul} from local state, with or without a leader. It never
 * forwards or recurses.
 */
public final class DnsAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(DnsAdapter.class);
    private static final int PLAIN_UDP_BYTES = 512;
    private static final int OPT_BYTES = 11;

    /** The payload size that this server offers for queries. It avoids IP fragmentation. */
    private static final int OFFERED_UDP_BYTES = 1232;

    /** The zones are rebuilt no sooner than this multiple of their build time, which matters only for a huge registry. */
    private static final int REBUILD_PAUSE_FACTOR = 4;

    private static final long QUICK_BUILD_NANOS = 20_000_000;
    private static final long MEMBER_CHECK_NANOS = 1_000_000_000;

    private final Registry registry;
    private final String user;
    private final String datacenter;
    private final boolean truncatesConsulResponses;
    private final MemoryBudget budget;
    private volatile @Nullable DnsResolver zones;
    private volatile long nextBuildNanos;
    private long nextMemberCheckNanos = System.nanoTime();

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
        public boolean isCancelled() {
            return false;
        }

        @Override
        public void whenCancelled(Runnable action) {
            // Queries complete immediately.
        }
    }

    DnsAdapter(
            Registry registry,
            DnsRules rules,
            String datacenter,
            boolean truncatesConsulResponses,
            MemoryBudget budget) {
        this.datacenter = datacenter;
        this.truncatesConsulResponses = truncatesConsulResponses;
        this.budget = budget;
        this.registry = registry;
        this.user = rules.user();
        nextBuildNanos = System.nanoTime();
        registry.whenStale(this::releaseStaleZones);
    }

    /** Zones that the next query would not use must not keep their snapshot alive until then. Called on any thread. */
    private void releaseStaleZones() {
        if (registry.isDropped() || System.nanoTime() - nextBuildNanos >= 0) {
            zones = null;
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
            OPTRecord edns = query.getOPT();
            if (edns != null) {
                maxBytes = Math.max(maxBytes, Math.min(DnsLimits.UDP_RESPONSE.maxInt(), edns.getPayloadSize()));
            }
            Caller caller = new DnsCaller(user, NetUtil.toSocketAddressString(from));
            if (isAnswerable(query, response)
                    && !resolve(query.getQuestion(), caller, response, maxBytes - (edns == null ? 0 : OPT_BYTES))) {
                onIncomplete(response, isTcp);
            }
            if (edns != null) {
                int upperRcodeBits = edns.getVersion() == 0 ? 0 : Rcode.BADVERS >>> 4;
                response.addRecord(
                        new OPTRecord(OFFERED_UDP_BYTES, upperRcodeBits, 0, edns.getFlags() & ExtendedFlags.DO),
                        Section.ADDITIONAL);
            }
        } catch (IOException | RuntimeException e) {
            response.getHeader().setRcode(Rcode.FORMERR);
        }
        return Optional.of(response.toWire());
    }

    /** Consul does not set the flag by default, so its clients may be unable to use TCP, or drop such a response. */
    private void onIncomplete(Message response, boolean isTcp) {
        (isTcp ? DnsLimits.INSTANCES : DnsLimits.UDP_RESPONSE).count();
        boolean isSelectionEnough = !truncatesConsulResponses
                && response.getQuestion().getName().subdomain(ConsulZone.ORIGIN)
                && !response.getSection(Section.ANSWER).isEmpty();
        if (!isTcp && !isSelectionEnough) {
            response.getHeader().setFlag(Flags.TC);
        }
    }

    /** Copies the question to the response, and sets the error if this server does not answer it. */
    private static boolean isAnswerable(Message query, Message response) {
        Header header = response.getHeader();
        header.setOpcode(query.getHeader().getOpcode());
        if (query.getHeader().getFlag(Flags.RD)) {
            header.setFlag(Flags.RD);
        }
        if (query.getSection(Section.QUESTION).size() != 1) {
            header.setRcode(Rcode.FORMERR);
            return false;
        }
        Record question = query.getQuestion();
        response.addRecord(question, Section.QUESTION);
        if (query.getOPT() != null && query.getOPT().getVersion() != 0) {
            return false; // BADVERS is in the OPT record.
        }
        if (header.getOpcode() != Opcode.QUERY || question.getType() == Type.AXFR || question.getType() == Type.IXFR) {
            header.setRcode(Rcode.NOTIMP);
        } else if (question.getDClass() != DClass.IN || !DnsResolver.serves(question.getName())) {
            header.setRcode(Rcode.REFUSED);
        }
        return header.getRcode() == Rcode.NOERROR;
    }

    /** Returns whether all answers fit. */
    private boolean resolve(Record question, Caller caller, Message response, int maxBytes) {
        try {
            return zones(caller).resolve(question, response, maxBytes);
        } catch (CompletionException e) {
            response.getHeader().setRcode(e.getCause() instanceof AuthException ? Rcode.REFUSED : Rcode.SERVFAIL);
            return true;
        }
    }

    /** The join does not block: a local read by a caller without a token completes synchronously. */
    private DnsResolver zones(Caller caller) {
        RegistrySnapshot snapshot = registry.list(caller, InstanceKey.all(), Freshness.LOCAL)
                .toCompletableFuture()
                .join();
        long start = System.nanoTime();
        DnsResolver current = zones;
        if (current == null
                || haveMembersChanged(current.catalog(), start)
                || !current.catalog().snapshot().isFilteredLike(snapshot)
                || (current.catalog().snapshot().unfiltered() != snapshot.unfiltered()
                        && start - nextBuildNanos >= 0)) {
            current = new DnsResolver(Catalog.of(registry, snapshot), datacenter);
            zones = current;
            long nanos = System.nanoTime() - start;
            nextBuildNanos = start + REBUILD_PAUSE_FACTOR * Math.max(0, nanos - QUICK_BUILD_NANOS);
        }
        if (registry.isDropped()) {
            zones = null; // It was dropped during the build.
        }
        return current;
    }

    /** Listing the members costs more than a query, so it is done once per second. */
    private boolean haveMembersChanged(Catalog catalog, long now) {
        if (now - nextMemberCheckNanos < 0) {
            return false;
        }
        nextMemberCheckNanos = now + MEMBER_CHECK_NANOS;
        return !Catalog.of(registry, catalog.snapshot()).members().equals(catalog.members());
    }
}
