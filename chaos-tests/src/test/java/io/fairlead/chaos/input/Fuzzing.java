package io.fairlead.chaos.input;

import io.fairlead.server.FuzzedMember;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiPredicate;

/**
 * The entry point for coverage-guided fuzzing with Jazzer. The first byte of an input selects the decoder. Run it with
 * {@code ./mvnw verify -Pfuzz}; see docs/testing/overview.md.
 */
public final class Fuzzing {
    private static final List<Decoder> DECODERS = Decoders.ALL.stream()
            .filter(decoder -> decoder.name().startsWith(System.getProperty("fuzz.only", "")))
            .toList();

    private Fuzzing() {}

    /** Writes the seed corpus. Jazzer calls this method once, before it reads the corpus. */
    public static void fuzzerInitialize() throws IOException, ReflectiveOperationException {
        // Allow connections to the test member; Jazzer reports any others. Reflection is needed because only the fuzz
        // profile has Jazzer's classes.
        BiPredicate<String, Integer> isAllowed = FuzzedMember::isOwnAddress;
        Class.forName("com.code_intelligence.jazzer.api.BugDetectors")
                .getMethod("allowNetworkConnections", BiPredicate.class)
                .invoke(null, isAllowed);
        Path corpus = Files.createDirectories(Path.of("target", "fuzzing"));
        for (int i = 0; i < DECODERS.size(); i++) {
            List<byte[]> samples = DECODERS.get(i).samples();
            for (int j = 0; j < samples.size(); j++) {
                byte[] sample = samples.get(j);
                byte[] input = new byte[1 + sample.length];
                input[0] = (byte) i;
                System.arraycopy(sample, 0, input, 1, sample.length);
                Files.write(corpus.resolve("sample-" + i + "-" + j), input);
            }
        }
    }

    /** Decodes one input. Jazzer calls this method for each input that it generates. */
    public static void fuzzerTestOneInput(byte[] input) {
        if (input.length > 0) {
            Decoder decoder = DECODERS.get((input[0] & 0xFF) % DECODERS.size());
            DecoderChecker.assertDecoderHandlesInput(decoder, Arrays.copyOfRange(input, 1, input.length));
        }
    }
}
