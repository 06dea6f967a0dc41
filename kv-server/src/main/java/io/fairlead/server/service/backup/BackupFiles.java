package io.fairlead.server.service.backup;

import io.fairlead.kv.KvBackup;
import io.fairlead.kv.backup.BackupLabel;
import io.fairlead.kv.maintenance.DurableFiles;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Manages one member's backup files, such as {@code n1-20261224T060000Z.db}, in a directory that other members may
 * share. A file is complete and durable once it has that name. Files of another history, and files that cannot be
 * read, are never deleted or replaced.
 *
 * <p><b>Threads:</b> one at a time.
 */
final class BackupFiles {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);
    private static final String SUFFIX = ".db";
    private static final String TEMP_SUFFIX = ".part";
    private static final Pattern SCHEDULED_NAME = Pattern.compile(".*-(\\d{8}T\\d{6}Z)\\.db");

    /** Disk space that is left free, so that a backup does not stop a member or another process. */
    private static final long RESERVED_BYTES = 512L << 20;

    private static final int BUFFER_BYTES = 1 << 20;

    private final Path directory;
    private final String member;
    private final int maxFiles;

    BackupFiles(Path directory, String member, int maxFiles) {
        this.directory = directory;
        this.member = member.replaceAll("[^\\w.-]", "_");
        this.maxFiles = maxFiles;
    }

    /** The time of this member's newest backup of the owner's history; empty if there is none. */
    Optional<Instant> newest(BackupOwner owner) throws IOException {
        List<Path> files = Files.isDirectory(directory) ? ownFiles(owner) : List.of();
        return files.isEmpty()
                ? Optional.empty()
                : Optional.of(Files.getLastModifiedTime(files.get(0)).toInstant());
    }

    /** The backups of other histories under any name, the newest first. */
    List<Path> ofOtherHistories(BackupOwner owner) throws IOException {
        return allIn(directory).stream()
                .filter(file -> labelOf(file)
                        .filter(label -> !owner.owns(label, timeOf(file)))
                        .isPresent())
                .toList();
    }

    /** The newest backup of any member and history. One that cannot be read is returned only if there is no other. */
    static Optional<Path> newestIn(Path directory) throws IOException {
        List<Path> all = allIn(directory);
        return all.stream()
                .filter(file -> labelOf(file).isPresent())
                .findFirst()
                .or(() -> all.stream()
                        .filter(file -> SCHEDULED_NAME
                                .matcher(file.getFileName().toString())
                                .matches())
                        .findFirst());
    }

    /** The newest readable backup of each history ID, the newest first. Backups without an ID are under 0. */
    static Map<Long, Path> newestOfEachHistory(Path directory) throws IOException {
        Map<Long, Path> newest = new LinkedHashMap<>();
        for (Path file : allIn(directory)) {
            labelOf(file).ifPresent(label -> newest.putIfAbsent(label.historyId(), file));
        }
        return newest;
    }

    private static List<Path> allIn(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> all = Files.list(directory)) {
            return all.filter(file -> file.getFileName().toString().endsWith(SUFFIX) && Files.isRegularFile(file))
                    .sorted(Comparator.comparing(BackupFiles::timeOf).reversed())
                    .toList();
        } catch (UncheckedIOException e) {
            throw new IOException("cannot list " + directory, e);
        }
    }

    private static Optional<BackupLabel> labelOf(Path file) {
        try {
            return Optional.of(BackupLabel.read(file));
        } catch (IOException | RuntimeException e) {
            return Optional.empty();
        }
    }

    /** The time in a file's name, which unlike its modification time survives copying; the epoch if there is none. */
    private static Instant timeOf(Path file) {
        Matcher name = SCHEDULED_NAME.matcher(file.getFileName().toString());
        try {
            return name.matches() ? TIME.parse(name.group(1), Instant::from) : Instant.EPOCH;
        } catch (DateTimeParseException e) {
            return Instant.EPOCH;
        }
    }

    private List<Path> ownFiles(BackupOwner owner) throws IOException {
        return files(SUFFIX).stream().filter(file -> isOwned(file, owner)).toList();
    }

    private static boolean isOwned(Path file, BackupOwner owner) {
        return labelOf(file).filter(label -> owner.owns(label, timeOf(file))).isPresent();
    }

    /** This member's files, the newest first. */
    private List<Path> files(String suffix) throws IOException {
        String name = "\\Q" + member + "\\E-\\d{8}T\\d{6}Z\\Q" + suffix + "\\E";
        try (Stream<Path> all = Files.list(directory)) {
            return all.filter(file -> file.getFileName().toString().matches(name))
                    .sorted(Comparator.reverseOrder())
                    .toList();
        }
    }

    /**
     * Saves a backup, and deletes the oldest of the same history if there are too many.
     *
     * @throws IOException if it cannot be saved; the partial file is then deleted, and older backups are kept
     */
    Path save(KvBackup backup, BackupOwner owner, Instant now) throws IOException {
        boolean isPosix =
                directory.getFileSystem().supportedFileAttributeViews().contains("posix");
        Files.createDirectories(directory, ownerOnly(isPosix, "rwx------"));
        for (Path left : files(SUFFIX + TEMP_SUFFIX)) {
            Files.delete(left); // Left by a crash.
        }
        backup.measureAll();
        requireFreeSpace(backup.bytes());
        Path file = unusedName(owner, now);
        Path tempFile = directory.resolve(file.getFileName() + TEMP_SUFFIX);
        try {
            write(backup, tempFile, ownerOnly(isPosix, "rw-------"));
            Files.move(tempFile, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        } finally {
            Files.deleteIfExists(tempFile);
        }
        DurableFiles.sync(directory);
        deleteOldest(file, owner);
        return file;
    }

    private Path unusedName(BackupOwner owner, Instant now) {
        for (Instant time = now; ; time = time.plusSeconds(1)) {
            Path file = directory.resolve(member + "-" + TIME.format(time) + SUFFIX);
            if (!Files.exists(file) || isOwned(file, owner)) {
                return file;
            }
        }
    }

    private static FileAttribute<?>[] ownerOnly(boolean isPosix, String permissions) {
        return isPosix
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
                }
                : new FileAttribute<?>[0];
    }

    private void requireFreeSpace(long bytes) throws IOException {
        long free = Files.getFileStore(directory).getUsableSpace();
        if (free < bytes + RESERVED_BYTES) {
            throw new IOException("not enough disk space in " + directory + ": the backup needs " + (bytes >> 20)
                    + " MiB plus a reserve of " + (RESERVED_BYTES >> 20) + " MiB, but only " + (free >> 20)
                    + " MiB are free");
        }
    }

    private static void write(KvBackup backup, Path tempFile, FileAttribute<?>[] permissions) throws IOException {
        Set<StandardOpenOption> isNew = Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        try (FileChannel channel = FileChannel.open(tempFile, isNew, permissions);
                OutputStream out = new BufferedOutputStream(Channels.newOutputStream(channel), BUFFER_BYTES)) {
            backup.writeTo(out);
            out.flush();
            channel.force(true);
        }
    }

    /** Deletes the oldest files by name. The new file is always kept, even if the clock was set back. */
    private void deleteOldest(Path made, BackupOwner owner) throws IOException {
        List<Path> others = new ArrayList<>(ownFiles(owner));
        others.remove(made);
        for (Path old : others.subList(Math.min(others.size(), maxFiles - 1), others.size())) {
            Files.delete(old);
        }
    }
}
