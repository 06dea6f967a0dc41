package io.fairlead.server.members;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.members.PeerAddressPlan.Occupant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests which recorded peer addresses are corrected. */
class PeerAddressPlanTest {
    private static final Map<Long, String> RECORDED = Map.of(1L, "a", 2L, "b", 3L, "c");

    private static Map<Long, String> corrections(Map<Long, String> recorded, Map<String, Long> real, Long... outdated) {
        return new PeerAddressPlan(
                        recorded,
                        address -> Optional.ofNullable(real.get(address)).map(id -> new Occupant(id, address)))
                .corrections(List.of("x"), List.of(outdated));
    }

    @Test
    void exchanged_addresses_are_corrected_together() {
        assertThat(corrections(RECORDED, Map.of("b", 1L, "c", 2L, "a", 3L)))
                .isEqualTo(Map.of(1L, "b", 2L, "c", 3L, "a"));
        assertThat(corrections(RECORDED, Map.of("x", 1L, "a", 2L, "c", 3L))).isEqualTo(Map.of(1L, "x", 2L, "a"));
    }

    @Test
    void address_of_a_member_that_is_down_is_not_listed_twice() {
        assertThat(corrections(RECORDED, Map.of("b", 1L, "c", 2L), 1L)).isEmpty();
    }

    @Test
    void duplicate_that_an_earlier_release_recorded_is_corrected() {
        assertThat(corrections(Map.of(1L, "b", 2L, "b"), Map.of("b", 1L, "x", 2L)))
                .isEqualTo(Map.of(2L, "x"));
    }

    @Test
    void address_that_was_recorded_before_the_move_is_kept() {
        Map<String, Long> real = Map.of("x", 1L, "b", 2L, "c", 3L);

        assertThat(corrections(RECORDED, real)).isEmpty();
        assertThat(corrections(RECORDED, real, 1L)).isEqualTo(Map.of(1L, "x"));
    }

    @Test
    void stale_dns_records_change_nothing() {
        Map<String, Occupant> real = Map.of("a", new Occupant(2, "b"), "b", new Occupant(1, "a"));

        assertThat(new PeerAddressPlan(RECORDED, address -> Optional.ofNullable(real.get(address)))
                        .corrections(List.of(), List.of()))
                .isEmpty();
    }
}
