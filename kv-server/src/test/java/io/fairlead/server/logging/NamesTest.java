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
    void members_are_called_by_name_however_the_id_is_written() {
        String name = "fd422379fda50e48(n1)";
        assertThat(Names.named("leader=" + MEMBER + " term=5")).isEqualTo("leader=" + name + " term=5");
        assertThat(Names.named("member " + Long.toUnsignedString(MEMBER))).isEqualTo("member " + name);
        assertThat(Names.named("voters=[7, " + MEMBER + "]")).isEqualTo("voters=[7, " + name + "]");
        assertThat(Names.named("member=fd422379fda50e48")).isEqualTo("member=" + name);
    }

    @Test
    void unknown_members_have_the_ids_that_clients_show() {
        assertThat(Names.named("peer=-8111111111111111111")).isEqualTo("peer=8f6f8b6b407f8e39");
    }

    @Test
    void groups_are_explained() {
        assertThat(Names.named("group=71 role=LEADER group=72")).isEqualTo("group=71(keys) role=LEADER group=72");
    }

    @Test
    void everything_else_stays_as_it_is() {
        String line =
                "took snapshot=1f00aa11bb22cc33 index=123456789 bytes=1234567890123 in /data/8111111111111111111/x";
        assertThat(Names.named(line)).isEqualTo(line);
    }
}
