package io.fairlead.raft.runtime;

import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.LeaderAnswer;
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.spi.Transport;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A request to change a group's membership or leader, or the reply to one.
 *
 * <p>Between members, both travel as a {@link LeaderAnswer} with a reserved request ID. Every transport can carry that
 * message, and earlier releases drop it as a late answer. A joining process uses {@link Transport#call} instead.
 */
sealed interface AdminMessage {
    /** The reserved request ID. The IDs of {@code queryLeader} requests count up from a random 64-bit number. */
    long ENVELOPE_ID = 0x464c_4144_4d49_4e31L;

    int MAX_REASON_CHARS = 2_000;

    /** What a request asks for. The order is part of the wire format. */
    enum Kind {
        /** Adds the sender as a learner, unless it is a member. */
        JOIN,
        /** Asks whether the sender, which has been a member, still is one. */
        RESUME,
        LEAVE,
        CHANGE,
        TRANSFER
    }

    /** What has become of a request. The order is part of the wire format. */
    enum State {
        /** The receiver is not the leader. */
        NOT_LEADER,
        /** The leader cannot start the request yet. */
        NOT_READY,
        /** The request must be sent again with the reply's token. */
        NEEDS_TOKEN,
        /** This copy of the request was not started. That says nothing about a copy with a token. */
        REJECTED,
        RUNNING,
        /** The request has succeeded, or has failed for the reason in the reply. */
        FINISHED,
        /** The request may still take effect. */
        UNKNOWN
    }

    /**
     * Permits one request. It expires when the leader starts any request or its term ends, so a delayed or duplicated
     * request cannot undo a later change.
     */
    record Token(long term, long sequence) {
        static final Token NONE = new Token(0, 0);
    }

    /**
     * A request to the leader.
     *
     * @param argument the expected version of a change, or the target of a transfer. For other requests, it is an index
     *     that the sender knows to be committed, which exposes a deposed leader
     * @param configuration the target of a change, or the joining member and its session mode
     */
    record Request(long id, Kind kind, Token token, long argument, Configuration configuration)
            implements AdminMessage {
        Request withToken(Token newToken) {
            return new Request(id, kind, newToken, argument, configuration);
        }
    }

    /**
     * The reply to a request.
     *
     * @param leaderAddress where a joining process should ask instead, or empty
     * @param version the index of the sender's configuration, if the reply has any of it
     * @param configuration the result of a successful request, or only the leader if a member should ask there
     */
    record Reply(
            long id,
            State state,
            Token token,
            Refusal refusal,
            String reason,
            String leaderAddress,
            long version,
            Configuration configuration)
            implements AdminMessage {
        static Reply of(State state, Refusal refusal, String reason) {
            return new Reply(0, state, Token.NONE, refusal, reason, "", 0, Configuration.empty());
        }

        static Reply of(State state, String reason) {
            return of(state, Refusal.NONE, reason);
        }

        static Reply notLeader(String reason, String leaderAddress) {
            return new Reply(
                    0,
                    State.NOT_LEADER,
                    Token.NONE,
                    Refusal.NOT_LEADER,
                    reason,
                    leaderAddress,
                    0,
                    Configuration.empty());
        }

        static Reply needsToken(Token token) {
            return new Reply(
                    0,
                    State.NEEDS_TOKEN,
                    token,
                    Refusal.NONE,
                    "the leader is busy with other changes",
                    "",
                    0,
                    Configuration.empty());
        }

        static Reply success(long version, Configuration configuration) {
            return new Reply(0, State.FINISHED, Token.NONE, Refusal.NONE, "done", "", version, configuration);
        }

        Reply withId(long requestId) {
            return new Reply(requestId, state, token, refusal, reason, leaderAddress, version, configuration);
        }

        boolean isSuccess() {
            return state == State.FINISHED && refusal == Refusal.NONE;
        }
    }

    long id();

    Token token();

    Configuration configuration();

    @SuppressWarnings("EnumOrdinal") // The order of the constants is part of the wire format.
    default byte[] encode() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeLong(id());
            out.writeLong(token().term());
            out.writeLong(token().sequence());
            byte[] members = configuration().encode();
            out.writeInt(members.length);
            out.write(members);
            out.writeBoolean(this instanceof Request);
            if (this instanceof Request request) {
                out.writeByte(request.kind().ordinal());
                out.writeLong(request.argument());
            } else if (this instanceof Reply reply) {
                out.writeByte(reply.state().ordinal());
                out.writeByte(reply.refusal().ordinal());
                out.writeUTF(reply.reason().substring(0, Math.min(reply.reason().length(), MAX_REASON_CHARS)));
                out.writeUTF(reply.leaderAddress());
                out.writeLong(reply.version());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    /** Returns the message, or null if it is malformed or unknown. Trailing bytes are left for later releases. */
    static @Nullable AdminMessage decode(byte[] bytes) {
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes))) {
            long id = in.readLong();
            Token token = new Token(in.readLong(), in.readLong());
            Configuration configuration = Configuration.decode(ByteBuffer.wrap(in.readNBytes(in.readInt())));
            return in.readBoolean()
                    ? new Request(id, readConstant(in, Kind.values()), token, in.readLong(), configuration)
                    : new Reply(
                            id,
                            readConstant(in, State.values()),
                            token,
                            readConstant(in, Refusal.values()),
                            in.readUTF(),
                            in.readUTF(),
                            in.readLong(),
                            configuration);
        } catch (IOException | IllegalArgumentException e) {
            return null;
        }
    }

    private static <E> E readConstant(DataInputStream in, E[] constants) throws IOException {
        int number = in.readUnsignedByte();
        if (number >= constants.length) {
            throw new IOException("unknown constant " + number);
        }
        return constants[number];
    }

    default LeaderAnswer wrap(long from, long to) {
        return new LeaderAnswer(
                from,
                to,
                ENVELOPE_ID,
                Refusal.NONE,
                false,
                ByteBuffer.wrap(encode()).asReadOnlyBuffer());
    }

    static @Nullable AdminMessage unwrap(LeaderAnswer envelope) {
        byte[] bytes = new byte[envelope.content().remaining()];
        envelope.content().duplicate().get(bytes);
        return decode(bytes);
    }
}
