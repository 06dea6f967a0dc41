package io.fairlead.kv.bolt;

import java.io.IOException;
import java.nio.file.Path;

/** Thrown when an etcd database or backup is corrupt. The message gives the file and the problem. */
public final class CorruptFileException extends IOException {
    private static final long serialVersionUID = 1L;

    public CorruptFileException(Path file, String problem) {
        super(file + " is corrupt or is not an etcd database: " + problem);
    }
}
