package io.fairlead.chaos.input;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

/**
 * Generates malformed input from valid samples by truncating them, flipping bits, inserting extreme numbers, and
 * repeating or nesting parts.
 */
public final class InputMutator {
    private static final int MAX_BYTES = 256 << 10;
    private static final long[] BOUNDARY_VALUES = {
        0,
        1,
        -1,
        127,
        128,
        255,
        256,
        65_535,
        1 << 20,
        Integer.MAX_VALUE,
        Integer.MIN_VALUE,
        Long.MAX_VALUE,
        Long.MIN_VALUE
    };

    /** Degenerate inputs that parsers often fail to handle. */
    private static final List<String> DEGENERATE_INPUTS =
            List.of("", " ", "\0", "null", "{}", "[]", "[null]", "0", "\"\"", "<a/>");

    private final List<byte[]> samples;
    private final Random random;

    /** Creates a generator of random mutations of the given samples. */
    public InputMutator(List<byte[]> samples, Random random) {
        this.samples = samples;
        this.random = random;
    }

    /** Returns the next mutated input. Some inputs are nearly valid, and so reach deep into the decoder. */
    public byte[] nextMutatedInput() {
        byte[] input = pickSample();
        for (int i = random.nextInt(4); i >= 0; i--) {
            input = mutate(input);
        }
        return input.length <= MAX_BYTES ? input : Arrays.copyOf(input, MAX_BYTES);
    }

    private byte[] pickSample() {
        if (random.nextInt(20) == 0) {
            return DEGENERATE_INPUTS
                    .get(random.nextInt(DEGENERATE_INPUTS.size()))
                    .getBytes(StandardCharsets.UTF_8);
        }
        return samples.get(random.nextInt(samples.size())).clone();
    }

    private byte[] mutate(byte[] input) {
        int from = random.nextInt(input.length + 1);
        int to = Math.min(input.length, from + random.nextInt(random.nextBoolean() ? 8 : 200));
        return switch (random.nextInt(9)) {
            case 0 -> Arrays.copyOf(input, from);
            case 1 -> concat(input, 0, from, input, to, input.length);
            case 2 -> withBoundaryValue(input, from);
            case 3 -> repeatRange(input, from, to);
            case 4 -> repeatBytesAroundRange(input, from, to);
            case 5 -> wrapInProtobufFields(input);
            case 6 -> {
                byte[] other = pickSample();
                yield concat(input, 0, from, other, random.nextInt(other.length + 1), other.length);
            }
            default -> flipRandomBitInPlace(input, from);
        };
    }

    private byte[] flipRandomBitInPlace(byte[] input, int at) {
        if (at < input.length) {
            input[at] ^= (byte) (1 << random.nextInt(8));
        }
        return input;
    }

    /** Writes a boundary value into the input, as an integer of random width and byte order or as a protobuf varint. */
    private byte[] withBoundaryValue(byte[] input, int at) {
        long number = BOUNDARY_VALUES[random.nextInt(BOUNDARY_VALUES.length)];
        int width = 1 << random.nextInt(4);
        boolean isBigEndian = random.nextBoolean();
        if (random.nextInt(3) == 0) {
            byte[] varint = encodeVarint(number);
            return concat(concat(input, 0, at, varint, 0, varint.length), input, Math.min(at + 1, input.length));
        }
        for (int i = 0; i < width && at + i < input.length; i++) {
            input[at + i] = (byte) (number >>> (8 * (isBigEndian ? width - 1 - i : i)));
        }
        return input;
    }

    /** Repeats a range of the input a random number of times. */
    private byte[] repeatRange(byte[] input, int from, int to) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(input, 0, from);
        for (int times = randomRepeatCount(to - from); times > 0; times--) {
            out.write(input, from, to - from);
        }
        out.write(input, from, input.length - from);
        return out.toByteArray();
    }

    /**
     * Repeats the bytes on both sides of a range, which produces deep nesting if they are opening and closing
     * delimiters.
     */
    private byte[] repeatBytesAroundRange(byte[] input, int from, int to) {
        int end = Math.min(input.length, to + random.nextInt(8));
        int begin = from - random.nextInt(Math.min(from, 8) + 1);
        int times = randomRepeatCount(end - to + from - begin);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(input, 0, begin);
        for (int i = 0; i < times; i++) {
            out.write(input, begin, from - begin);
        }
        out.write(input, from, to - from);
        for (int i = 0; i < times; i++) {
            out.write(input, to, end - to);
        }
        out.write(input, end, input.length - end);
        return out.toByteArray();
    }

    /** Wraps the input in a random number of nested protobuf fields. */
    private byte[] wrapInProtobufFields(byte[] input) {
        byte[] message = input;
        byte tag = (byte) (((1 + random.nextInt(15)) << 3) | 2);
        for (int times = random.nextInt(random.nextBoolean() ? 3 : 300); times > 0; times--) {
            byte[] length = encodeVarint(message.length);
            byte[] prefix = concat(new byte[] {tag}, length, 0);
            message = concat(prefix, message, 0);
        }
        return message;
    }

    private int randomRepeatCount(int bytes) {
        int most = MAX_BYTES / Math.max(1, bytes);
        return random.nextInt(Math.min(most, random.nextBoolean() ? 10 : MAX_BYTES) + 1);
    }

    private static byte[] encodeVarint(long number) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        long rest = number;
        for (; (rest & ~0x7FL) != 0; rest >>>= 7) {
            out.write(((int) rest & 0x7F) | 0x80);
        }
        out.write((int) rest);
        return out.toByteArray();
    }

    private static byte[] concat(byte[] first, byte[] second, int from) {
        return concat(first, 0, first.length, second, from, second.length);
    }

    private static byte[] concat(byte[] first, int from, int to, byte[] second, int secondFrom, int secondTo) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(first, from, to - from);
        out.write(second, secondFrom, secondTo - secondFrom);
        return out.toByteArray();
    }
}
