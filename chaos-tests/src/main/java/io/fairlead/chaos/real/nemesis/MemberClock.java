package io.fairlead.chaos.real.nemesis;

import io.fairlead.chaos.real.Member;
import io.fairlead.chaos.real.Shell;
import java.io.IOException;
import java.io.InputStream;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.LongBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;

/**
 * Controls one member's clocks through a preloaded C library. The two communicate through a memory-mapped file, whose
 * layout is described in the resource {@code clock.c}.
 */
final class MemberClock {
    private static final int SETTINGS = 1_024;
    private static final int LONGS_OF_SETTING = 5;
    private static final int BYTES = Long.BYTES * (1 + SETTINGS * LONGS_OF_SETTING);
    private static final int PERMILLE = 1_000;

    /**
     * The delay before a new clock setting takes effect, so that no thread applies the old setting to a time after the
     * switch.
     */
    private static final long ACTIVATION_DELAY_NANOS = 100_000_000;

    private final LongBuffer file;
    private int newest;
    private long since;
    private long ahead;
    private long permille;

    private MemberClock(LongBuffer file) {
        this.file = file;
    }

    /**
     * Compiles the clock library and returns its path.
     *
     * @throws IOException with the compiler's output if compilation fails
     */
    static Path compileLibrary(Path directory) throws IOException, InterruptedException {
        Files.createDirectories(directory);
        Path source = directory.resolve("clock.c");
        Path library = directory.resolve("clock.so");
        try (InputStream text = MemberClock.class.getResourceAsStream("/clock/clock.c")) {
            Files.copy(Objects.requireNonNull(text), source);
        }
        Shell.run("cc", "-O2", "-shared", "-fPIC", "-o", library.toString(), source.toString(), "-ldl");
        return library;
    }

    /**
     * Preloads the clock library from the member's next start. The clocks are accurate until {@link #setSkew} is called.
     */
    static MemberClock install(Member member, Path library) throws IOException {
        Path path = member.logFile().resolveSibling(member + ".clock");
        try (FileChannel channel =
                FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            member.addEnvironment(Map.of("LD_PRELOAD", library.toString(), "MEMBER_CLOCK", path.toString()));
            return new MemberClock(channel.map(FileChannel.MapMode.READ_WRITE, 0, BYTES)
                    .order(ByteOrder.nativeOrder())
                    .asLongBuffer());
        }
    }

    /**
     * Sets the offset of the wall clock and the drift of both clocks. The monotonic clock keeps its accumulated drift.
     *
     * @param offset how far the wall clock is ahead of the true time
     * @param driftPermille the drift, in parts per thousand
     */
    void setSkew(Duration offset, int driftPermille) {
        // On Linux, nanoTime reads the same monotonic clock as the C library.
        long effectiveAt = System.nanoTime() + ACTIVATION_DELAY_NANOS;
        ahead += (effectiveAt - since) * permille / PERMILLE;
        since = effectiveAt;
        newest++;
        long[] setting = {since, ahead, permille, driftPermille, offset.toNanos() - ahead};
        file.put(1 + newest % SETTINGS * LONGS_OF_SETTING, setting);
        VarHandle.releaseFence();
        file.put(0, newest);
        permille = driftPermille;
    }
}
