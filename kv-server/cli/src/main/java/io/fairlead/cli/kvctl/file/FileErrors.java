package io.fairlead.cli.kvctl.file;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Describes why a file operation failed. The JDK's exception message is often only the file name. */
public final class FileErrors {
    private FileErrors() {}

    public static String describe(IOException failure) {
        if (failure instanceof NoSuchFileException missing && missing.getFile() != null) {
            Path file = Path.of(missing.getFile());
            Path parent = file.getParent();
            return parent == null || Files.exists(parent)
                    ? "no such file or directory: " + file
                    : "no such directory: " + parent;
        }
        if (failure instanceof AccessDeniedException) {
            return failure.getMessage() + ": permission denied";
        }
        return String.valueOf(failure.getMessage());
    }
}
