package io.fairlead.server.common;

import java.lang.management.ManagementFactory;

/** Describes the compiler settings of this JVM. */
public final class JitCompiler {

    private static final String OPTION = "-XX:TieredStopAtLevel=";

    private JitCompiler() {}

    /** Whether the optimizing compiler is disabled, as it is with a member's default options. */
    public static boolean isQuickOnly() {
        return ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(option -> option.startsWith(OPTION))
                .reduce("", (earlier, later) -> later)
                .equals(OPTION + 1);
    }
}
