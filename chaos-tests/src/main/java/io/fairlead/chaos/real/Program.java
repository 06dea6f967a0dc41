package io.fairlead.chaos.real;

import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * What members run; it takes etcd's options.
 *
 * @param command the words before the options
 */
public record Program(List<String> command) {
    private static final String MAIN = "io.fairlead.server.Main";

    /** Copies the list. */
    public Program {
        command = List.copyOf(command);
    }

    /** The server of this build: the one on this JVM's class path. */
    public static Program ofThisBuild() {
        return java(System.getProperty("java.class.path"));
    }

    /**
     * The server of another build.
     *
     * @param classes a directory with its jars, or some of its classes; what is not there is taken from this build
     */
    public static Program ofBuild(Path classes) {
        return java(String.join(
                File.pathSeparator,
                classes.toString(),
                classes.resolve("*").toString(),
                System.getProperty("java.class.path")));
    }

    /** An installed server, with its own JVM options. */
    public static Program ofLauncher(Path launcher) {
        return new Program(List.of(launcher.toAbsolutePath().toString()));
    }

    /** The etcd that is installed here. */
    public static Program etcd() {
        return new Program(List.of("etcd", "--logger", "zap"));
    }

    /** The same program with more options. */
    public Program with(String... options) {
        List<String> longer = new ArrayList<>(command);
        longer.addAll(List.of(options));
        return new Program(longer);
    }

    boolean isJava() {
        return !command.get(0).equals("etcd");
    }

    private static Program java(String classPath) {
        return jvm(classPath).with(MAIN);
    }

    /** A JVM that starts quickly. The caller adds the main class. */
    static Program jvm(String classPath) {
        return new Program(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UnlockDiagnosticVMOptions",
                "-XX:-BytecodeVerificationRemote", // a good part of each start
                "-cp",
                classPath));
    }
}
