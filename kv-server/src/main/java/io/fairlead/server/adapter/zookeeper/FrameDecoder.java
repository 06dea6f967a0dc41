package io.fairlead.server.adapter.zookeeper;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.fairlead.server.limits.Limit;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Splits client input into length-prefixed frames, which it passes on as byte arrays. Four letters in place of the
 * first length are a monitoring command, which it passes on as a string.
 *
 * <p>Netty's decoders are not used because they keep reading an unfinished frame after reading was suspended.
 */
final class FrameDecoder extends SimpleChannelInboundHandler<ByteBuf> {
    /** The xid and the op code. */
    static final int HEADER_BYTES = 2 * Integer.BYTES;

    private static final byte[] EMPTY = {};

    private final int maxRequestBytes;
    private int prefixBytes;
    private int length;
    private int received;
    private byte[] frame = EMPTY;
    private long frames;
    private boolean isDiscarding;
    private boolean hasEnded;

    FrameDecoder(int maxRequestBytes) {
        this.maxRequestBytes = maxRequestBytes;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf in) {
        while (in.isReadable() && !hasEnded) {
            if (prefixBytes < Integer.BYTES) {
                length = length << Byte.SIZE | in.readUnsignedByte();
                if (++prefixBytes < Integer.BYTES || !acceptLength(context)) {
                    continue;
                }
            }
            int more = Math.min(in.readableBytes(), length - received);
            if (isDiscarding) {
                in.skipBytes(more);
            } else {
                if (received + more > frame.length) {
                    frame = Arrays.copyOf(frame, Math.min(length, 2 * (received + more)));
                }
                in.readBytes(frame, received, more);
            }
            received += more;
            if (received == length) {
                endFrame(context);
            }
        }
    }

    private boolean acceptLength(ChannelHandlerContext context) {
        Limit handshake = ZooKeeperLimits.HANDSHAKE;
        int announced = length;
        if (length >= 0 && length <= (frames == 0 ? handshake.max() : maxRequestBytes)) {
            return true;
        }
        hasEnded = true;
        String word =
                new String(ByteBuffer.allocate(Integer.BYTES).putInt(length).array(), ISO_8859_1);
        length = 0;
        if (frames > 0) {
            throw ZooKeeperLimits.REQUEST.tooLarge(maxRequestBytes
                    + " bytes (--zookeeper-max-buffer-bytes); this one has " + Integer.toUnsignedString(announced));
        }
        if (!word.chars().allMatch(Character::isLetter)) {
            throw handshake.tooLarge(handshake.maxText());
        }
        context.fireChannelRead(word);
        return false;
    }

    private void endFrame(ChannelHandlerContext context) {
        byte[] complete = frame;
        boolean wasDiscarded = isDiscarding;
        frame = EMPTY;
        prefixBytes = 0;
        length = 0;
        received = 0;
        isDiscarding = false;
        frames++;
        if (!wasDiscarded) {
            context.fireChannelRead(complete);
        }
    }

    /** The number of the unfinished frame, or -1 between frames. */
    long unfinishedFrame() {
        return prefixBytes == 0 ? -1 : frames;
    }

    /** The memory that the unfinished frame uses. */
    int bufferedBytes() {
        return frame.length;
    }

    /** The announced length of the unfinished frame, once its header has arrived; otherwise 0. */
    int announcedBytes() {
        return isDiscarding || received < HEADER_BYTES ? 0 : length;
    }

    /** The op code of a frame that has {@link #announcedBytes}. */
    int opCode() {
        return ByteBuffer.wrap(frame).getInt(Integer.BYTES);
    }

    /** Drops a frame that has {@link #announcedBytes}, including the part that is still to come, and returns its xid. */
    int discard() {
        int xid = ByteBuffer.wrap(frame).getInt(0);
        frame = EMPTY;
        isDiscarding = true;
        return xid;
    }
}
