package io.fairlead.raft.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.raft.RaftException;
import io.fairlead.raft.RaftGroup.ProposalCallback;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryKind;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class PendingProposalsTest {
    private static final int SAME_SLOT_DISTANCE = 1 << 20;

    private final PendingProposals<String> pending = new PendingProposals<>(5000, 1 << 20);

    private static Proposal<String> newProposal(long sequence, long deadline) {
        return newProposal(sequence, deadline, 0);
    }

    private static Proposal<String> newProposal(long sequence, long deadline, int bytes) {
        Entry entry = Entry.proposal(EntryKind.COMMAND, 1, sequence, ByteBuffer.allocate(bytes));
        return new Proposal<>(
                entry,
                new ProposalCallback<>() {
                    @Override
                    public void onApplied(long index, String result) {}

                    @Override
                    public void onFailed(RaftException failure) {}
                },
                deadline,
                0);
    }

    private Proposal<String> addProposal(long sequence) {
        Proposal<String> proposal = newProposal(sequence, sequence);
        assertThat(pending.add(proposal)).isTrue();
        return proposal;
    }

    @Test
    void proposals_that_map_to_the_same_slot_are_kept_separately() {
        Proposal<String> first = addProposal(7);
        Proposal<String> second = addProposal(7 + SAME_SLOT_DISTANCE);
        assertThat(pending.get(7)).isSameAs(first);
        assertThat(pending.get(7 + SAME_SLOT_DISTANCE)).isSameAs(second);
        assertThat(pending.get(7 + 2 * SAME_SLOT_DISTANCE)).isNull();
        assertThat(pending.remove(7)).isSameAs(first);
        assertThat(pending.remove(7)).isNull();
        assertThat(pending.remove(7 + SAME_SLOT_DISTANCE)).isSameAs(second);
        assertThat(pending.isEmpty()).isTrue();
    }

    @Test
    void pending_and_expired_proposals_are_listed_in_sequence_order() {
        for (long sequence : new long[] {3 + SAME_SLOT_DISTANCE, 3, 1 + SAME_SLOT_DISTANCE, 1, 2}) {
            addProposal(sequence);
        }
        assertThat(pending.sortedBySequence())
                .extracting(proposal -> proposal.sequence)
                .containsExactly(1L, 2L, 3L, 1L + SAME_SLOT_DISTANCE, 3L + SAME_SLOT_DISTANCE);
        assertThat(pending.findExpiredProposals(2))
                .extracting(proposal -> proposal.sequence)
                .containsExactly(1L, 2L);
    }

    @Test
    void renumbered_proposal_is_found_only_by_its_new_sequence_number() {
        Proposal<String> proposal = addProposal(5);
        assertThat(pending.renumber(proposal, 9)).isTrue();
        assertThat(pending.get(5)).isNull();
        assertThat(pending.get(9)).isSameAs(proposal);
        assertThat(pending.remove(9)).isSameAs(proposal);
        assertThat(pending.renumber(proposal, 10)).isFalse();
        assertThat(pending.isEmpty()).isTrue();
    }

    @Test
    void duplicate_sequence_number_is_rejected() {
        addProposal(4);
        assertThatThrownBy(() -> pending.add(newProposal(4, 0))).isInstanceOf(IllegalArgumentException.class);
        assertThat(pending.size()).isEqualTo(1);
    }

    @Test
    void proposals_beyond_the_count_limit_are_rejected() {
        PendingProposals<String> limited = new PendingProposals<>(2, 1 << 20);
        assertThat(limited.add(newProposal(1, 0))).isTrue();
        assertThat(limited.add(newProposal(3, 0))).isTrue();
        assertThat(limited.add(newProposal(5, 0))).isFalse();
        assertThat(limited.size()).isEqualTo(2);
    }

    @Test
    void proposals_beyond_the_byte_limit_are_rejected_unless_none_is_pending() {
        PendingProposals<String> small = new PendingProposals<>(10, 1000);
        assertThat(small.add(newProposal(1, 0, 2000))).isTrue();
        assertThat(small.add(newProposal(2, 0, 1))).isFalse();
        small.remove(1);
        assertThat(small.add(newProposal(3, 0, 400))).isTrue();
        assertThat(small.add(newProposal(4, 0, 400))).isTrue();
        assertThat(small.add(newProposal(5, 0, 400))).isFalse();
        assertThat(small.rejectionCount()).isEqualTo(2);
    }

    @Test
    void only_one_of_two_concurrent_removals_gets_a_proposal() throws InterruptedException {
        int proposals = 5000; // There are fewer slots than this, so most proposals go to the overflow map.
        for (int i = 0; i < proposals; i++) {
            addProposal(i * 3L);
        }
        AtomicInteger removed = new AtomicInteger();
        CountDownLatch begin = new CountDownLatch(1);
        List<Thread> threads = new ArrayList<>();
        for (int t = 0; t < 2; t++) {
            Thread thread = new Thread(() -> {
                try {
                    begin.await();
                } catch (InterruptedException e) {
                    throw new AssertionError(e);
                }
                for (int i = 0; i < proposals; i++) {
                    if (pending.remove(i * 3L) != null) {
                        removed.incrementAndGet();
                    }
                }
            });
            thread.start();
            threads.add(thread);
        }
        begin.countDown();
        for (Thread thread : threads) {
            thread.join();
        }
        assertThat(removed).hasValue(proposals);
        assertThat(pending.isEmpty()).isTrue();
    }
}
