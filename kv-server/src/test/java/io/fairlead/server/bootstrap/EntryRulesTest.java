package io.fairlead.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.message.RepairState;
import io.fairlead.server.ClusterMember;
import io.fairlead.server.bootstrap.entry.DiskState;
import io.fairlead.server.bootstrap.entry.DiskState.Log;
import io.fairlead.server.bootstrap.entry.Entry;
import io.fairlead.server.bootstrap.entry.Entry.Action;
import io.fairlead.server.bootstrap.entry.Entry.RollCallRole;
import io.fairlead.server.bootstrap.entry.EntryOptions;
import io.fairlead.server.bootstrap.entry.EntryOptions.Source;
import io.fairlead.server.bootstrap.entry.EntryRules;
import io.fairlead.server.bootstrap.entry.EntryRules.Step;
import io.fairlead.server.bootstrap.entry.Ids;
import io.fairlead.server.members.InitialStoreQuery;
import io.fairlead.server.members.JoinInfo;
import io.fairlead.server.members.PeerReply;
import io.fairlead.server.members.PeerSurvey;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Single decisions of member a, whose options list a, b and c at the hosts 1, 2 and 3. {@code chaos-tests} checks sequences. */
class EntryRulesTest {
    private static final long CLUSTER = 100;
    private static final Ids DERIVED = new Ids(CLUSTER, 1);
    private static final List<ClusterMember> PEERS = List.of(member("b", 2), member("c", 3));
    private static final DiskState EMPTY = new DiskState(Optional.empty(), Log.MISSING, false, false, Optional.empty());

    private static ClusterMember member(String name, int host) {
        return new ClusterMember(name, List.of("http://h" + host + ":2380"), host);
    }

    private static EntryOptions options(List<ClusterMember> peers, boolean isJoining, Source source, String backups) {
        Optional<String> objection = Optional.of(backups).filter(text -> !text.isEmpty());
        return new EntryOptions(member("a", 1), peers, CLUSTER, isJoining, source, Optional.empty(), objection);
    }

    private static EntryOptions plain(boolean isJoining) {
        return options(PEERS, isJoining, Source.NOTHING, "");
    }

    /** Parses entries of the form {@code ID:NAME:HOST}. */
    private static JoinInfo list(long clusterId, String entries) {
        Map<Long, List<String>> urls = new TreeMap<>();
        Map<Long, String> names = new TreeMap<>();
        for (String entry : entries.split(" ", -1)) {
            String[] parts = entry.split(":", -1);
            urls.put(Long.valueOf(parts[0]), List.of("http://h" + parts[2] + ":2380"));
            if (!parts[1].isEmpty()) {
                names.put(Long.valueOf(parts[0]), parts[1]);
            }
        }
        return new JoinInfo(clusterId, urls, names);
    }

    private static PeerReply running(String name, long id, JoinInfo members, boolean hasLeader) {
        return new PeerReply(name, id, members, hasLeader, 9, true, InitialStoreQuery.STARTED);
    }

    private static PeerReply empty(String name, long id, String initialStore) {
        return new PeerReply(name, id, list(CLUSTER, "1::1 2::2 3::3"), false, 0, true, initialStore);
    }

    private static PeerSurvey survey(PeerReply... replies) {
        Map<String, String> failures = new TreeMap<>(Map.of("b", "down", "c", "down"));
        List.of(replies).forEach(reply -> failures.remove(reply.name()));
        return new PeerSurvey(List.of(replies), failures);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "replaced disk,                            1:a:1 2:b:2 3:c:3,      1",
        "added member without a name,              7::1 2:b:2 3:c:3,       7",
        "replaced disk and a new name,             1:old:1 2:b:2 3:c:3,    1",
        "successor that was added under one name,  7::1 8:a:4 2:b:2 3:c:3, 7",
        "two members with one name,                7:a:1 8:a:4 3:c:3,      7",
        "exchanged addresses,                      1:b:1 2:a:2 3:c:3,      2",
        "exchanged addresses that are half listed, 1:b:2 2:a:2 3:c:3,      2",
        "exchange with a member without a name,    1::1 2:a:2 3:c:3,       2",
        "URL that was updated to another spelling, 1:a:4 2:b:2 3:c:3,      1",
        "URL of another listed member,             1:b:1 2::2 3:c:3,       0",
        "name that was copied from another member, 8:a:4 2:b:2 3:c:3,      0",
        "two members at one URL,                   7::1 8:old:1 3:c:3,     0",
        "member that was not added,                2:b:2 3:c:3,            0",
        "ID of the peer that replies,              3:a:1 2:b:2,            0"
    })
    void empty_member_finds_its_own_id_or_none(String situation, String members, long expectedId) {
        for (boolean hasLeader : List.of(true, false)) {
            Entry entry =
                    EntryRules.decide(plain(true), EMPTY, survey(running("c", 3, list(CLUSTER, members), hasLeader)));

            assertThat(entry.action()).as(situation).isEqualTo(expectedId == 0 ? Action.REFUSE : Action.JOIN);
            assertThat(entry.action() == Action.JOIN ? entry.ids().memberId() : 0)
                    .isEqualTo(expectedId);
        }
    }

    @Test
    void member_does_not_wait_under_an_id_that_peers_know_as_another_members() {
        PeerSurvey exchanged = survey(running("c", 3, list(CLUSTER, "1:b:1 2:a:2 3:c:3"), false));
        Entry alone = EntryRules.decide(plain(false), EMPTY, survey());
        Entry informed = EntryRules.decide(plain(false), EMPTY, exchanged);

        assertThat(alone.ids()).isEqualTo(DERIVED);
        assertThat(alone.acceptsData()).isFalse();
        assertThat(informed.action()).isEqualTo(Action.WAIT);
        assertThat(informed.ids().memberId()).isNotIn(1L, 2L, 3L);
        assertThat(EntryRules.nextStep(alone, informed, exchanged, true)).isEqualTo(Step.RESTART);
    }

    @Test
    void leader_that_no_listed_peer_objects_to_may_send_its_data() {
        Entry waiting = EntryRules.decide(plain(false), EMPTY, survey());

        assertThat(EntryRules.nextStep(waiting, waiting, survey(), false)).isEqualTo(Step.CONTINUE);
        assertThat(EntryRules.nextStep(waiting, waiting, survey(), true)).isEqualTo(Step.ACCEPT_DATA);
    }

    @Test
    void only_one_cluster_with_a_leader_and_the_same_token_is_joined() {
        JoinInfo other = list(200, "7:a:1 8:b:2 9:c:3");
        PeerReply otherToken = new PeerReply("b", 8, other, true, 9, false, InitialStoreQuery.STARTED);
        PeerSurvey two = survey(running("b", 8, other, true), running("c", 3, list(CLUSTER, "1:a:1 3:c:3"), true));

        assertThat(EntryRules.decide(plain(false), EMPTY, survey(running("b", 8, other, true)))
                        .ids())
                .isEqualTo(new Ids(200, 7));
        assertThat(EntryRules.decide(plain(false), EMPTY, survey(running("b", 8, other, false)))
                        .ids())
                .isEqualTo(DERIVED);
        assertThat(EntryRules.decide(plain(false), EMPTY, survey(otherToken)).reason())
                .contains("token");
        assertThat(EntryRules.decide(plain(true), EMPTY, survey(otherToken)).action())
                .isEqualTo(Action.JOIN);
        assertThat(EntryRules.decide(plain(false), EMPTY, two).reason()).contains("different clusters");
    }

    @Test
    void empty_peer_without_a_list_does_not_hide_the_list_of_another() {
        PeerReply joining = new PeerReply("b", 2, new JoinInfo(CLUSTER, Map.of(), Map.of()), false, 0, true, "");

        Entry entry = EntryRules.decide(plain(true), EMPTY, survey(joining, empty("c", 3, "")));

        assertThat(entry.action()).isEqualTo(Action.WAIT);
        assertThat(entry.ids()).isEqualTo(DERIVED);
    }

    @Test
    void list_of_the_peer_with_the_most_data_counts() {
        PeerReply lagging = new PeerReply("b", 2, list(CLUSTER, "1:a:1 2:b:2 3:c:3"), true, 5, true, "");
        PeerReply current = running("c", 3, list(CLUSTER, "7::1 2:b:2 3:c:3"), true);

        assertThat(EntryRules.decide(plain(false), EMPTY, survey(lagging, current))
                        .ids()
                        .memberId())
                .isEqualTo(7);
    }

    @ParameterizedTest
    @CsvSource({"NOTHING", "ROOT_PASSWORD"})
    void member_with_earlier_backups_joins_or_waits_but_never_creates(Source source) {
        EntryOptions options = options(PEERS, false, source, "backups").withSeed(new EntryOptions.Seed(CLUSTER, "f"));
        Entry waiting = EntryRules.decide(options, EMPTY, survey(empty("b", 2, "f")));
        PeerReply peer = running("c", 3, list(CLUSTER, "1:a:1 2:b:2 3:c:3"), true);

        assertThat(waiting).isEqualTo(new Entry(Action.WAIT, DERIVED, RollCallRole.ABSTAINS, Map.of(), "", "backups"));
        assertThat(EntryRules.decide(options, EMPTY, survey(peer)).action()).isEqualTo(Action.JOIN);
        assertThat(EntryRules.decide(options, EMPTY, survey(empty("b", 2, "f"), empty("c", 3, "f")))
                        .action())
                .isEqualTo(Action.REFUSE);
        assertThat(EntryRules.decide(
                                options, EMPTY, survey(empty("b", 2, "f"), empty("c", 3, InitialStoreQuery.STARTED)))
                        .action())
                .isEqualTo(Action.WAIT);
        assertThat(EntryRules.decide(options(List.of(), false, source, "backups"), EMPTY, PeerSurvey.NONE)
                        .action())
                .isEqualTo(Action.REFUSE);
    }

    @Test
    void member_agrees_to_a_creation_only_with_an_unused_seed() {
        EntryOptions options = options(PEERS, false, Source.ROOT_PASSWORD, "");
        DiskState built = new DiskState(Optional.of(DERIVED), Log.USED, false, true, Optional.of("f"));
        Entry entry = EntryRules.decide(options, built, PeerSurvey.NONE);

        assertThat(entry.rollCall()).isEqualTo(RollCallRole.ABSTAINS);
        assertThat(EntryRules.describe(entry, 1, 1, RepairState.UNVERIFIED)).isEqualTo("f");
        assertThat(EntryRules.describe(entry, 1, 1, RepairState.INTACT)).isEqualTo("f");
        assertThat(EntryRules.describe(entry, 1, 1, RepairState.IN_DOUBT)).isEmpty();
        assertThat(EntryRules.describe(entry, 0, 0, RepairState.UNVERIFIED)).isEmpty();
        assertThat(EntryRules.describe(entry, 1, 2, RepairState.INTACT)).isEqualTo(InitialStoreQuery.STARTED);
        assertThat(EntryRules.describe(entry, 2, 1, RepairState.INTACT)).isEqualTo(InitialStoreQuery.STARTED);
    }

    @Test
    void sole_member_creates_no_cluster_over_the_remains_of_another() {
        EntryOptions password = options(List.of(), false, Source.ROOT_PASSWORD, "");
        DiskState database = new DiskState(Optional.empty(), Log.MISSING, false, true, Optional.empty());
        DiskState ofLargerCluster =
                new DiskState(Optional.of(new Ids(200, 1)), Log.MISSING, false, true, Optional.empty());

        assertThat(EntryRules.decide(password, EMPTY, PeerSurvey.NONE).action()).isEqualTo(Action.CREATE);
        assertThat(EntryRules.decide(password, database, PeerSurvey.NONE).action())
                .isEqualTo(Action.REFUSE);
        assertThat(EntryRules.decide(options(List.of(), false, Source.NOTHING, ""), ofLargerCluster, PeerSurvey.NONE)
                        .rollCall())
                .isEqualTo(RollCallRole.REPLIES);
        assertThat(EntryRules.decide(options(List.of(), true, Source.NOTHING, ""), EMPTY, PeerSurvey.NONE)
                        .action())
                .isEqualTo(Action.REFUSE);
    }
}
