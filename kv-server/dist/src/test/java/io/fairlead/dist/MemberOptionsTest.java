package io.fairlead.dist;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the options with which the start scripts run the JVM. */
class MemberOptionsTest {

    @TempDir
    private Path home;

    @ParameterizedTest
    @CsvSource({
        "'', -XX:ActiveProcessorCount=3, +UseG1GC TieredStopAtLevel=1",
        "'', -XX:ActiveProcessorCount=4, +UseG1GC TieredStopAtLevel=4",
        "-XX:TieredStopAtLevel=1, -XX:ActiveProcessorCount=16, TieredStopAtLevel=1",
        "'', -XX:ActiveProcessorCount=1 -XX:MaxRAM=512m, +UseG1GC",
        "-XX:TieredStopAtLevel=4, '', +UseG1GC TieredStopAtLevel=4",
        "-XX:+UseSerialGC -Xmx1g, -Xmx64m, +UseSerialGC MaxHeapSize=67108864",
        "'', -XX:-UseSerialGC -XX:+UseParallelGC, +UseParallelGC",
        // An edited file of an earlier release.
        "-XX:+UseSerialGC -XX:SurvivorRatio=3 -Xmx4g, '', +UseG1GC MaxHeapSize=4294967296",
        "-XX:+UseParallelGC -XX:SurvivorRatio=3, '', +UseParallelGC"
    })
    @Tag("extended")
    void options_of_the_operator_override_the_defaults(String file, String variable, String expected) throws Exception {
        Files.createSymbolicLink(home.resolve("lib"), Path.of("src/dist/lib").toAbsolutePath());
        Files.writeString(
                Files.createDirectory(home.resolve("conf")).resolve("jvm.options"),
                "# A comment\r\n" + file.replace(" ", "\r\n"));
        ProcessBuilder shell = new ProcessBuilder(
                        "sh", "-euc", "program=test main=-version; . \"$home/lib/scripts/member.sh\"")
                .redirectErrorStream(true);
        shell.environment().keySet().removeIf(name -> name.contains("JAVA"));
        shell.environment()
                .putAll(Map.of(
                        "home",
                        home.toString(),
                        "JAVA_HOME",
                        System.getProperty("java.home"),
                        "FAIRLEAD_JAVA_OPTS",
                        variable + " -XX:+PrintCommandLineFlags"));

        Process java = shell.start();
        String output = new String(java.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(output).contains(expected.split(" "));
        assertThat(java.waitFor()).as(output).isZero();
    }

    @ParameterizedTest
    @CsvSource({
        "cpu.max, max 100000, 16",
        "pod/member/cpu.max, 400000 100000, 4",
        "pod/cpu.max, 350000 100000, 3",
        "other/cpu.max, 100000 100000, 16",
        "cpu.max, 6400000 100000, 16",
        "cpu/cpu.cfs_quota_us, 200000, 2",
        "cpu/cpu.cfs_quota_us, -1, 16"
    })
    void available_cpus_are_those_of_the_machine_within_the_limits_of_the_container(
            String file, String limit, int expected) throws Exception {
        Files.writeString(Files.createDirectory(home.resolve("cpu")).resolve("cpu.cfs_period_us"), "100000\n");
        Files.createDirectories(home.resolve(file).getParent());
        Files.writeString(home.resolve(file), limit + "\n");

        Process shell = new ProcessBuilder(
                        "sh",
                        "-euc",
                        "nproc() { echo 16; }; . src/dist/lib/scripts/cpus.sh; available_cpus \"$0\" /pod/member",
                        home.toString())
                .redirectErrorStream(true)
                .start();

        assertThat(shell.getInputStream()).asString(StandardCharsets.UTF_8).isEqualTo(expected + "\n");
    }
}
