package io.fairlead.cli.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fairlead.server.embedded.process.FreePort;
import io.fairlead.server.embedded.process.MemberProcess;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the same requests and commands against the last release and this build, and compares the results. */
@Tag("extended")
class ReleaseBehaviorTest {
    private static final Path RELEASE = Path.of("../../chaos-tests/target/released-last");
    private static final Path OUTPUT = Path.of("target/compatibility");
    private static final String CLASS_PATH = System.getProperty("java.class.path");

    @Test
    void this_build_behaves_like_the_last_release(@TempDir Path data) throws Exception {
        assumeTrue(Files.exists(RELEASE), () -> RELEASE + " is missing: .ci/fixtures builds it from the history");
        Files.createDirectories(OUTPUT);

        Recording release;
        Recording current;
        try (RecorderProcess first = new RecorderProcess("release", releaseClassPath(data.resolve("classes")), data);
                RecorderProcess second = new RecorderProcess("current", CLASS_PATH, data)) {
            release = first.awaitRecording();
            current = second.awaitRecording();
        }

        List<String> problems = Comparison.problems(release, current, Script.lines("corrections.txt"));
        Files.write(OUTPUT.resolve("problems.txt"), problems);
        assertThat(problems.stream().limit(30))
                .as("the first of %s/problems.txt; see %s/README.md", OUTPUT, Script.DIRECTORY)
                .isEmpty();
    }

    /** The release and its libraries, and then the recorder and its libraries, without the modules of this build. */
    private static String releaseClassPath(Path classes) throws IOException {
        List<String> entries = new ArrayList<>();
        try (var jars = Files.newDirectoryStream(
                RELEASE, "{raft-core,raft-transport-netty,kv-statemachine,kv-server,fairlead-cli}-*.jar")) {
            jars.forEach(jar -> entries.add(jar.toString()));
        }
        entries.add(RELEASE.resolve("libraries/*").toString());
        Stream.of(CLASS_PATH.split(File.pathSeparator, -1))
                .filter(entry -> entry.matches(".*(test-classes|-tests\\.jar)")
                        || !entry.matches(".*/(target/[^/]+|io/fairlead/.*)"))
                .forEach(entries::add);
        // The release's version of this class would take the ports of other test JVMs.
        String name = FreePort.class.getName().replace('.', '/') + ".class";
        Files.createDirectories(classes.resolve(FreePort.class.getPackageName().replace('.', '/')));
        try (InputStream in = Objects.requireNonNull(FreePort.class.getResourceAsStream("/" + name))) {
            Files.copy(in, classes.resolve(name));
        }
        entries.add(0, classes.toString());
        return String.join(File.pathSeparator, entries);
    }

    /** A JVM that runs all scripts against one build. */
    private static final class RecorderProcess implements AutoCloseable {
        private final Path output;
        private final Path log;
        private final Process process;

        RecorderProcess(String build, String classPath, Path data) throws IOException {
            output = OUTPUT.resolve(build + ".json");
            log = OUTPUT.resolve(build + ".log");
            List<String> command = new ArrayList<>(MemberProcess.javaCommand(classPath));
            command.addAll(List.of(
                    "-Xmx512m",
                    "-Duser.timezone=UTC",
                    "-Djava.io.tmpdir=" + data,
                    Recorder.class.getName(),
                    output.toString(),
                    data.resolve(build).toString()));
            try (Stream<Path> scripts = Files.list(Script.DIRECTORY.resolve("scripts"))) {
                scripts.sorted().forEach(script -> command.add(script.toFile().getName()));
            }
            process = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(log.toFile())
                    .start();
        }

        Recording awaitRecording() throws IOException, InterruptedException {
            assertThat(process.waitFor())
                    .as("the exit code of the recorder; see %s", log)
                    .isZero();
            return Result.JSON.readValue(output.toFile(), Recording.class);
        }

        @Override
        public void close() {
            process.destroyForcibly().onExit().join();
        }
    }
}
