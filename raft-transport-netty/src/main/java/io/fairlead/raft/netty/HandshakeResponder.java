package io.fairlead.raft.netty;

import io.fairlead.raft.netty.codec.HandshakeRefusal;
import io.fairlead.raft.netty.codec.Hello;
import io.fairlead.raft.netty.codec.HelloReply;
import io.fairlead.raft.netty.codec.Wire;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;

/** Decides whether an inbound connection is accepted, and answers calls. <b>Threads:</b> the event loops. */
final class HandshakeResponder {
    private final TransportContext context;
    private final OutboundCalls calls;
    private final LongFunction<Optional<Peer>> peers;

    HandshakeResponder(TransportContext context, OutboundCalls calls, LongFunction<Optional<Peer>> peers) {
        this.context = context;
        this.calls = calls;
        this.peers = peers;
    }

    /** Returns the reply to a handshake. The future may complete on any thread, and fails if the receiver fails. */
    CompletableFuture<HelloReply> respond(Hello hello, List<X509Certificate> certificates) {
        HelloReply reply = validate(hello, certificates);
        if (reply.refusal() != HandshakeRefusal.NONE || (hello.isCall() && hello.request().length == 0)) {
            return CompletableFuture.completedFuture(reply);
        }
        if (!hello.isCall()) {
            return rejectIfIdIsInUse(hello, reply);
        }
        return context.receiver()
                .onCall(hello.groupId(), hello.memberId(), hello.request())
                .thenApply(reply::withResponse)
                .exceptionallyCompose(failure -> failure.getCause() instanceof UnsupportedOperationException
                        ? CompletableFuture.completedFuture(context.identity()
                                .reject(
                                        HandshakeRefusal.NOT_ADMITTED,
                                        "its Transport.Receiver does not implement onCall()"))
                        : CompletableFuture.failedFuture(failure));
    }

    /**
     * Keeps a second process from replacing the connections of a running member. An open connection does not prove that
     * the member runs, because its machine may have lost power, so its address is probed.
     */
    private CompletableFuture<HelloReply> rejectIfIdIsInUse(Hello hello, HelloReply acceptance) {
        Peer peer = peers.apply(hello.memberId()).orElse(null);
        if (peer == null || !peer.isConnectedToOtherProcess(hello.processId())) {
            return CompletableFuture.completedFuture(acceptance);
        }
        List<Address> addresses = peer.addresses();
        String reason = "member ID " + hello.memberId() + " is in use by the process at " + Address.format(addresses)
                + ": give every member a unique ID, or stop that process first";
        return calls.findsOtherProcess(addresses, hello)
                .thenApply(isInUse ->
                        isInUse ? context.identity().reject(HandshakeRefusal.BAD_SENDER, reason) : acceptance);
    }

    /** Validates a peer's handshake, and returns the response that accepts or rejects the connection. */
    private HelloReply validate(Hello hello, List<X509Certificate> certificates) {
        NettyTransportConfig config = context.config();
        if (hello.minVersion() > Wire.MAX_VERSION || hello.maxVersion() < Wire.MIN_VERSION) {
            return context.identity()
                    .reject(
                            HandshakeRefusal.VERSION,
                            "member " + hello.memberId() + " supports protocol versions " + hello.minVersion() + " to "
                                    + hello.maxVersion() + ", member " + config.memberId() + " supports "
                                    + Wire.MIN_VERSION
                                    + " to " + Wire.MAX_VERSION);
        }
        if (hello.clusterId() != config.clusterId()) {
            return context.identity()
                    .reject(
                            HandshakeRefusal.WRONG_CLUSTER,
                            "member " + hello.memberId() + " belongs to cluster " + Long.toHexString(hello.clusterId())
                                    + ", member " + config.memberId() + " to " + Long.toHexString(config.clusterId())
                                    + ". One of the two was left out of a disaster recovery, or started a new cluster instead of"
                                    + " joining. A member without data only has to restart with the other ID. Otherwise, find out"
                                    + " which cluster has your data. The member of the other one is no longer"
                                    + " part of it: stop that member, move its data directory aside, and add it again with an"
                                    + " empty one");
        }
        if (!hello.isCall() && hello.receiverId() != config.memberId()) {
            return context.identity()
                    .reject(
                            HandshakeRefusal.WRONG_MEMBER,
                            "member " + hello.memberId() + " tried to connect to member " + hello.receiverId()
                                    + " but reached"
                                    + " member "
                                    + config.memberId());
        }
        if (hello.memberId() == 0 || hello.memberId() == hello.receiverId() || !Lane.isValidLaneNumber(hello.lane())) {
            return context.identity()
                    .reject(
                            HandshakeRefusal.BAD_SENDER,
                            "invalid sender ID or lane: member " + hello.memberId() + " connected to member "
                                    + config.memberId()
                                    + " on lane " + hello.lane());
        }
        Optional<String> rejectionReason =
                config.peerCheck().refuse(hello.memberId(), hello.incarnation(), certificates);
        if (rejectionReason.isPresent()) {
            return context.identity().reject(HandshakeRefusal.NOT_ADMITTED, rejectionReason.get());
        }
        int version = Math.min(hello.maxVersion(), Wire.MAX_VERSION);
        return context.identity().accept(version);
    }
}
