package io.fairlead.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.raft.Survivor.GroupState;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.Member;
import io.fairlead.raft.message.RepairState;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests the safety checks of a disaster recovery plan, and the consequences that it reports. */
class RecoveryPlanTest {
    private static final Configuration FIVE_VOTERS = configurationWithVoters(5);

    private static Configuration configurationWithVoters(long count) {
        return Configuration.ofVoters(LongStream.rangeClosed(1, count)
                .mapToObj(id -> Member.of(id, "m" + id))
                .toList());
    }

    private static Survivor newSurvivor(long id, Configuration configuration, EntryId... lasts) {
        List<GroupState> groups = LongStream.range(0, lasts.length)
                .mapToObj(i -> new GroupState(
                        i + 1,
                        lasts[(int) i],
                        lasts[(int) i].term() + 1,
                        Math.max(0, lasts[(int) i].index() - 2),
                        configuration,
                        RepairState.INTACT.toWire(),
                        ""))
                .toList();
        return new Survivor(7, id, groups);
    }

    private static EntryId entryId(long term, long index) {
        return new EntryId(term, index);
    }

    private static RecoveryPlan newPlan(Survivor base, List<Survivor> others, Long... lost) {
        return new RecoveryPlan(base, others, Set.of(lost), Set.of());
    }

    @Test
    void recovery_from_the_only_survivor_of_three_members_is_allowed() {
        RecoveryPlan plan = newPlan(newSurvivor(3, configurationWithVoters(3), entryId(4, 120)), List.of(), 1L, 2L);
        assertThat(plan.problems()).isEmpty();
        assertThat(plan.consequences())
                .anyMatch(line -> line.contains("entry 4:120"))
                .anyMatch(line -> line.contains("entries 119 to 120 are not known to have been committed"))
                .anyMatch(line -> line.contains("after entry 118 are lost unless this log contains them"))
                .anyMatch(line -> line.contains("members 1,2 are removed permanently"));
    }

    @Test
    void survivor_with_a_later_term_is_preferred_to_one_with_a_longer_log() {
        Survivor longer = newSurvivor(1, FIVE_VOTERS, entryId(4, 900));
        Survivor later = newSurvivor(2, FIVE_VOTERS, entryId(5, 200));
        assertThat(newPlan(longer, List.of(later), 3L, 4L, 5L).problems())
                .singleElement()
                .asString()
                .contains("ends with entry 4:900 on this member, but with entry 5:200 on member 2");
        assertThat(newPlan(later, List.of(longer), 3L, 4L, 5L).problems()).isEmpty();
        assertThat(newPlan(later, List.of(newSurvivor(1, FIVE_VOTERS, entryId(5, 200))), 3L, 4L, 5L)
                        .problems())
                .isEmpty();
    }

    @Test
    void recovering_from_a_less_complete_log_must_be_accepted_per_group() {
        Survivor one = newSurvivor(1, FIVE_VOTERS, entryId(5, 200), entryId(5, 10));
        Survivor two = newSurvivor(2, FIVE_VOTERS, entryId(5, 100), entryId(5, 20));
        assertThat(newPlan(one, List.of(two), 3L, 4L, 5L).problems())
                .singleElement()
                .asString()
                .startsWith("group 2");
        RecoveryPlan accepted = new RecoveryPlan(one, List.of(two), Set.of(3L, 4L, 5L), Set.of(2L));
        assertThat(accepted.problems()).isEmpty();
        assertThat(accepted.consequences())
                .anyMatch(line -> line.startsWith("group 2: member 2 ends with entry 5:20")
                        && line.contains("after entry 10 are discarded"));
    }

    @Test
    void every_voter_must_be_listed_as_either_survivor_or_lost() {
        Survivor base = newSurvivor(3, FIVE_VOTERS, entryId(4, 120));
        assertThat(newPlan(base, List.of(), 1L, 2L).problems())
                .singleElement()
                .asString()
                .contains("members 4,5 are not accounted for");
        assertThat(newPlan(base, List.of(), 1L, 2L, 4L, 5L, 9L).problems())
                .singleElement()
                .asString()
                .contains("members 9 are declared lost, but are not among the other voters");
        assertThat(newPlan(base, List.of(newSurvivor(4, FIVE_VOTERS, entryId(4, 1))), 1L, 2L, 4L, 5L)
                        .problems())
                .singleElement()
                .asString()
                .contains("members 4 are declared lost, but are also listed as survivors");
    }

    @Test
    void recovery_is_rejected_while_a_majority_survives() {
        Survivor base = newSurvivor(3, configurationWithVoters(3), entryId(4, 120));
        Survivor other = newSurvivor(2, configurationWithVoters(3), entryId(4, 110));
        assertThat(newPlan(base, List.of(other), 1L).problems())
                .singleElement()
                .asString()
                .contains("2,3) are a majority in every group: start them");
        assertThat(newPlan(newSurvivor(1, configurationWithVoters(1), entryId(1, 1)), List.of())
                        .problems())
                .singleElement()
                .asString()
                .contains("are a majority");
    }

    /** Two of three members have empty disks and cannot vote, so the third cannot be elected. */
    @Test
    void members_with_wiped_disks_do_not_count_toward_a_surviving_majority() {
        Survivor base = newSurvivor(1, configurationWithVoters(3), entryId(3, 100));
        Survivor two = survivorWithEmptyDisk(2);
        Survivor three = survivorWithEmptyDisk(3);
        assertThat(newPlan(base, List.of(two, three)).problems()).isEmpty();
        assertThat(newPlan(base, List.of(newSurvivor(2, configurationWithVoters(3), entryId(3, 90)), three))
                        .problems())
                .singleElement()
                .asString()
                .contains("are a majority");
    }

    private static Survivor survivorWithEmptyDisk(long id) {
        return new Survivor(
                7,
                id,
                List.of(new GroupState(
                        1, EntryId.ZERO, 0, 0, configurationWithVoters(3), RepairState.UNVERIFIED.toWire(), "")));
    }

    @Test
    void surviving_quorum_of_a_joint_configuration_needs_both_majorities() {
        Configuration joint = new Configuration(
                configurationWithVoters(4).members(),
                new TreeSet<>(Set.of(2L, 3L, 4L)),
                new TreeSet<>(Set.of(1L)),
                new TreeSet<>(),
                new TreeSet<>(),
                true,
                false);
        Survivor three = newSurvivor(3, joint, entryId(4, 120));
        Survivor four = newSurvivor(4, joint, entryId(4, 120));
        assertThat(newPlan(three, List.of(four), 1L, 2L).problems()).isEmpty();
        assertThat(newPlan(three, List.of(four, newSurvivor(1, joint, entryId(4, 1))), 2L)
                        .problems())
                .singleElement()
                .asString()
                .contains("are a majority");
    }

    @Test
    void recovery_rejects_corrupt_removed_and_foreign_members() {
        GroupState damaged = new GroupState(
                1,
                entryId(4, 120),
                4,
                118,
                configurationWithVoters(3),
                RepairState.INTACT.toWire(),
                "raft/1/log/1.log is damaged");
        assertThat(newPlan(new Survivor(7, 3, List.of(damaged)), List.of(), 1L, 2L)
                        .problems())
                .singleElement()
                .asString()
                .contains("1.log is damaged", "use another surviving member");
        assertThat(newPlan(newSurvivor(6, configurationWithVoters(3), entryId(4, 120)), List.of(), 1L, 2L, 3L)
                        .problems())
                .singleElement()
                .asString()
                .contains("does not contain member 6");
        Survivor foreignMember = new Survivor(8, 2, List.of());
        assertThat(newPlan(newSurvivor(3, FIVE_VOTERS, entryId(4, 120)), List.of(foreignMember), 1L, 4L, 5L)
                        .problems())
                .singleElement()
                .asString()
                .contains("belongs to cluster 8, not to 7");
        assertThat(newPlan(new Survivor(7, 3, List.of()), List.of()).problems()).hasSize(1);
    }

    @Test
    void survivor_report_round_trips_and_modified_reports_are_rejected() {
        Survivor survivor = new Survivor(
                -7,
                -3,
                List.of(
                        new GroupState(
                                1,
                                entryId(4, 120),
                                5,
                                118,
                                FIVE_VOTERS,
                                RepairState.UNVERIFIED.toWire(),
                                "it is\ndamaged here"),
                        new GroupState(
                                -2, entryId(0, 0), 0, 0, Configuration.empty(), RepairState.INTACT.toWire(), "")));
        Survivor read = Survivor.parse(survivor.format());
        assertThat(read.group(-2)).isEqualTo(survivor.group(-2));
        assertThat(read.format()).isEqualTo(survivor.format());
        assertThatThrownBy(() -> Survivor.parse(survivor.format().replace("120", "121")))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> Survivor.parse("")).isInstanceOf(IllegalArgumentException.class);
    }
}
