package io.fairlead.store;

import io.fairlead.kv.Feature;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.maintenance.ReplicationQuery;
import io.fairlead.kv.remote.MemberState;
import io.fairlead.kv.remote.ReplicationState;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Member;
import io.fairlead.raft.spi.Worker;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Follows which members respond, and how far behind they are. The leader knows both. Without one, or with one of an
 * earlier release, a survey shows who responds.
 *
 * <p><b>Threads:</b> the worker of {@link PeerMonitor}. Any thread may call {@link #describe}.
 */
final class MemberHealth {
    private final RaftGroup<?> group;
    private final KvStore store;
    private final String address;
    private CompletableFuture<?> query = CompletableFuture.completedFuture(true);
    private volatile Report report = new Report(0, List.of());

    /** What was found out under a leader, or without one if that is 0. */
    private record Report(long leader, List<MemberState> members) {}

    MemberHealth(RaftGroup<?> group, KvStore store, String address) {
        this.group = group;
        this.store = store;
        this.address = address;
    }

    boolean needsSurvey() {
        long leader = group.status().leader();
        return leader == 0 || (leader != group.memberId() && !store.supports(Feature.STORE_CLIENTS));
    }

    void askLeader(Worker worker) {
        long leader = group.status().leader();
        if (query.isDone() && !needsSurvey()) {
            query = ReplicationQuery.send(group)
                    .thenAcceptAsync(state -> report = new Report(leader, state.getMembersList()), worker::execute)
                    .toCompletableFuture();
        }
    }

    /** Records a survey that has started under {@code leader}. */
    void onSurvey(long leader, PeerTransport.Survey survey) {
        if (needsSurvey()) {
            report = new Report(
                    leader,
                    group.configuration().members().stream()
                            .map(member -> MemberState.newBuilder()
                                    .setId(member.id())
                                    .setReachable(survey.replies().values().stream()
                                            .anyMatch(peer -> peer.id() == member.id()))
                                    .build())
                            .toList());
        }
    }

    /** Combines the latest report with the current membership. */
    ReplicationState describe() {
        Configuration members = group.configuration();
        long leader = group.status().leader();
        Report latest = report;
        ReplicationState.Builder state = ReplicationState.newBuilder();
        for (Member member : members.members()) {
            boolean isSelf = member.id() == group.memberId();
            MemberState.Builder described = state.addMembersBuilder();
            latest.members().stream()
                    .filter(known ->
                            known.getId() == member.id() && (latest.leader() == leader || known.getReachable()))
                    .forEach(described::mergeFrom);
            described
                    .setAddress(isSelf ? address : member.address())
                    .setVoter(members.isVoter(member.id()))
                    .setLeader(member.id() == leader);
            if (isSelf || member.id() == leader) {
                described.setReachable(true);
            }
        }
        return state.build();
    }
}
