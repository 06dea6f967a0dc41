package io.fairlead.chaos.real;

import io.fairlead.server.embedded.process.MemberProcess;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Starts the server and the command-line tools of one build, with JVM options for fast startup. */
final class BuildLauncher {
    static final String KV_SERVER = "io.fairlead.server.Main";
    static final String ETCD = "io.fairlead.server.Etcd";
    static final String KVCTL = "io.fairlead.cli.kvctl.Kvctl";
    static final String KV_BACKUP = "io.fairlead.cli.backup.BackupTool";
    static final String FORCE_NEW_CLUSTER = "io.fairlead.cli.recovery.ForceNewCluster";

    private final Path scratch;
    private final Path archive;
    private final Program java;
    private final boolean needsArchive;

    /**
     * Uses the build in a directory of jars, or the current build if none is given. Missing libraries come from this
     * JVM's class path.
     */
    BuildLauncher(Optional<Path> jars, Path scratch) throws IOException {
        this.scratch = Files.createDirectories(scratch);
        this.archive = scratch.resolve("classes.jsa");
        if (jars.isEmpty() && Program.shippedJars().isPresent()) {
            needsArchive = false;
            java = new Program(MemberProcess.javaCommandOfThisBuild()).withOptions("-Djava.io.tmpdir=" + scratch);
            return;
        }
        List<String> classPath = new ArrayList<>();
        if (jars.isPresent()) {
            listFiles(jars.get(), ".jar").forEach(jar -> classPath.add(jar.toString()));
        }
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .filter(entry -> entry.endsWith(".jar") || (jars.isEmpty() && !entry.contains("chaos-tests")))
                .forEach(classPath::add);
        // The JVM cannot archive the classes of a directory.
        needsArchive = classPath.stream().allMatch(entry -> entry.endsWith(".jar"));
        // A distribution keeps its native libraries in lib/native.
        Path natives = jars.orElse(scratch).resolve("native");
        java = Program.jvmCommand(String.join(File.pathSeparator, classPath))
                .withOptions(
                        "-Djava.io.tmpdir=" + scratch,
                        "-Djava.library.path=" + natives + File.pathSeparator + natives.resolve("META-INF/native"));
    }

    Program commandForMainClass(String mainClass) {
        if (!needsArchive) {
            return java.withOptions(mainClass);
        }
        return java.withOptions(
                Files.exists(archive)
                        ? "-XX:SharedArchiveFile=" + archive
                        : "-XX:DumpLoadedClassList=" + scratch.resolve("%p.classes"),
                mainClass);
    }

    /** Runs a tool and returns its output. If it fails, the exception has the output. */
    String runTool(String mainClass, String... arguments) throws IOException, InterruptedException {
        Path output = Files.createTempFile(scratch, "tool", ".log");
        Process tool = new ProcessBuilder(
                        commandForMainClass(mainClass).withOptions(arguments).command())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        String command = mainClass + " " + String.join(" ", arguments);
        try {
            Requests.await("the end of " + command).until(() -> !tool.isAlive());
        } finally {
            tool.destroyForcibly().waitFor();
        }
        if (tool.exitValue() != 0) {
            throw new IOException(command + " failed: " + Files.readString(output));
        }
        return Files.readString(output);
    }

    /** Archives the classes that processes have loaded so far, which makes later starts faster. */
    void createCdsArchive() throws IOException, InterruptedException {
        if (!needsArchive || Files.exists(archive)) {
            return;
        }
        Set<String> classes = new LinkedHashSet<>();
        for (Path list : listFiles(scratch, ".classes")) {
            String text = Files.readString(list);
            // A killed process leaves an incomplete line, and IDs are valid within one list only.
            text.substring(0, text.lastIndexOf('\n') + 1)
                    .lines()
                    .forEach(line -> classes.add(line.replaceFirst(" id: .*", "")));
        }
        if (!classes.isEmpty()) {
            Path list = Files.write(scratch.resolve("all"), classes);
            Shell.run(java.withOptions(
                            "-Xshare:dump", "-XX:SharedClassListFile=" + list, "-XX:SharedArchiveFile=" + archive)
                    .command()
                    .toArray(String[]::new));
        }
    }

    private static List<Path> listFiles(Path directory, String suffix) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(suffix))
                    .sorted()
                    .toList();
        }
    }
}
