package io.fairlead.store;

import io.fairlead.kv.local.Utf8;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** The checks and defaults that the builders of members and clients share. */
final class BuilderChecks {
    static final Duration DEFAULT_REQUEST_TIMEOUT = Duration.ofSeconds(10);
    static final Duration DEFAULT_LEASE_TTL = Duration.ofSeconds(10);
    private static final int MAX_INSTANCE_BYTES = 256;

    private BuilderChecks() {}

    static Duration requestTimeout(Duration timeout) {
        return inRange("requestTimeout", timeout, Duration.ofMillis(1), Duration.ofDays(1));
    }

    static Duration leaseTtl(Duration ttl) {
        require(ttl.toNanosPart() == 0, "leaseTtl must be a whole number of seconds");
        return inRange("leaseTtl", ttl, Duration.ofSeconds(1), Duration.ofDays(1));
    }

    static String instanceName(String name) {
        require(!name.isBlank(), "instanceName must not be blank");
        var unused = Utf8.encode(name, "instanceName", MAX_INSTANCE_BYTES);
        return name;
    }

    /** Returns the process ID and the host name. The JDK's way to get that can wait for DNS, so it is the last resort. */
    static String processName() {
        String host;
        try {
            Path kernel = Path.of("/proc/sys/kernel/hostname");
            host = Files.exists(kernel)
                    ? String.join("", Files.readAllLines(kernel))
                    : InetAddress.getLocalHost().getHostName();
        } catch (IOException e) {
            host = "unknown";
        }
        return ProcessHandle.current().pid() + "@" + host;
    }

    static Duration inRange(String name, Duration value, Duration min, Duration max) {
        require(
                value.compareTo(min) >= 0 && value.compareTo(max) <= 0,
                name + " is " + value + ", must be from " + min + " to " + max);
        return value;
    }

    static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException(message);
        }
    }
}
