package io.fairlead.client;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.AclEntry;
import java.nio.file.attribute.AclEntryPermission;
import java.nio.file.attribute.AclEntryType;
import java.nio.file.attribute.AclFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

/** A text file that only its owner can read, and that is replaced atomically. */
record PrivateFile(Path directory, String name) {
    Path path() {
        return directory.resolve(name);
    }

    private boolean isPosix() {
        return directory.getFileSystem().supportedFileAttributeViews().contains("posix");
    }

    /** Refuses a file that another user could have written, because it decides where the application sends requests. */
    String read() throws IOException {
        if (isPosix()) {
            // Kubernetes' fsGroup adds permissions for the pod's own group.
            if (PosixFilePermissions.toString(Files.getPosixFilePermissions(path()))
                            .charAt(7)
                    == 'w') {
                throw new IOException("all users may write it");
            }
            if (Files.isWritable(directory) && !isOwnedByThisProcess()) {
                throw new IOException("it belongs to another user");
            }
        }
        return Files.readString(path());
    }

    /** The user of a container often has no name, so this compares with a new file. */
    private boolean isOwnedByThisProcess() throws IOException {
        Path probe = Files.createTempFile(directory, name, ".tmp");
        try {
            return Files.getOwner(probe).equals(Files.getOwner(path()));
        } finally {
            Files.delete(probe);
        }
    }

    void write(String text) throws IOException {
        if (!Files.isDirectory(directory) && isPosix()) {
            Files.createDirectories(
                    directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        } else if (!Files.isDirectory(directory)) {
            Files.createDirectories(directory);
        }
        Path temporary = Files.createTempFile(directory, name, ".tmp"); // rw------- on POSIX systems
        try {
            AclFileAttributeView acl = Files.getFileAttributeView(temporary, AclFileAttributeView.class);
            if (acl != null && !isPosix()) {
                acl.setAcl(List.of(AclEntry.newBuilder()
                        .setType(AclEntryType.ALLOW)
                        .setPrincipal(acl.getOwner())
                        .setPermissions(AclEntryPermission.values())
                        .build()));
            }
            try (FileChannel channel = FileChannel.open(temporary, StandardOpenOption.WRITE)) {
                ByteBuffer bytes = StandardCharsets.UTF_8.encode(text);
                while (bytes.hasRemaining()) {
                    channel.write(bytes);
                }
                channel.force(false);
            }
            Files.move(temporary, path(), StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(temporary);
        }
    }
}
