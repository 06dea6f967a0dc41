package io.fairlead.chaos.cluster;

import io.fairlead.chaos.invariant.DurableImage;
import io.fairlead.chaos.invariant.MemberView;
import io.fairlead.raft.Membership;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.RaftListener;
import io.fairlead.raft.RaftNode;
import io.fairlead.raft.core.RaftServer;
import io.fairlead.raft.runtime.Group;
import org.jspecify.annotations.Nullable;

/**
 * One member's replica of a {@link SecondaryGroup}. Its log survives restarts; its Raft group is opened again in each
 * process run.
 */
final class SecondaryGroupMember implements MemberView {
    private final SecondaryGroup secondaryGroup;
    private final SimMember<?> member;
    private final ObservedLog.DurableLogModel durableLogModel;
    private @Nullable Group<Long> group;

    SecondaryGroupMember(SecondaryGroup secondaryGroup, SimMember<?> member) {
        this.secondaryGroup = secondaryGroup;
        this.member = member;
        this.durableLogModel = new ObservedLog.DurableLogModel(member.id());
    }

    @Override
    public long id() {
        return member.id();
    }

    @Override
    public int processRun() {
        return member.processRun();
    }

    @Override
    public @Nullable RaftServer server() {
        return group == null ? null : group.raftServer();
    }

    @Override
    public DurableImage durableState() {
        return durableLogModel.durableImage();
    }

    ObservedLog.DurableLogModel durableLogModel() {
        return durableLogModel;
    }

    /** Returns the member's Raft group, or null while the member is down. */
    @Nullable RaftGroup<Long> group() {
        return member.isUp() ? group : null;
    }

    void openRaftGroup(RaftNode node, Membership initialMembers) {
        RaftGroup<Long> opened = node.openGroup(
                secondaryGroup.groupId(),
                initialMembers,
                new ObservedMachine<>(
                        new CountingMachine(), false, command -> secondaryGroup.checkAppliedCommand(this, command)));
        int expectedRun = member.processRun();
        opened.addListener(new RaftListener() {
            @Override
            public void onStopped(@Nullable Throwable cause) {
                member.onGroupStopped(expectedRun, cause);
            }
        });
        group = (Group<Long>) opened;
    }

    void onProcessEnded() {
        group = null;
    }
}
