package io.fairlead.chaos.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The {@code .bugs} files quote source lines. This test reports an outdated quote without running a simulation. */
class BugFilesTest {
    @Test
    void every_library_bug_matches_the_current_sources() {
        ProductionSources sources = ProductionSources.read();

        assertThat(Stream.of(BugFile.readAll(), JoinMutantsTest.bugs(), OperatorMutantsTest.bugs())
                        .flatMap(List::stream))
                .isNotEmpty()
                .allSatisfy(bug -> assertThat(sources.applyBug(bug)).isNotEmpty());
    }

    @Test
    void every_server_bug_matches_the_current_sources() {
        ProductionSources sources = serverSources();

        assertThat(BugFile.read(List.of("server", "registry", "leases")))
                .isNotEmpty()
                .allSatisfy(bug -> assertThat(sources.applyBug(bug)).isNotEmpty());
    }

    private static ProductionSources serverSources() {
        return ProductionSources.readModules(
                List.of(Path.of("../raft-core"), Path.of("../kv-statemachine"), Path.of("../kv-server")));
    }

    @Test
    @Tag("extended")
    void every_server_bug_compiles(@TempDir Path directory) {
        ProductionSources sources = serverSources();

        assertThat(BugFile.read(List.of("server", "registry", "leases")))
                .isNotEmpty()
                .allSatisfy(bug -> {
                    Path classes = Files.createDirectory(directory.resolve(bug.id()));
                    MutantCompiler.compile(sources.applyBug(bug), classes);
                    assertThat(classes).isDirectoryRecursivelyContaining("glob:**.class");
                });
    }
}
