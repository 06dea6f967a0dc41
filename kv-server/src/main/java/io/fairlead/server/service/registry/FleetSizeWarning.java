package io.fairlead.server.service.registry;

import io.fairlead.server.common.JitCompiler;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;

/**
 * Warns once before the registry outgrows the default JVM options.
 *
 * <p><b>Threads:</b> one at a time.
 */
final class FleetSizeWarning {

    private static final int THRESHOLD_INSTANCES = 80_000;

    private final BooleanSupplier hasDefaultOptions;
    private final Consumer<String> log;
    private boolean hasChecked;
    private long nextCheckBytes = 16 << 20;

    FleetSizeWarning() {
        this(JitCompiler::isQuickOnly, LoggerFactory.getLogger(FleetSizeWarning.class)::warn);
    }

    FleetSizeWarning(BooleanSupplier hasDefaultOptions, Consumer<String> log) {
        this.hasDefaultOptions = hasDefaultOptions;
        this.log = log;
    }

    /** Whether the registry has grown enough to count its instances again. */
    boolean isDue(long registryBytes) {
        if (hasChecked || registryBytes < nextCheckBytes) {
            return false;
        }
        nextCheckBytes = registryBytes + registryBytes / 16;
        return true;
    }

    void check(int instances) {
        if (hasChecked || instances < THRESHOLD_INSTANCES) {
            return;
        }
        hasChecked = true;
        if (hasDefaultOptions.getAsBoolean()) {
            log.accept("the default JVM options are meant for up to 100000 service instances: instances=" + instances
                    + "; for more, restart each member with -XX:TieredStopAtLevel=4 in jvm.options or FAIRLEAD_JAVA_OPTS,"
                    + " or in _JAVA_OPTIONS in a container");
        }
    }
}
