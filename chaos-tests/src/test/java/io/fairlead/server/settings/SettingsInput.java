package io.fairlead.server.settings;

import io.fairlead.chaos.input.Decoder;
import io.fairlead.server.StartException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Fuzz targets for the server's startup settings. */
public final class SettingsInput {
    /** The maximum number of command-line arguments to generate. Real command lines are shorter. */
    private static final int MAX_WORDS = 100;

    private SettingsInput() {}

    /** Returns fuzz targets for the configuration file, flags and environment variables. */
    public static List<Decoder> decoders() {
        return List.of(
                Decoder.withTextSamples(
                        "settings: file",
                        StartException.class,
                        Decoder.decodeViaTempFile(file -> SettingSources.read(
                                Program.KV_SERVER,
                                new String[] {"--config-file", file.toString()},
                                Map.of(),
                                new ArrayList<>())),
                        """
                        name: n1
                        quota-backend-bytes: 8.5e+09
                        listen-client-urls: [a, b]
                        initial-cluster:
                          n1: http://localhost:2380
                        client-transport-security:
                          cert-file: x
                        """),
                Decoder.withTextSamples(
                        "settings: flags",
                        StartException.class,
                        input -> {
                            String[] words = new String(input, StandardCharsets.UTF_8).split("\n", MAX_WORDS);
                            var unused = SettingSources.read(Program.KV_SERVER, words, Map.of(), new ArrayList<>());
                            return null;
                        },
                        "--name\nn1\n--data-dir=/tmp/n1\n--election-timeout=1000\n--snapshot-count\n1000"),
                Decoder.withTextSamples(
                        "settings: variables",
                        StartException.class,
                        input -> {
                            String text = new String(input, StandardCharsets.UTF_8);
                            Map<String, String> environment =
                                    Map.of("FAIRLEAD_INITIAL_CLUSTER_TOKEN", text, "FAIRLEAD_" + text, text);
                            var unused = SettingSources.read(
                                    Program.KV_SERVER, new String[0], environment, new ArrayList<>());
                            return null;
                        },
                        "1h30m",
                        "NAME"));
    }
}
