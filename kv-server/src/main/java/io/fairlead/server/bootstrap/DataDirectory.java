package io.fairlead.server.bootstrap;

import io.fairlead.kv.FeatureLevel;
import io.fairlead.kv.maintenance.DurableFiles;
import io.fairlead.raft.DisasterRecovery;
import io.fairlead.raft.Survivor;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.storage.MemberFile;
import io.fairlead.raft.storage.NioDisk;
import io.fairlead.server.HostPort;
import io.fairlead.server.Remedy;
import io.fairlead.server.ServerConfig;
import io.fairlead.server.StartException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileStore;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks a member's data directory before it is opened: whether it is usable, and which member owns it. */
public final class DataDirectory {
    /** The Raft group of the store, whose log is below {@code raft/} under this number. */
    public static final long KV_GROUP = 1;

    private static final Logger LOG = LoggerFactory.getLogger(DataDirectory.class);
    private static final long MIN_FREE_BYTES = 256L << 20;
    private static final Set<PosixFilePermission> OWNER_ONLY = PosixFilePermissions.fromString("rwx------");
    /** The entries that a member owns. Others, such as a file system's {@code lost+found}, are ignored. */
    private static final List<String> MEMBER_FILES = List.of("LOCK", "member", ClusterFile.NAME, "raft", "kv");

    /** Exists from an upgrade of the preview's data until all members are upgraded. */
    private static final String PREVIEW_MARKER = "upgraded-from-preview";

    private final Path path;
    private final boolean isUsed;

    private DataDirectory(Path path) {
        this.path = path;
        this.isUsed = Files.exists(path.resolve("member"));
    }

    /**
     * Creates the directory if necessary, and checks that a member can use it.
     *
     * @throws io.fairlead.server.StartException if it cannot be used
     */
    public static void prepare(Path path) {
        DataDirectory directory = new DataDirectory(path);
        if (Files.isDirectory(path.resolve("member"))) {
            throw new StartException("the data directory " + path
                    + " contains etcd data, which this server cannot open: choose another --data-dir. To"
                    + " migrate the data, use 'bin/kv-backup restore'");
        }
        try {
            directory.createOrCheckPermissions();
            directory.requireAccess();

            directory.requireFreeSpace();
        } catch (IOException e) {
            throw new StartException("the data directory " + path + " cannot be used: " + Remedy.describe(e, path), e);
        }
    }

    /**
     * Creates the directory for its owner only, because it holds all values. An existing directory is not changed; a
     * warning is logged if other users can access it.
     */
    private void createOrCheckPermissions() throws IOException {
        if (!path.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            Files.createDirectories(path);
            return;
        }
        if (!Files.exists(path)) {
            create();
            return;
        }
        if (!Files.isDirectory(path)) {
            throw new StartException("the data directory " + path + " is a file: choose another --data-dir");
        }
        Set<PosixFilePermission> present = Files.getPosixFilePermissions(path);
        Set<PosixFilePermission> others =
                EnumSet.of(PosixFilePermission.OTHERS_READ, PosixFilePermission.OTHERS_EXECUTE);
        others.retainAll(present);
        if (!others.isEmpty()) {
            LOG.warn(
                    "the data directory is accessible to other users: {} has permissions {}; run chmod 700 {}",
                    path,
                    PosixFilePermissions.toString(present),
                    path);
        }
    }

    private void create() throws IOException {
        try {
            DurableFiles.createDirectories(path, PosixFilePermissions.asFileAttribute(OWNER_ONLY));
        } catch (AccessDeniedException e) {
            String user = System.getProperty("user.name", "");
            throw new StartException(
                    "the data directory " + path + " cannot be created: permission denied for user " + user
                            + ". Create it with"
                            + " 'install -d -m 700 -o " + user + " " + path + "', or choose another --data-dir",
                    e);
        }
    }

    private void requireAccess() throws IOException {
        requireAccess(path);
        for (String name : MEMBER_FILES) {
            if (Files.exists(path.resolve(name))) {
                Files.walkFileTree(path.resolve(name), new SimpleFileVisitor<>() {
                    @Override
                    public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes)
                            throws IOException {
                        requireAccess(directory);
                        return FileVisitResult.CONTINUE;
                    }

                    @Override
                    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                        requireAccess(file);
                        return FileVisitResult.CONTINUE;
                    }

                    @Override
                    public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
                        requireAccess(file);
                        return FileVisitResult.CONTINUE; // The file was deleted concurrently.
                    }
                });
            }
        }
    }

    private void requireAccess(Path file) throws IOException {
        if (Files.exists(file) && (!Files.isReadable(file) || !Files.isWritable(file))) {
            if (Files.getFileStore(file).isReadOnly()) {
                throw new StartException(file + " is on a file system that is mounted read-only: mount it read-write,"
                        + " or choose another --data-dir");
            }
            throw new StartException(Remedy.accessDeniedMessage(file, path));
        }
    }

    /** Checks the free disk space. Too little is an error for a new member, and a warning for an existing one. */
    private void requireFreeSpace() throws IOException {
        FileStore files = Files.getFileStore(path);
        if (files.getUsableSpace() >= MIN_FREE_BYTES) {
            return;
        }
        String message = "low disk space: only " + (files.getUsableSpace() >> 20) + " MiB are free for " + path;
        if (!isUsed) {
            throw new StartException(message + ", at least " + (MIN_FREE_BYTES >> 20)
                    + " MiB are needed: free disk space, or choose another --data-dir");
        }
        LOG.warn("{}: free disk space soon, or this member will stop", message);
    }

    /** Returns whether a member has already initialized this directory. */
    public static boolean isUsed(Path path) {
        return new DataDirectory(path).isUsed;
    }

    /**
     * Removes Raft group 2, in which the preview release kept the names of members. They are in the store now.
     *
     * @return whether the cluster may still have members of the preview
     */
    static boolean upgradeFromPreview(Path path) throws IOException {
        Path names = path.resolve("raft").resolve("2");
        if (Files.isDirectory(names)) {
            DurableFiles.write(path.resolve(PREVIEW_MARKER), "");
            DurableFiles.deleteTree(names);
        }
        return Files.exists(path.resolve(PREVIEW_MARKER));
    }

    /** Above the initial level, changes the directory's format so that earlier releases refuse it: they would skip commands. */
    public static void recordFeatureLevel(Path path, int level) {
        if (level <= FeatureLevel.INITIAL) {
            return;
        }
        try {
            MemberFile.upgradeToStrictFormat(new NioDisk(path));
            Files.deleteIfExists(path.resolve(PREVIEW_MARKER));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot record the feature level in " + path, e);
        }
    }

    /**
     * Applies the ids stored in the data directory. The ids derived from the options only apply to the first start: the
     * member's address or its peers may have changed since.
     *
     * @return the options with the member's actual ids
     * @throws StartException if the directory belongs to another member
     */
    static ServerConfig withStoredIds(ServerConfig given) throws IOException {
        ServerConfig options = given;
        Path path = options.dataDirectory();
        Optional<MemberFile> file = MemberFile.read(NioDisk.readOnly(path));
        if (file.isEmpty()) {
            return options;
        }
        MemberFile stored = file.get();
        if (DisasterRecovery.recoveredCluster(path).isPresent()) {
            LOG.info(
                    "using the cluster ID from a disaster recovery or a restored backup: cluster={} configured={}",
                    Long.toHexString(stored.clusterId()),
                    Long.toHexString(stored.origin().clusterId()));
            options = options.withIds(stored.clusterId(), options.self().id());
        }
        long configuredId = options.self().id();
        if (stored.clusterId() == options.clusterId() && stored.memberId() == configuredId) {
            return options;
        }
        Configuration members = storedMembers(path);
        ClusterFile cluster = ClusterFile.read(path);
        boolean hasOwnName = cluster.hasName(stored.memberId(), options.name());
        if (!hasOwnName && stored.memberId() != configuredId && members.contains(configuredId)) {
            List<String> urls = members.member(stored.memberId())
                    .map(member ->
                            HostPort.urlsOf(member.address(), given.listenPeer().isSecure()))
                    .orElse(List.of("another address"));
            throw new StartException("the data directory " + path + " belongs to the member at "
                    + String.join(",", urls) + ", not to '" + options.name() + "' at "
                    + options.self().peerUrls()
                    + ": give each member its own --data-dir");
        }
        // A corrupt log, and that of a member that is still joining, may have no members.
        if (members.members().isEmpty() && !hasOwnName && !options.joining()) {
            return options; // The first start has not finished. Refused when the node is opened.
        }
        if (!cluster.hasToken(options.clusterToken()).orElse(true)) {
            LOG.warn("ignoring --initial-cluster-token, which differs from that of the first start; to create a new"
                    + " cluster, use an empty data directory");
        }
        LOG.info(
                "using the IDs in the data directory, because --initial-* options apply only to the first start: member={} cluster={}",
                Long.toHexString(stored.memberId()),
                Long.toHexString(stored.clusterId()));
        return options.withIds(stored.clusterId(), stored.memberId());
    }

    /** The newest membership in the log; empty if there is none. */
    static Configuration storedMembers(Path path) throws IOException {
        return Survivor.read(path).groups().stream()
                .filter(group -> group.last().index() > 0)
                .map(Survivor.GroupState::configuration)
                .findFirst()
                .orElse(Configuration.empty());
    }
}
