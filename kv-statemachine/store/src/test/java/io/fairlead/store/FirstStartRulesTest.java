package io.fairlead.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.store.firststart.FirstStartRules;
import io.fairlead.store.firststart.FirstStartRules.Action;
import io.fairlead.store.firststart.FirstStartRules.Decision;
import io.fairlead.store.firststart.FirstStartRules.Options;
import io.fairlead.store.firststart.FirstStartRules.Peer;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Single decisions of an empty process at the address a, in a store that member 3 leads. {@code chaos-tests} checks sequences. */
class FirstStartRulesTest {
    private static final long NEW_ID = 9;

    private static Decision decide(Map<Long, String> members, Map<String, Long> running) {
        SortedMap<String, Peer> replies = new TreeMap<>();
        running.forEach(
                (address, id) -> replies.put(address, new Peer(id, address, 3, false, members, members.keySet(), "")));
        return FirstStartRules.decide(new Options("a", List.of("c"), true, ""), NEW_ID, replies, new TreeMap<>());
    }

    @Test
    void replaced_disk_takes_its_id_once_a_majority_has_replied() {
        Map<Long, String> members = Map.of(1L, "a", 2L, "b", 3L, "c");

        assertThat(decide(members, Map.of("c", 3L)).members())
                .as("to query next")
                .containsValue("b");
        assertThat(decide(members, Map.of("b", 2L, "c", 3L))).isEqualTo(new Decision(Action.RESUME, 1, Map.of(), ""));
    }

    @Test
    void outdated_address_gives_no_id() {
        assertThat(decide(Map.of(1L, "b", 2L, "a", 3L, "c"), Map.of("b", 2L, "c", 3L))
                        .problem())
                .contains("a running member has the address");
        assertThat(decide(Map.of(1L, "a", 2L, "a", 3L, "c"), Map.of("b", 2L, "c", 3L))
                        .problem())
                .contains("two members have the address");
    }

    @Test
    void process_keeps_its_new_id_if_the_store_has_it_and_otherwise_joins() {
        assertThat(decide(Map.of(NEW_ID, "x", 2L, "a", 3L, "c"), Map.of("c", 3L)))
                .isEqualTo(new Decision(Action.RESUME, NEW_ID, Map.of(), ""));
        assertThat(decide(Map.of(3L, "c"), Map.of("c", 3L))).isEqualTo(new Decision(Action.JOIN, NEW_ID, Map.of(), ""));
    }
}
