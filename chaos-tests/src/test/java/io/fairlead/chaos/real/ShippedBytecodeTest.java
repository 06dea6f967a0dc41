package io.fairlead.chaos.real;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The distribution and the store's jar have their lambdas rewritten into classes. These tests check that the members of
 * the chaos tests load those classes. CI fails if they are skipped.
 */
@Tag("extended")
class ShippedBytecodeTest {
    @TempDir
    Path directory;

    @BeforeEach
    void requireDistribution() {
        assumeTrue(Program.shippedJars().isPresent(), "-Dshipped names no distribution");
    }

    @Test
    void server_runs_on_the_rewritten_jars() throws Exception {
        assertThat(classesLoadedBy(Program.ofThisBuild()))
                .anyMatch(line -> line.matches(".* io\\.fairlead\\.server\\.\\S+\\$\\$Fn.*"))
                .anyMatch(line -> line.matches(".* io\\.fairlead\\.raft\\.\\S+\\$\\$Fn.*"));
    }

    @Test
    void store_runs_on_the_rewritten_jar() throws Exception {
        assertThat(classesLoadedBy(Program.storeApplication()))
                .anyMatch(line -> line.matches(".* io\\.fairlead\\.store\\.shaded\\.raft\\.\\S+\\$\\$Fn.*"));
    }

    private List<String> classesLoadedBy(Program program) throws Exception {
        Member member = new Member("n1", directory, program, Optional.empty());
        member.setInitialCluster("n1=" + member.peerUrl());
        member.addEnvironment(Map.of("JDK_JAVA_OPTIONS", "-verbose:class"));
        member.start();
        try {
            Requests.await("the start of " + member).until(member::isServing);
        } finally {
            member.kill();
        }
        return Files.readAllLines(member.logFile());
    }
}
