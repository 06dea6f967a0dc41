package io.fairlead.server.settings;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads {@code --cluster-size-file}. */
public final class ClusterSize {
    private ClusterSize() {}

    /**
     * Returns the number in the file, from 1 to {@code max}.
     *
     * @throws IOException with a message for the operator
     */
    public static int read(Path file, int max) throws IOException {
        String text;
        try {
            text = Files.readString(file).replace("\uFEFF", "").strip();
        } catch (IOException e) {
            throw new IOException("--cluster-size-file cannot be read: " + e, e);
        }
        int size = text.matches("[0-9]{1,4}") ? Integer.parseInt(text) : 0;
        if (size < 1 || size > max) {
            throw new IOException("--cluster-size-file " + file + " must contain a number from 1 to " + max
                    + ", the number of members in --initial-cluster");
        }
        return size;
    }
}
