package io.fairlead.bench.embedded;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Lists the Raft libraries that can be benchmarked, with the class path of each. */
final class LibraryCatalog {
    private static final String PACKAGE = "io.fairlead.bench.peers.";

    private final Path home;

    /**
     * Creates a catalog of the libraries.
     *
     * @param home the directory of the benchmark module
     */
    LibraryCatalog(Path home) {
        this.home = home;
    }

    /**
     * A Raft library to benchmark.
     *
     * @param name the name in the results
     * @param className the library's {@link EmbeddedGroup} implementation
     * @param classPath the class path of its JVM
     * @param flags additional flags for its JVM
     */
    record Library(String name, String className, String classPath, List<String> flags) {}

    private static Map<String, String> adapterClassNamesByLibrary() {
        Map<String, String> names = new LinkedHashMap<>();
        names.put("fairlead", "io.fairlead.bench.embedded.fairlead.FairleadGroup");
        names.put("jraft", PACKAGE + "jraft.JRaftGroup");
        names.put("microraft", PACKAGE + "microraft.MicroRaftGroup");
        names.put("ratis", PACKAGE + "ratis.RatisGroup");
        names.put("aeron", PACKAGE + "aeron.AeronGroup");
        return names;
    }

    static List<String> libraryNames() {
        return List.copyOf(adapterClassNamesByLibrary().keySet());
    }

    /**
     * Returns the library with the given name.
     *
     * @throws IllegalArgumentException if the name is unknown
     * @throws IOException if the library has not been built; the message gives the build command
     */
    Library findLibrary(String name) throws IOException {
        String className = adapterClassNamesByLibrary().get(name);
        if (className == null) {
            throw new IllegalArgumentException("unknown library '" + name + "', expected one of " + libraryNames());
        }
        Path own = home.resolve("target").resolve("classes");
        if (name.equals("fairlead")) {
            return new Library(
                    name, className, own + ":" + home.resolve("target").resolve("lib") + "/*", List.of());
        }
        Path target = home.resolve("peers").resolve("target");
        if (!Files.isDirectory(target.resolve("lib"))) {
            throw new IOException("the other libraries are not built; run"
                    + " ./mvnw -Ppeers -pl jmh-benchmarks/peers -am -DskipTests package");
        }
        String classPath = target.resolve("classes") + ":" + own + ":" + target.resolve("lib") + "/*";
        List<String> flags =
                name.equals("aeron") ? List.of("--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED") : List.of();
        return new Library(name, className, classPath, flags);
    }
}
