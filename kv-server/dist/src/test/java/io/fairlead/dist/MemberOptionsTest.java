package io.fairlead.dist;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the JVM options that the start scripts choose. */
class MemberOptionsTest {
    private static final Path HOME = Path.of("src/dist").toAbsolutePath();

    @TempDir
    private Path jdk;

    @ParameterizedTest
    @CsvSource({
        "2048, '', true, Shenandoah, true",
        "2048, '', false, G1, false",
        "512, '', true, Serial, false",
        "2048, -Xmx512m, true, Serial, false",
        "256, -Xmx2G, true, Shenandoah, true",
        "256, -Xmx4g -XX:MaxHeapSize=268435456, true, Serial, false",
        "2048, -Xms2g, true, Shenandoah, false",
        "2048, -XX:+UseSerialGC, true, Serial, false",
        "2048, -XX:-UseSerialGC -XX:+UseZGC, true, Z, false"
    })
    void garbage_collector_depends_on_the_heap_size_unless_the_operator_has_chosen_one(
            int defaultHeap, String userOptions, boolean hasShenandoah, String collector, boolean resizes)
            throws Exception {
        Path library = Files.createDirectories(jdk.resolve("lib/server")).resolve("libjvm.so");
        Files.writeString(library, hasShenandoah ? "ShenandoahControlThread" : "");
        ProcessBuilder shell = new ProcessBuilder(
                "sh", "-euc", ". \"$home/lib/scripts/member-options.sh\"; echo $options $FAIRLEAD_JAVA_OPTS");
        shell.environment().keySet().removeIf(name -> name.contains("JAVA"));
        shell.environment()
                .putAll(Map.of(
                        "home",
                        HOME.toString(),
                        "heap",
                        Integer.toString(defaultHeap),
                        "real",
                        jdk.resolve("bin/java").toString(),
                        "FAIRLEAD_JAVA_OPTS",
                        userOptions));

        String options = new String(shell.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        Map<String, Boolean> enabled = new HashMap<>();
        Pattern.compile("-XX:([+-])Use(\\w+)GC")
                .matcher(options)
                .results()
                .forEach(flag -> enabled.put(flag.group(2), flag.group(1).equals("+")));
        assertThat(enabled.keySet().stream().filter(enabled::get)).containsExactly(collector);
        assertThat(options.contains("-Dfairlead.resizeHeap=true")).isEqualTo(resizes);
    }
}
