package io.fairlead.kv.maintenance;

import com.google.protobuf.InvalidProtocolBufferException;
import io.fairlead.kv.remote.MemberState;
import io.fairlead.kv.remote.ReplicationState;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.FollowerStatus;
import io.fairlead.raft.message.Member;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Tells any member how far the leader has replicated its log, and whom it reaches. <b>Threads:</b> any. */
public final class ReplicationQuery {
    /** The first byte of the query. Leases use 1, and the server's membership changes 2. */
    private static final byte FORMAT = 3;

    /** A pause for garbage collection must not raise an alert. */
    private static final Duration MIN_SILENCE = Duration.ofSeconds(2);

    private ReplicationQuery() {}

    /** Returns a leader query handler that also responds to this query. */
    public static Function<ByteBuffer, CompletionStage<ByteBuffer>> addTo(
            Function<ByteBuffer, CompletionStage<ByteBuffer>> others, RaftGroup<?> group, Duration electionTimeout) {
        long silenceNanos = Math.max(MIN_SILENCE.toNanos(), 2 * electionTimeout.toNanos());
        return query -> query.hasRemaining() && query.get(query.position()) == FORMAT
                ? group.followers()
                        .thenApply(followers -> ByteBuffer.wrap(
                                describe(group, followers, silenceNanos).toByteArray()))
                : others.apply(query);
    }

    /** Asks the leader, which must be this member or support {@code Feature.STORE_CLIENTS}. */
    public static CompletionStage<ReplicationState> send(RaftGroup<?> group) {
        return group.queryLeader(ByteBuffer.wrap(new byte[] {FORMAT})).thenApply(response -> {
            try {
                return ReplicationState.parseFrom(response);
            } catch (InvalidProtocolBufferException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    private static ReplicationState describe(RaftGroup<?> group, List<FollowerStatus> followers, long silenceNanos) {
        Configuration members = group.configuration();
        long committed = group.status().commitIndex();
        ReplicationState.Builder state = ReplicationState.newBuilder();
        for (Member member : members.members()) {
            boolean isSelf = member.id() == group.memberId();
            MemberState.Builder described = state.addMembersBuilder()
                    .setId(member.id())
                    .setAddress(member.address())
                    .setVoter(members.isVoter(member.id()))
                    .setLeader(isSelf)
                    .setReachable(isSelf);
            followers.stream()
                    .filter(follower -> follower.member() == member.id())
                    .forEach(follower -> described
                            .setReachable(follower.sinceContactNanos() < silenceNanos)
                            .setRepairing(!follower.isIntact())
                            .setLagEntries(Math.max(0, committed - follower.matchIndex())));
        }
        return state.build();
    }
}
