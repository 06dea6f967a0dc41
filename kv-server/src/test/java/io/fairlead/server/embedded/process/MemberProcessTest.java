package io.fairlead.server.embedded.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class MemberProcessTest {
    private static final int EXIT_BY_SIGKILL = 137;

    private MemberProcess member;

    @BeforeEach
    void create(@TempDir Path directory) {
        member = new MemberProcess(directory.resolve("logs/n1.log"));
    }

    @AfterEach
    void kill() {
        member.kill();
    }

    @Test
    void member_that_was_never_started_can_be_stopped_but_not_paused() {
        member.stop(Duration.ZERO);

        assertThat(member.isRunning()).isFalse();
        assertThatIllegalStateException().isThrownBy(member::pause);
    }

    @Test
    void restart_appends_to_the_log() throws Exception {
        for (String run : new String[] {"first", "second"}) {
            member.start(new ProcessBuilder("echo", run));
            assertThat(member.process().waitFor()).isZero();
        }

        assertThat(member.logFile()).hasContent("first\nsecond");
    }

    @Test
    void stop_kills_a_process_that_does_not_exit_in_time() throws Exception {
        member.start(new ProcessBuilder("sh", "-c", "trap '' TERM; echo ready; exec tail -f /dev/null"));
        await().until(() -> Files.size(member.logFile()) > 0);

        member.stop(Duration.ofMillis(10));

        assertThat(member.process().exitValue()).isEqualTo(EXIT_BY_SIGKILL);
    }
}
