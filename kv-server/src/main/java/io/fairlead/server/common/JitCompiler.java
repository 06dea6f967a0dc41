package io.fairlead.server.common;

import java.lang.management.ManagementFactory;

/** Describes the compiler settings of this JVM. */
public final class JitCompiler {

    private static final String OPTION = "-XX:TieredStopAtLevel=";

    private JitCompiler() {}

    /** The compiler and the number of CPUs, from which the start scripts choose it, for the log. */
    public static String describe() {
        return "compiler=" + (isQuickOnly() ? "quick (C1)" : "optimizing (C2)") + " cpus="
                + Runtime.getRuntime().availableProcessors();
    }

    /** Whether the optimizing compiler is disabled, as it is by default for a member with fewer than four CPUs. */
    public static boolean isQuickOnly() {
        return ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(option -> option.startsWith(OPTION))
                .reduce("", (earlier, later) -> later)
                .equals(OPTION + 1);
    }
}
