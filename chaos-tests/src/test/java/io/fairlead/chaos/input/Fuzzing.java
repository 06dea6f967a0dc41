package io.fairlead.chaos.input;

import io.fairlead.server.FuzzedMember;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiPredicate;

/**
 * Lets Jazzer look for broken input: it changes what it has so that ever more of our code is reached. The first byte of an
 * input says which decoder it is for. {@code ./mvnw verify -Pfuzz}, as CONTRIBUTING.md has it.
 */
public final class Fuzzing {
    private static final List<Decoder> DECODERS = Decoders.ALL.stream()
            .filter(decoder -> decoder.name().startsWith(System.getProperty("fuzz.only", "")))
            .toList();

    private Fuzzing() {}

    /** Called once by Jazzer, before it reads the inputs that it begins with. */
    public static void fuzzerInitialize() throws IOException, ReflectiveOperationException {
        // Jazzer reports every other connection as a finding. Only the fuzz profile has its classes.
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

    /** Called by Jazzer, again and again. */
    public static void fuzzerTestOneInput(byte[] input) {
        if (input.length > 0) {
            Decoder decoder = DECODERS.get((input[0] & 0xFF) % DECODERS.size());
            Trial.run(decoder, Arrays.copyOfRange(input, 1, input.length));
        }
    }
}
