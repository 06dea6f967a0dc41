package io.fairlead.chaos.input;

import com.sun.management.ThreadMXBean;
import io.fairlead.server.limits.LimitExceededException;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * Checks a decoder on one input. The decoder must accept the input or throw its declared exception, within CPU and
 * allocation limits that grow with the input size. A decoded value must survive a round trip.
 *
 * <p><b>Threads:</b> any. Only the calling thread's usage is measured, so other load does not affect the result.
 */
final class DecoderChecker {
    private static final long MAX_NANOS = 400_000_000;
    private static final long MAX_NANOS_PER_BYTE = 15_000;
    private static final long MAX_ALLOCATED = 4 << 20;
    private static final long MAX_ALLOCATED_PER_BYTE = 2_000;
    private static final int SHOWN_BYTES = 500;

    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private final Decoder decoder;
    private final byte[] input;

    private DecoderChecker(Decoder decoder, byte[] input) {
        this.decoder = decoder;
        this.input = input;
    }

    /** Runs a decoder on an input, and throws an {@link AssertionError} if it misbehaves. */
    static void assertDecoderHandlesInput(Decoder decoder, byte[] input) {
        DecoderChecker checker = new DecoderChecker(decoder, input);
        String excess = checker.decodeAndDescribeExceededLimit();
        if (excess != null
                && checker.decodeAndDescribeExceededLimit()
                        != null) { // Measure twice, because the first run may load classes.
            throw checker.newAssertionError(excess, null);
        }
        byte[] written = checker.decodeOrNullIfRejected(input);
        if (written != null && written.length > 0 && !Arrays.equals(written, checker.decodeOrNullIfRejected(written))) {
            throw checker.newAssertionError("fails the round trip of " + describeBytes(written), null);
        }
    }

    private @Nullable String decodeAndDescribeExceededLimit() {
        long allocated = THREADS.getCurrentThreadAllocatedBytes();
        long nanos = THREADS.getCurrentThreadCpuTime();
        var unused = decodeOrNullIfRejected(input);
        nanos = THREADS.getCurrentThreadCpuTime() - nanos;
        allocated = THREADS.getCurrentThreadAllocatedBytes() - allocated;
        if (nanos > MAX_NANOS + MAX_NANOS_PER_BYTE * input.length) {
            return "takes " + nanos / 1_000_000 + " ms";
        }
        return allocated > MAX_ALLOCATED + MAX_ALLOCATED_PER_BYTE * input.length
                ? "allocates " + allocated + " bytes"
                : null;
    }

    private byte @Nullable [] decodeOrNullIfRejected(byte[] bytes) {
        try {
            return decoder.decodeFunction().decode(bytes.clone());
        } catch (Throwable e) {
            // Every protocol translates an exceeded limit into an error of its own.
            if (decoder.rejectionType().isInstance(e) || e instanceof LimitExceededException) {
                return null;
            }
            throw newAssertionError("fails", e);
        }
    }

    private AssertionError newAssertionError(String description, @Nullable Throwable cause) {
        return new AssertionError(decoder.name() + " " + description + " with " + describeBytes(input), cause);
    }

    private static String describeBytes(byte[] bytes) {
        byte[] begin = Arrays.copyOf(bytes, Math.min(bytes.length, SHOWN_BYTES));
        StringBuilder text = new StringBuilder().append(bytes.length).append(" bytes: ");
        for (byte b : begin) {
            text.append(
                    b >= ' ' && b <= '~' && b != '\\'
                            ? (char) b
                            : "\\x" + HexFormat.of().toHexDigits(b));
        }
        return text.append(begin.length < bytes.length ? " ..." : "").toString();
    }
}
