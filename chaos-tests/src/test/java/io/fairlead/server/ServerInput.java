package io.fairlead.server;

import io.fairlead.chaos.input.Decoder;
import io.fairlead.server.bootstrap.ClusterFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The fuzz target for the cluster file in a member's data directory. */
public final class ServerInput {
    private ServerInput() {}

    /** Returns the fuzz target for the file that lists the cluster's member names. */
    public static List<Decoder> decoders() {
        return List.of(Decoder.withTextSamples(
                "member: names of a cluster",
                IOException.class,
                input -> {
                    Path directory = Files.createTempDirectory("member");
                    Path file = directory.resolve(ClusterFile.NAME);
                    try {
                        Files.write(file, input);
                        ClusterFile.read(directory).forEachName((id, name) -> {});
                        return null;
                    } finally {
                        Files.delete(file);
                        Files.delete(directory);
                    }
                },
                "token\n8e9e05c52164694d n1\nff n2\n"));
    }
}
