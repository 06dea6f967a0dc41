package io.fairlead.store;

import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Member;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.netty.NettyTransport;
import io.fairlead.raft.netty.NettyTransportConfig;
import io.fairlead.raft.runtime.ForwardingReceiver;
import io.fairlead.raft.runtime.ForwardingTransport;
import io.fairlead.raft.spi.Transport;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/** The transport of a member, which also exchanges {@link PeerInfo} on the peer port. <b>Threads:</b> any. */
final class PeerTransport extends ForwardingTransport {
    private static final long INFO_GROUP = -1;
    private static final byte INFO_REQUEST = 1;

    private volatile Supplier<PeerInfo> info;
    private volatile LongConsumer onExpectedId = id -> {};

    /** The replies of the peers, and the reasons why the others did not reply, by the address that was called. */
    record Survey(SortedMap<String, PeerInfo> replies, SortedMap<String, String> failures) {}

    PeerTransport(StoreSettings settings, long memberId) {
        super(
                settings.address().isEmpty()
                        ? new NoNetwork()
                        : settings.network().apply(netty(settings, memberId)));
        info = () -> PeerInfo.withoutData(memberId, settings.address(), "");
    }

    private static Transport netty(StoreSettings settings, long memberId) {
        NettyTransportConfig.Builder config = NettyTransportConfig.builder(
                        settings.clusterId(), memberId, settings.listenAddress())
                .advertisedAddress(settings.address());
        Optional.ofNullable(settings.tls()).ifPresent(config::tls);
        return new NettyTransport(config.build());
    }

    /** Opens the port for a process that has no Raft node. */
    static PeerTransport listenWithoutNode(StoreSettings settings, long memberId) {
        PeerTransport transport = new PeerTransport(settings, memberId);
        try {
            transport.start(new Receiver() {
                @Override
                public void onMessage(long groupId, RaftMessage message) {}

                @Override
                public void onUnreachable(long peer) {}
            });
            return transport;
        } catch (RuntimeException e) {
            transport.close();
            throw e;
        }
    }

    void answerWith(Supplier<PeerInfo> source) {
        info = source;
    }

    /** Sets the receiver of the member IDs that other stores have for this address. It is called on an event loop. */
    void reportExpectedIdsTo(LongConsumer receiver) {
        onExpectedId = receiver;
    }

    /** Asks all addresses at once. The future never fails, and completes within the timeouts of a connection. */
    CompletableFuture<Survey> survey(Collection<String> addresses) {
        return survey(addresses, Configuration.empty());
    }

    /** Also tells each process which of the members it should be. Earlier releases ignore that. */
    CompletableFuture<Survey> survey(Collection<String> addresses, Configuration members) {
        Survey survey = new Survey(new ConcurrentSkipListMap<>(), new ConcurrentSkipListMap<>());
        CompletableFuture<?>[] calls = addresses.stream()
                .map(address -> call(address, INFO_GROUP, request(address, members))
                        .thenAccept(bytes -> survey.replies().put(address, PeerInfo.decode(bytes)))
                        .whenComplete((done, failure) -> {
                            if (failure != null) {
                                survey.failures().put(address, describe(address, failure));
                            }
                        }))
                .toArray(CompletableFuture<?>[]::new);
        return CompletableFuture.allOf(calls).handle((done, failure) -> survey);
    }

    private static byte[] request(String address, Configuration members) {
        long expectedId = members.members().stream()
                .filter(member -> member.address().equals(address))
                .mapToLong(Member::id)
                .findFirst()
                .orElse(0);
        return ByteBuffer.allocate(1 + Long.BYTES)
                .put(INFO_REQUEST)
                .putLong(expectedId)
                .array();
    }

    private byte[] answer(byte[] request) {
        long expectedId = request.length > Long.BYTES ? ByteBuffer.wrap(request).getLong(1) : 0;
        if (expectedId != 0) {
            onExpectedId.accept(expectedId);
        }
        return info.get().encode();
    }

    private static String describe(String address, Throwable failure) {
        String message = String.valueOf(Failures.unwrap(failure).getMessage());
        return message.contains("has the cluster ID") ? address + " has another clusterName" : message;
    }

    @Override
    public void start(Receiver node) {
        super.start(new ForwardingReceiver(node) {
            @Override
            public CompletableFuture<byte[]> onCall(long groupId, long callerId, byte[] request) {
                return groupId == INFO_GROUP
                        ? CompletableFuture.completedFuture(answer(request))
                        : super.onCall(groupId, callerId, request);
            }
        });
    }

    /** The transport of a member without an address, which has nobody to talk to. */
    private static final class NoNetwork implements Transport {
        @Override
        public void start(Receiver receiver) {}

        @Override
        public void addPeer(long memberId, String address) {}

        @Override
        public void removePeer(long memberId) {}

        @Override
        public void send(long groupId, RaftMessage message) {}

        @Override
        public void close() {}
    }
}
