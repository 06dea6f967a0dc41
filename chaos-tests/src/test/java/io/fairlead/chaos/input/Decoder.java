package io.fairlead.chaos.input;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A fuzz target: a decoder of external input.
 *
 * @param name the name in test reports
 * @param samples one valid input of each kind, from which mutations are made
 * @param rejectionType the exception type with which the decoder rejects invalid input
 * @param decodeFunction the function that decodes an input
 */
public record Decoder(
        String name, List<byte[]> samples, Class<? extends Exception> rejectionType, DecodeFunction decodeFunction) {
    /** Decodes one input from a byte array. */
    @FunctionalInterface
    public interface DecodeFunction {
        /**
         * {@return the decoded value encoded again, for a round-trip check; null if the format has no encoder}
         *
         * @param input the bytes to decode, which this method may modify
         */
        byte @Nullable [] decode(byte[] input) throws Exception;
    }

    /** Decodes one input from a file. */
    @FunctionalInterface
    public interface FileDecodeFunction {
        /** Decodes a temporary file, which is deleted afterwards. */
        void decode(Path file) throws Exception;
    }

    /** Creates a fuzz target whose samples are text. */
    public static Decoder withTextSamples(
            String name, Class<? extends Exception> rejectionType, DecodeFunction decodeFunction, String... samples) {
        return new Decoder(
                name,
                Stream.of(samples)
                        .map(sample -> sample.getBytes(StandardCharsets.UTF_8))
                        .toList(),
                rejectionType,
                decodeFunction);
    }

    /** Adapts a file decoder by writing each input to a temporary file. */
    public static DecodeFunction decodeViaTempFile(FileDecodeFunction decodeFunction) {
        return input -> {
            Path file = Files.createTempFile("input", "");
            try {
                Files.write(file, input);
                decodeFunction.decode(file);
                return null;
            } finally {
                Files.delete(file);
            }
        };
    }

    @Override
    public String toString() {
        return name;
    }
}
