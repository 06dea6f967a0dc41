package io.fairlead.dist;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the Debian package's purge script on a temporary root directory. */
class DebianPurgeTest {
    @Test
    void purge_deletes_the_member_and_keeps_backups_in_any_place(@TempDir Path root) throws Exception {
        List<String> kept = List.of(
                "var/backups/fairlead/a.db",
                "var/lib/fairlead/backups/a.db",
                "var/lib/fairlead/copy/raft/1/log",
                "var/lib/fairlead/data/before upgrade",
                "var/lib/fairlead/data/kv/a.db.gz",
                "etc/fairlead/encrypt.key");
        List<String> deleted = List.of(
                "var/lib/fairlead/data/member",
                "var/lib/fairlead/data/raft/1/log",
                "var/lib/fairlead/data/kv/1.sst",
                "etc/fairlead/member/peer.key");
        for (String file : Stream.concat(kept.stream(), deleted.stream()).toList()) {
            Files.createDirectories(root.resolve(file).getParent());
            Files.writeString(root.resolve(file), file);
        }
        ProcessBuilder purge = new ProcessBuilder("sh", "src/packaging/debian/postrm", "purge");
        purge.environment().put("DPKG_ROOT", root.toString());

        assertThat(purge.start().waitFor()).isZero();
        assertThat(kept).allSatisfy(file -> assertThat(root.resolve(file)).hasContent(file));
        assertThat(deleted).allSatisfy(file -> assertThat(root.resolve(file)).doesNotExist());
    }
}
