package io.fairlead.server.adapter.zookeeper;

import static java.util.Objects.requireNonNullElse;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.proto.TreeRequest;
import io.fairlead.kv.proto.TreeWrite;
import io.fairlead.kv.proto.TreeWriteResult;
import io.fairlead.kv.tree.Acls;
import io.fairlead.kv.tree.TreeException.Reason;
import io.fairlead.kv.tree.TreePaths;
import io.fairlead.kv.tree.TreeWrites;
import io.fairlead.server.adapter.zookeeper.SessionTracker.Session;
import io.fairlead.server.common.Failures;
import io.fairlead.server.limits.Limit;
import io.fairlead.server.limits.LimitExceededException;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.FloodGate;
import io.fairlead.server.replica.ForwardingCaller;
import io.fairlead.server.replica.RefusedException;
import io.netty.buffer.ByteBuf;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles one ZooKeeper client connection and responds to its requests in order. At most one operation waits for the
 * cluster at a time; consecutive writes are batched into one. If an outcome is unknown, the connection is closed, which
 * is how ZooKeeper reports it.
 */
final class ZooKeeperConnection extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(ZooKeeperConnection.class);
    private static final int MAX_QUEUED = 20_000;
    private static final int BATCH_BYTES = 128 << 10;
    private static final int BATCH_WRITES = 2_000;

    /** A batch with more writes than this is a burst, which the writes of other clients may overtake. */
    private static final int BURST_WRITES = 16;

    /** A connection that uses the event loop for longer than this continues in the {@link TurnQueue}. */
    private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    /** The same while others wait for turns: hundreds of connections can become busy in one iteration of the loop. */
    private static final long SHORT_TURN_NANOS = TURN_NANOS / 16;

    private static final int SMALL_REQUEST_BYTES = 4 << 10;

    private final ConnectionContext shared;
    private final Channel channel;
    private final ConnectionCredentials credentials;
    private final ConnectionStats stats;
    private final ReplyWriter replies;
    private final ReadHandler reads;
    private final Runnable evict = this::close;
    private final long openedAt = System.nanoTime();
    private final FrameDecoder decoder;
    private final SaslExchange sasl;
    private final RequestQueue queued;
    private final FourLetterWords fourLetterWords;
    private Session session = Session.EXPIRED;
    private @Nullable SessionLiveness liveness;

    /** Sends the reply of an operation that has completed. */
    private @Nullable Runnable pendingReply;

    private long unfinishedFrame = -1;
    private long unfinishedSince;
    private boolean isCostly;
    private boolean waitsForTurn;
    private boolean isWaiting;
    private boolean isProcessing;
    private boolean isClosingSession;

    /** The auth revision at which the session's ephemeral nodes were last checked; negative if they need a check. */
    private long checkedAuthRevision = -1;

    private long lastSeenAsUser = openedAt;

    /** What applies to a command as a whole. */
    private record WriteKind(boolean lacksSpace, boolean deregisters, boolean bypassesAcls) {
        static final WriteKind ORDINARY = new WriteKind(false, false, false);
    }

    ZooKeeperConnection(
            ConnectionContext shared,
            Channel channel,
            ConnectionCredentials credentials,
            FourLetterWords fourLetterWords) {
        this.shared = shared;
        this.channel = channel;
        this.credentials = credentials;
        this.fourLetterWords = fourLetterWords;
        decoder = new FrameDecoder(shared.options().maxBufferBytes());
        sasl = new SaslExchange(shared, credentials);
        stats = new ConnectionStats(shared.serverStats());
        replies = new ReplyWriter(channel, stats, shared.replica().memory(), credentials.address());
        queued = new RequestQueue(shared.replica().memory(), decoder, replies::disconnect);
        reads = new ReadHandler(shared.treeCache(), shared.watches(), credentials, replies, () -> session.id());
    }

    /** Starts to serve the channel. */
    void start() {
        // The memory is checked after each read, so that a client gets at most one buffer ahead of it.
        channel.config().setRecvByteBufAllocator(new AdaptiveRecvByteBufAllocator().maxMessagesPerRead(1));
        ChannelInboundHandlerAdapter progress = new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext context, Object input) {
                queued.markProgress(((ByteBuf) input).readableBytes());
                context.fireChannelRead(input);
            }
        };
        channel.pipeline().addLast(progress, decoder, this);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object frame) {
        if (frame instanceof String word) {
            // Programs such as nc close their side before the output is ready.
            channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
            pendingReply = () -> {
                var unused = fourLetterWords
                        .execute(word, credentials.canRead(KeyRange.all()))
                        .thenAccept(replies::writeLast);
            };
            isCostly = word.equals("cons"); // formats every connection
            return;
        }
        if (queued.size() >= MAX_QUEUED) {
            close(); // Netty reads all remaining input of a client that has closed its socket.
            return;
        }
        queued.add((byte[]) frame);
        stats.recordReceived();
        if (liveness != null) {
            liveness.recordActivity();
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        checkDeadlines();
        processQueue();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        shared.loop().execute(this::processQueue);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        fail(cause);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        queued.close();
        credentials.close();
        shared.watches().removeAll(reads);
        if (shared.sessionListeners().remove(TreePaths.sessionKey(session.id()), evict)
                && liveness != null
                && liveness.needsRenewal()
                && checkOwners()) {
            var unused = shared.sessions().renew(session.id());
        }
        shared.sessions().disconnected(session);
    }

    /** Ends the session if a change of users or roles requires it. Returns whether there was anything to check. */
    boolean onAuthRevision(long authRevision) {
        if (authRevision == checkedAuthRevision || liveness == null || isClosingSession) {
            return false;
        }
        credentials.refreshToken();
        if (checkOwners()) {
            processQueue();
        }
        return true;
    }

    /** Returns whether the session may continue, and ends it if not. */
    private boolean checkOwners() {
        long authRevision = shared.owners().authRevision();
        boolean hasChanged = authRevision != checkedAuthRevision;
        checkedAuthRevision = authRevision;
        if (hasChanged) {
            credentials.updateLogin();
        }
        long now = System.nanoTime();
        if (credentials.isUser()) {
            lastSeenAsUser = now;
        }
        if (hasPassed(ZooKeeperLimits.LOGIN_TIME, now - lastSeenAsUser)) {
            RefusalLog.exceeded(ZooKeeperLimits.LOGIN_TIME, credentials.address());
        } else if (shared.owners().mayContinue(session, hasChanged)) {
            return true;
        }
        // The client reconnects, and is then told that its session has expired.
        isClosingSession = true;
        shared.sessionListeners().remove(TreePaths.sessionKey(session.id()), evict);
        var unused = shared.sessions().end(session.id());
        close();
        return false;
    }

    /** Returns the client's login if the session does not have it as an owner yet. */
    private @Nullable Login newOwner() {
        Login login = credentials.login();
        return login == null
                        || liveness == null
                        || isClosingSession
                        || session.owners().contains(login)
                ? null
                : login;
    }

    void tick() {
        checkDeadlines();
        if (queued.waitsForMemory()) {
            processQueue();
        }
    }

    private void checkDeadlines() {
        long now = System.nanoTime();
        if (decoder.unfinishedFrame() != unfinishedFrame || !queued.isEmpty()) {
            unfinishedFrame = decoder.unfinishedFrame();
            unfinishedSince = now;
        }
        SessionLiveness currentLiveness = liveness;
        if (currentLiveness == null && hasPassed(ZooKeeperLimits.HANDSHAKE_TIME, now - openedAt)) {
            closeBecauseOf(ZooKeeperLimits.HANDSHAKE_TIME);
        } else if (unfinishedFrame >= 0 && hasPassed(ZooKeeperLimits.REQUEST_TIME, now - unfinishedSince)) {
            closeBecauseOf(ZooKeeperLimits.REQUEST_TIME);
        } else if (currentLiveness != null && currentLiveness.isRenewalOverdue(now)) {
            close();
        } else if (currentLiveness != null
                && currentLiveness.tryStartRenewal(now)
                && (isClosingSession || checkOwners())) {
            credentials.refreshToken();
            var unused = shared.sessions()
                    .renew(session.id())
                    .whenCompleteAsync(
                            (isAlive, failure) -> {
                                if (failure == null && isAlive) {
                                    currentLiveness.confirmRenewal();
                                    processQueue();
                                } else if (!isClosingSession) {
                                    close();
                                }
                            },
                            shared.loop());
        }
    }

    private static boolean hasPassed(Limit seconds, long nanos) {
        return nanos > TimeUnit.SECONDS.toNanos(seconds.max());
    }

    private void closeBecauseOf(Limit limit) {
        RefusalLog.exceeded(limit, credentials.address());
        close();
    }

    private void processQueue() {
        process(false);
    }

    private void process(boolean hasTurn) {
        if (isProcessing || !channel.isOpen()) {
            return;
        }
        isProcessing = true;
        try {
            if (hasTurn || !isCostly || hasOneSmallRequest()) {
                takeTurn(hasTurn);
            }
            if (isCostly && !waitsForTurn && canProceed()) {
                waitsForTurn = true;
                shared.turns().add(() -> {
                    waitsForTurn = false;
                    process(true);
                });
            }
            updateReading();
        } catch (RuntimeException e) {
            fail(e);
        } finally {
            isProcessing = false;
        }
    }

    /** Such a connection does not wait for a turn just because a pause of the process made its last one long. */
    private boolean hasOneSmallRequest() {
        return queued.size() == 1 && queued.first().readableBytes() <= SMALL_REQUEST_BYTES;
    }

    private void takeTurn(boolean hasTurn) {
        long start = System.nanoTime();
        long maxNanos = hasTurn || shared.turns().isEmpty() ? TURN_NANOS : SHORT_TURN_NANOS;
        while (canProceed()) {
            Runnable reply = pendingReply;
            pendingReply = null;
            Login owner = newOwner();
            if (reply != null) {
                reply.run();
            } else if (owner != null) {
                await(shared.sessions().addOwner(session, owner), owned -> {
                    session = owned;
                    checkedAuthRevision = -1;
                });
            } else if (queued.isEmpty()) {
                return; // The login has changed meanwhile.
            } else if (liveness == null) {
                ByteBuf request = queued.first();
                queued.removeFirst();
                connect(request);
            } else if (!hasTurn && reads.isCostly(queued.first())) {
                isCostly = true;
                return;
            } else {
                processNext();
            }
            isCostly = System.nanoTime() - start > maxNanos;
            if (isCostly && !hasOneSmallRequest()) {
                return;
            }
        }
    }

    private boolean canProceed() {
        if (isWaiting
                || (pendingReply == null && queued.isEmpty() && newOwner() == null)
                || !channel.isOpen()
                || !channel.isWritable()) {
            return false;
        }
        if (liveness != null && !isClosingSession && !liveness.canRespond(System.nanoTime())) {
            liveness.recordActivity();
            return false;
        }
        return true;
    }

    /** Suspends or resumes reading. A large request is read only for a user, so it waits for a preceding addauth. */
    private void updateReading() {
        boolean isIdle = !isWaiting && pendingReply == null && queued.isEmpty();
        boolean isLarge = decoder.announcedBytes() > ZooKeeperLimits.ANONYMOUS_REQUEST.max();
        boolean isAdmitted = (isIdle && !isLarge) || (liveness != null && credentials.isUser());
        if (!isAdmitted && isIdle) {
            refuseAnonymous(decoder.discard());
        }
        channel.config().setAutoRead(queued.reserve(isAdmitted || isIdle));
        queued.updateProtection(channel.isWritable(), !isIdle);
    }

    private void refuseAnonymous(int xid) {
        RefusalLog.exceeded(ZooKeeperLimits.ANONYMOUS_REQUEST, credentials.address());
        replies.reply(xid, shared.treeCache().zxid(), out -> Reason.NO_AUTH.throwUnless(false));
    }

    /** Suspends request processing until the stage completes. */
    private <T> void await(CompletionStage<T> stage, Consumer<T> then) {
        isWaiting = true;
        long startNanos = System.nanoTime();
        var unused = stage.thenAcceptAsync(
                        result -> {
                            stats.recordLatency(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos));
                            pendingReply = () -> then.accept(result);
                            isWaiting = false;
                            processQueue();
                        },
                        shared.loop())
                .exceptionallyAsync(
                        failure -> {
                            fail(failure);
                            return null;
                        },
                        shared.loop());
    }

    private void connect(ByteBuf in) {
        long lastZxidSeen = in.skipBytes(Integer.BYTES).readLong();
        int timeout = in.readInt();
        long id = in.readLong();
        ByteString password = requireNonNullElse(Jute.readBuffer(in), ByteString.EMPTY);
        boolean supportsReadOnly = in.isReadable();
        long requestedAt = System.nanoTime();
        if (!shared.replica().raftStatus().hasLeader()) {
            close();
            return;
        }
        CompletionStage<Session> attached = id == 0
                ? shared.sessions().create(shared.options().sessionTimeout(timeout, credentials.address()))
                : shared.sessions().resume(id, password);
        await(attached.thenApplyAsync(this::adopt, shared.loop()), granted -> {
            boolean isAlive = granted.id() != 0;
            if (isAlive
                    && (lastZxidSeen > shared.treeCache().zxid()
                            || shared.treeCache().tree().attachRevision(granted.id()) != granted.attachRevision())) {
                close();
                return;
            }
            replies.writeFrame(out -> out.writeInt(0)
                    .writeInt(granted.timeoutMillis())
                    .writeLong(granted.id())
                    .writeInt(granted.password().size())
                    .writeBytes(granted.password().toByteArray())
                    .writeZero(supportsReadOnly ? 1 : 0));
            if (!isAlive) {
                close();
                return;
            }
            credentials.onSessionOpened();
            liveness = new SessionLiveness(granted.timeoutMillis(), requestedAt);
            shared.sessionListeners().put(TreePaths.sessionKey(granted.id()), evict);
        });
    }

    /** The client may have left before its session was ready. */
    private Session adopt(Session granted) {
        session = granted;
        if (!channel.isOpen()) {
            shared.sessions().disconnected(granted);
        }
        return granted;
    }

    private static boolean isWrite(ByteBuf frame) {
        return frame.readableBytes() >= FrameDecoder.HEADER_BYTES && OpCode.isWrite(frame.getInt(Integer.BYTES));
    }

    private void processNext() {
        ByteBuf in = queued.first();
        boolean isLarge = in.readableBytes() > ZooKeeperLimits.ANONYMOUS_REQUEST.max();
        int xid = in.readInt(); // First, because these reads reject a request that has no whole header.
        int code = in.readInt();
        CompletionStage<Boolean> opened = shared.chroots().openFor(queued.first(), credentials);
        if (opened != null) {
            await(opened, any -> {});
            return;
        }
        stats.recordOperation(code);
        if (isLarge && !credentials.isUser()) {
            queued.removeFirst();
            refuseAnonymous(xid);
            return;
        }
        if (OpCode.isWrite(code)) {
            writeBatch();
            return;
        }
        if (code != OpCode.SYNC) { // Its reply repeats the path, so it stays queued and charged until then.
            queued.removeFirst();
        }
        switch (code) {
            case OpCode.SYNC ->
                await(shared.treeCache().sync(Caller.SERVER, Need.NOTHING), zxid -> {
                    queued.removeFirst();
                    replies.reply(xid, zxid, out -> Jute.writeString(out, Jute.readString(in)));
                });
            case OpCode.GET_ALL_CHILDREN_NUMBER ->
                await(
                        reads.countDescendants(Jute.readString(in)),
                        body -> replies.reply(xid, shared.treeCache().zxid(), body));
            case OpCode.AUTH ->
                await(
                        credentials.addAuth(
                                Jute.readString(in.skipBytes(Integer.BYTES)),
                                requireNonNullElse(Jute.readBuffer(in), ByteString.EMPTY)),
                        isAccepted -> {
                            replies.reply(xid, 0, out -> Reason.AUTH_FAILED.throwUnless(isAccepted));
                            if (!isAccepted) {
                                close();
                            }
                        });
            case OpCode.SASL ->
                await(sasl.next(requireNonNullElse(Jute.readBuffer(in), ByteString.EMPTY)), token -> {
                    replies.replySasl(xid, token);
                    if (token.isEmpty()) {
                        close();
                    }
                });
            case OpCode.CLOSE_SESSION -> {
                isClosingSession = true;
                shared.sessionListeners().remove(TreePaths.sessionKey(session.id()), evict);
                await(shared.sessions().close(session.id()), zxid -> {
                    replies.reply(xid, zxid, out -> {});
                    close();
                });
            }
            default -> reads.handle(xid, code, in);
        }
    }

    /**
     * Proposes consecutive writes as one command. The store accepts or rejects a command as a whole, so an unauthorized
     * write is sent alone, and only writes of the same {@link WriteKind} are combined.
     */
    private void writeBatch() {
        boolean isFull = !shared.replica().alarms().isEmpty();
        WriteKind batchKind = WriteKind.ORDINARY;
        ZnodeRights rights = credentials.rights();
        List<WriteRequest> batch = new ArrayList<>();
        TreeRequest.Builder request = TreeRequest.newBuilder()
                .setSession(session.id())
                .setAttachment(session.attachRevision())
                .addAllIdentities(credentials.identities(rights));
        int bytes = 0;
        for (ByteBuf frame : queued) {
            boolean isLarge = frame.readableBytes() > BATCH_BYTES; // It may be too large, and must then fail alone.
            if (bytes >= BATCH_BYTES || (isLarge && bytes > 0) || batch.size() == BATCH_WRITES || !isWrite(frame)) {
                break;
            }
            WriteRequest write;
            try {
                write = WriteRequest.read(frame.duplicate(), session.id());
            } catch (LimitExceededException e) {
                if (!batch.isEmpty()) {
                    break;
                }
                queued.removeFirst();
                replies.reply(frame.getInt(0), shared.treeCache().zxid(), out -> {
                    throw e;
                });
                return;
            }
            TreeWrite annotated =
                    rights.annotate(write.treeWrite(), shared.replica().featureLevel());
            boolean isAllowed = credentials.canWrite(annotated);
            WriteKind kind = new WriteKind(
                    isFull && TreeWrites.mayGrowStore(List.of(annotated)),
                    TreeOps.deregisters(annotated, shared.treeCache().tree(), rights.services()),
                    rights.writesDespiteAcl(annotated));
            if (!batch.isEmpty() && (!isAllowed || !kind.equals(batchKind))) {
                break;
            }
            batchKind = kind;
            bytes += isAllowed ? frame.readableBytes() : BATCH_BYTES;
            batch.add(write);
            request.addWrites(annotated);
        }
        if (batchKind.bypassesAcls) {
            request.addIdentities(Acls.ROOT);
        }
        Caller caller = batch.size() > BURST_WRITES ? inBurstLane() : credentials;
        long before = shared.treeCache().zxid();
        long checkedBefore = checkedAuthRevision;
        await(
                TreeOps.writeIfAllowed(
                                shared.replica(),
                                shared.treeCache(),
                                batchKind.deregisters ? shared.replica().withoutRateLimit(caller) : caller,
                                request)
                        .exceptionally(failure -> Collections.nCopies(
                                batch.size(),
                                TreeWriteResult.newBuilder()
                                        .setRevision(before)
                                        .setError(credentials
                                                .toErrorReason(failure)
                                                .code())
                                        .build())),
                results -> {
                    if (checkedAuthRevision != checkedBefore) {
                        checkedAuthRevision = -1; // That check may have missed the nodes of this batch.
                    }
                    for (int i = 0;
                            i < results.size() && !queued.isEmpty();
                            i++) { // The rest go into the next command.
                        queued.removeFirst();
                        WriteRequest write = batch.get(i);
                        TreeWriteResult result = results.get(i);
                        replies.reply(write.xid(), result.getRevision(), out -> write.writeReply(result, out));
                    }
                });
    }

    /** A connection has one command in flight, so a lane of its own would never be throttled. Bursts share one. */
    private Caller inBurstLane() {
        return new ForwardingCaller(credentials) {
            @Override
            public FloodGate.Lane lane() {
                return shared.burstLane();
            }
        };
    }

    private void fail(Throwable cause) {
        Throwable unwrapped = Failures.unwrap(cause);
        if (unwrapped instanceof LimitExceededException || unwrapped instanceof RefusedException) {
            RefusalLog.log(unwrapped, credentials.address());
        }
        LOG.debug("closing ZooKeeper client connection: client={}", credentials.address(), cause);
        close();
    }

    void close() {
        replies.close();
    }

    int outstanding() {
        return queued.size();
    }

    /** Formats this connection for {@code stat} or, with session details if it has a session, for {@code cons}. */
    String describe(boolean detailed) {
        return " /" + credentials.address() + "[1]("
                + (detailed && liveness != null
                        ? stats.formatFull(outstanding(), session)
                        : stats.formatBrief(outstanding()))
                + ")\n";
    }
}
