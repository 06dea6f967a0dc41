package io.fairlead.chaos.real;

import io.fairlead.server.embedded.process.MemberProcess;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The command that starts a server. The server must accept etcd's options.
 *
 * @param command the command line without the member's options
 */
public record Program(List<String> command) {
    private static final String MAIN = "io.fairlead.server.Main";
    private static final String STORE_MAIN = "io.fairlead.chaos.real.store.StoreApplication";

    /** Makes a defensive copy of the command line. */
    public Program {
        command = List.copyOf(command);
    }

    /** Returns the command for this build's server: from the {@linkplain #shippedJars shipped jars}, or this JVM's class path. */
    public static Program ofThisBuild() {
        return new Program(MemberProcess.javaCommandOfThisBuild()).withOptions(MAIN);
    }

    /** Returns the jar directory of the distribution that {@code -Dshipped} names. Its bytecode differs from the class path's. */
    static Optional<Path> shippedJars() {
        return Optional.ofNullable(System.getProperty("shipped"))
                .map(home -> Path.of(home, "lib").toAbsolutePath());
    }

    /**
     * Returns the command for the server of another build.
     *
     * @param classes a directory with that build's jars or classes; missing classes are taken from this build
     */
    public static Program ofBuild(Path classes) {
        return serverOnClassPath(String.join(
                File.pathSeparator,
                classes.toString(),
                classes.resolve("*").toString(),
                System.getProperty("java.class.path")));
    }

    /** Returns the command for an installed server, which uses its own JVM options. */
    public static Program ofLauncher(Path launcher) {
        return new Program(List.of(launcher.toAbsolutePath().toString()));
    }

    /** Returns the command for an application that uses {@code fairlead-store}. */
    public static Program storeApplication() {
        return jvmCommand(System.getProperty("java.class.path")).withOptions(STORE_MAIN);
    }

    /** Returns the command for the etcd binary on the PATH. */
    public static Program etcd() {
        return new Program(List.of("etcd", "--logger", "zap"));
    }

    /** Returns a copy of this command with additional options. */
    public Program withOptions(String... options) {
        List<String> longer = new ArrayList<>(command);
        longer.addAll(List.of(options));
        return new Program(longer);
    }

    /** Returns whether the program has the etcd API, with authentication and TLS for clients. */
    boolean isServer() {
        return !command.contains(STORE_MAIN);
    }

    boolean isJava() {
        return !command.get(0).equals("etcd");
    }

    private static Program serverOnClassPath(String classPath) {
        return jvmCommand(classPath).withOptions(MAIN);
    }

    /** Returns a {@code java} command that is tuned for fast startup. The caller adds the main class. */
    static Program jvmCommand(String classPath) {
        return new Program(MemberProcess.javaCommand(classPath));
    }
}
