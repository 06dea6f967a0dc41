package com.example.store;

import java.io.File;
import java.util.List;
import java.util.stream.Stream;

/** The jars that the build has copied. */
final class Jars {
    private Jars() {}

    /** Returns the example's runtime dependencies, except those whose names start with one of the prefixes. */
    static List<File> dependenciesExcept(String... prefixes) {
        return list("lib")
                .filter(jar -> Stream.of(prefixes).noneMatch(jar.getName()::startsWith))
                .toList();
    }

    static File store() {
        return find("lib", "fairlead-store");
    }

    /** Returns one jar for each prefix, from those that the example does not depend on. */
    static List<File> others(String... prefixes) {
        return Stream.of(prefixes).map(prefix -> find("other", prefix)).toList();
    }

    private static File find(String directory, String prefix) {
        return list(directory)
                .filter(jar -> jar.getName().startsWith(prefix))
                .findAny()
                .orElseThrow();
    }

    private static Stream<File> list(String directory) {
        return Stream.of(new File("target", directory).listFiles());
    }
}
