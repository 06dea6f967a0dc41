package io.fairlead.kv.keys;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SystemKeysTest {
    /** A string that contains the prefix, or a new prefix that is made from a group. */
    private static final Pattern DECLARATION = Pattern.compile("@sys\\b|SystemKeys\\.\\w*ROOT \\+ \"\\w");

    private static final Pattern COMMENT = Pattern.compile("\\s*(/\\*|\\*|//).*");

    private static final String RELEASED = """
            config/ consul/bindings/ consul/held/ consul/last-write/ consul/marks/ consul/resting/
            consul/sessions/ leases/consul/ limits/auth limits/cluster limits/namespace/ limits/prefix/
            limits/user/ nacos/namespaces/ nacos/services/ registry/brake registry/dismissed/ registry/dropped/
            registry/instances/ registry/loads/ registry/overrides/ registry/probers/ registry/probes/
            registry/secrets/ registry/timers/ review/ids/ review/last-id review/protected/ review/requests/
            v2/action v2/directories zookeeper/children zookeeper/owners/ zookeeper/sessions/ zookeeper/tree
            """;

    private static List<String> entries() throws IllegalAccessException {
        List<String> entries = new ArrayList<>();
        for (Field field : SystemKeys.class.getFields()) {
            if (!field.getName().endsWith("ROOT")) {
                entries.add(String.valueOf(field.get(null)));
            }
        }
        return entries;
    }

    @Test
    void no_entry_is_a_prefix_of_another() throws IllegalAccessException {
        List<String> entries = entries();

        assertThat(entries)
                .allSatisfy(entry -> assertThat(entries)
                        .filteredOn(other -> other.startsWith(entry))
                        .containsExactly(entry));
    }

    @Test
    void released_entries_keep_their_values() throws IllegalAccessException {
        assertThat(entries())
                .containsAll(Stream.of(RELEASED.strip().split("\\s+", -1))
                        .map(name -> "@sys/" + name)
                        .toList());
    }

    @Test
    @Tag("extended")
    void no_other_main_source_of_any_module_declares_a_prefix() throws IOException {
        List<String> declaring = new ArrayList<>();
        Files.walkFileTree(Path.of(".."), new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
                return directory.endsWith("target") || directory.endsWith("src/test") || directory.endsWith(".git")
                        ? FileVisitResult.SKIP_SUBTREE
                        : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                if (file.toString().endsWith(".java")
                        && Files.readAllLines(file).stream().anyMatch(SystemKeysTest::declaresPrefix)) {
                    declaring.add(String.valueOf(file.getFileName()));
                }
                return FileVisitResult.CONTINUE;
            }
        });

        assertThat(declaring).containsExactly("SystemKeys.java");
    }

    private static boolean declaresPrefix(String line) {
        return DECLARATION.matcher(line).find() && !COMMENT.matcher(line).matches();
    }
}
