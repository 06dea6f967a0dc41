package io.fairlead.chaos.real;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("extended")
class MemberTest {
    /** A member with corrupt files can be started early, when a concurrent fault is healed first. */
    @ParameterizedTest
    @CsvSource({"true,0", "false,1"})
    void failed_start_counts_as_unexpected_exit_unless_files_are_corrupt(
            boolean isCorrupt, int unexpectedExits, @TempDir Path directory) throws Exception {
        Member member =
                new Member("n1", directory, Program.ofThisBuild().withOptions("--no-such-option"), Optional.empty());
        member.setCorrupt(isCorrupt);
        member.start();
        Condition hasEnded = () -> !member.isRunning();
        assertThat(hasEnded.awaitTrue(Duration.ofMinutes(1))).isTrue();

        assertThat(member.unexpectedExitCount()).isEqualTo(unexpectedExits);

        member.kill();

        assertThat(member.unexpectedExitCount()).isEqualTo(unexpectedExits);
    }
}
