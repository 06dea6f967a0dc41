package io.fairlead.chaos.real;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** A file system of its own for one member, in a file: it can lose power, and be full, without anybody else noticing. */
public final class Volume {
    private static final long BYTES = 2L << 30;

    private final Path image;
    private final Path mountPoint;

    private Volume(Path image, Path mountPoint) {
        this.image = image;
        this.mountPoint = mountPoint;
    }

    /** Makes an empty one, and mounts it. */
    static Volume create(Path image, Path mountPoint) throws IOException, InterruptedException {
        try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw")) {
            file.setLength(BYTES); // It takes no more room than what is written.
        }
        Shell.run("mkfs.ext4", "-q", "-F", image.toString());
        Files.createDirectories(mountPoint);
        Volume volume = new Volume(image, mountPoint);
        volume.mount();
        return volume;
    }

    /** Why there can be none; empty if there can. */
    public static Optional<String> obstacle() {
        return "root".equals(System.getProperty("user.name"))
                ? Shell.lacks("mkfs.ext4", "losetup", "xfs_io", "fallocate")
                : Optional.of("only root may mount a file system");
    }

    private void mount() throws IOException, InterruptedException {
        Shell.run("mount", "-o", "loop", image.toString(), mountPoint.toString());
    }

    void unmount() throws IOException, InterruptedException {
        Shell.run("umount", mountPoint.toString());
    }

    /** Stops it as a power failure does: what was not synced never gets there, and whoever writes on gets errors. */
    public void losePower() throws IOException, InterruptedException {
        Shell.run("xfs_io", "-x", "-c", "shutdown", mountPoint.toString());
    }

    /** Lets it recover after {@link #losePower}. Nobody may have files open. */
    public void restorePower() throws IOException, InterruptedException {
        unmount();
        mount();
    }

    /** Takes all the room that is left. */
    public void fill() throws IOException, InterruptedException {
        long free = Files.getFileStore(mountPoint).getUsableSpace();
        if (free > 0) {
            Shell.run("fallocate", "-l", Long.toString(free), filler().toString());
        }
    }

    /** Gives the room back. */
    public void free() throws IOException {
        Files.deleteIfExists(filler());
    }

    boolean isFull() {
        return Files.exists(filler());
    }

    private Path filler() {
        return mountPoint.resolve("filler");
    }
}
