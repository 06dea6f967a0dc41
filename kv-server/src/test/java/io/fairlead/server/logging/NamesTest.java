package io.fairlead.server.logging;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests that member and group IDs in log lines are annotated with their names. */
class NamesTest {
    private static final long MEMBER = 0xfd422379fda50e48L;

    NamesTest() {
        KnownNames.registerMember(MEMBER, "n1");
        KnownNames.registerGroup(71, "keys");
    }

    @Test
    void member_name_is_appended_to_decimal_and_hex_ids() {
        String name = "fd422379fda50e48(n1)";
        assertThat(Names.named("leader=" + MEMBER + " term=5")).isEqualTo("leader=" + name + " term=5");
        assertThat(Names.named("member " + Long.toUnsignedString(MEMBER))).isEqualTo("member " + name);
        assertThat(Names.named("voters=[7, " + MEMBER + "]")).isEqualTo("voters=[7, " + name + "]");
        assertThat(Names.named("member=fd422379fda50e48")).isEqualTo("member=" + name);
    }

    @Test
    void unknown_member_id_is_shown_in_hex() {
        assertThat(Names.named("peer=-8111111111111111111")).isEqualTo("peer=8f6f8b6b407f8e39");
    }

    @Test
    void group_name_is_appended_to_known_group_ids() {
        assertThat(Names.named("group=71 role=LEADER group=72")).isEqualTo("group=71(keys) role=LEADER group=72");
    }

    @Test
    void other_numbers_in_log_lines_are_unchanged() {
        String line =
                "took snapshot=1f00aa11bb22cc33 index=123456789 bytes=1234567890123 in /data/8111111111111111111/x";
        assertThat(Names.named(line)).isEqualTo(line);
    }
}
