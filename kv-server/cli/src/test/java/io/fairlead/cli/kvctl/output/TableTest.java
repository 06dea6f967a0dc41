package io.fairlead.cli.kvctl.output;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

/** Tables are drawn as etcdctl draws them. */
class TableTest {
    @Test
    void framed_table_centers_titles_and_right_aligns_cells() {
        Table table = new Table("ID", "Status", "Name", "hash_revision")
                .addRow("8211f1d0f64f3269", "started", "default", "21");
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        PrintStream stream = new PrintStream(out, true, StandardCharsets.UTF_8);

        table.printFramed(new Terminal(new ByteArrayInputStream(new byte[0]), stream, stream, false, false, false));

        assertThat(out.toString(StandardCharsets.UTF_8)).isEqualTo("""
            +------------------+---------+---------+---------------+
            |        ID        | STATUS  |  NAME   | HASH REVISION |
            +------------------+---------+---------+---------------+
            | 8211f1d0f64f3269 | started | default |            21 |
            +------------------+---------+---------+---------------+
            """);
    }
}
