package io.fairlead.raft;

import io.fairlead.raft.session.Session;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Proposes commands as objects instead of bytes, directly to a group or through a session.
 *
 * <pre>{@code
 * TypedClient<Transfer, Balance> bank = TypedClient.of(group, Transfer.CODEC);
 * bank.propose(new Transfer("ann", "ben", 500));
 * }</pre>
 *
 * <p>The state machine must be a {@link io.fairlead.raft.spi.TypedStateMachine} with the same codec.
 *
 * <p><b>Threads:</b> thread-safe.
 *
 * @param <C> the command type
 * @param <R> the result type of the state machine
 */
public final class TypedClient<C, R> {
    private final Codec<C> codec;
    private final Function<ByteBuffer, CompletionStage<R>> proposer;

    private TypedClient(Codec<C> codec, Function<ByteBuffer, CompletionStage<R>> proposer) {
        this.codec = codec;
        this.proposer = proposer;
    }

    /**
     * {@return a client that proposes commands directly to a group}
     *
     * @param <C> the command type
     * @param <R> the result type of the state machine
     * @param group the group that replicates the commands
     * @param codec serializes the commands
     */
    public static <C, R> TypedClient<C, R> of(RaftGroup<R> group, Codec<C> codec) {
        return new TypedClient<>(codec, group::propose);
    }

    /**
     * {@return a client whose commands take effect exactly once, even if responses are lost}
     *
     * @param <C> the command type
     * @param <R> the result type of the state machine
     * @param session the session that numbers and retries the commands
     * @param codec serializes the commands
     */
    public static <C, R> TypedClient<C, R> of(Session<R> session, Codec<C> codec) {
        return new TypedClient<>(codec, session::propose);
    }

    /**
     * Proposes a command, as {@link RaftGroup#propose(ByteBuffer)} or {@link Session#propose(ByteBuffer)} does.
     *
     * @param command the command, which is serialized before this method returns
     * @return the result from the state machine
     */
    public CompletionStage<R> propose(C command) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            codec.write(command, new DataOutputStream(bytes));
        } catch (IOException e) {
            throw new UncheckedIOException("command " + command + " cannot be serialized: " + e.getMessage(), e);
        }
        return proposer.apply(ByteBuffer.wrap(bytes.toByteArray()));
    }
}
