package io.fairlead.server.bootstrap;

import io.fairlead.kv.maintenance.DurableFiles;
import io.fairlead.server.ServerConfig;
import io.fairlead.server.bootstrap.entry.EntryOptions.Seed;
import io.fairlead.server.bootstrap.entry.EntryOptions.Source;
import io.fairlead.server.settings.Setting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Builds an {@link InitialStore}, and installs it in the data directory. The store precedes the first log entry, so the
 * cluster never exists without it. A member with peers builds it while it runs, and installs it at its next start.
 *
 * <p><b>Threads:</b> one at a time; methods block.
 */
final class ClusterCreation {
    /** Exists if the member had the options at its first start. Holds the fingerprint if it has built the store. */
    static final String MARKER = "initial-store";

    private static final Logger LOG = LoggerFactory.getLogger(ClusterCreation.class);

    /** Verifying and restoring a backup is expensive. */
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final ServerConfig config;
    private final List<Setting> given;
    private final Path data;
    private final Path draft;
    private final Path built;
    private @Nullable InitialStore store;
    private Optional<String> problem = Optional.empty();
    private long failedNanos;

    ClusterCreation(ServerConfig config) {
        this.config = config;
        given = Stream.of(Setting.INITIAL_BACKUP_FILE, Setting.INITIAL_ROOT_PASSWORD_FILE)
                .filter(option -> InitialStore.fileOf(config, option).isPresent())
                .toList();
        data = config.dataDirectory();
        draft = data.resolve(MARKER + ".draft");
        built = data.resolve(MARKER + ".built");
    }

    /** The options that describe an initial store. */
    List<Setting> options() {
        return given;
    }

    Source source() {
        if (given.contains(Setting.INITIAL_BACKUP_FILE)) {
            return Source.BACKUP;
        }
        return given.isEmpty() ? Source.NOTHING : Source.ROOT_PASSWORD;
    }

    boolean hasFiles() {
        return given.stream()
                .flatMap(option -> InitialStore.fileOf(config, option).stream())
                .allMatch(Files::isRegularFile);
    }

    /** Records that the member had the options while it was empty. */
    void recordOptions() throws IOException {
        if (!given.isEmpty()) {
            DurableFiles.write(data.resolve(MARKER), "");
        }
    }

    /** Reads and verifies the files, unless that has been done. */
    Seed load() {
        return new Seed(store().clusterId(), store().fingerprint());
    }

    private InitialStore store() {
        if (store == null) {
            store = InitialStore.read(config);
            problem = Optional.empty();
        }
        return store;
    }

    /** Works like {@link #load}, but reports a failure through {@link #problem}. */
    Optional<Seed> tryLoad() {
        try {
            return problem.isEmpty() || System.nanoTime() - failedNanos > RETRY_NANOS
                    ? Optional.of(load())
                    : Optional.empty();
        } catch (RuntimeException e) {
            onFailure(e);
            return Optional.empty();
        }
    }

    /** Works like {@link #build}, but reports a failure through {@link #problem}. */
    boolean tryBuild() {
        try {
            if (problem.isEmpty()) {
                build();
            }
        } catch (IOException | RuntimeException e) {
            onFailure(e);
        }
        return problem.isEmpty();
    }

    private void onFailure(Exception failure) {
        store = null;
        problem = Optional.of(String.valueOf(failure.getMessage()));
        failedNanos = System.nanoTime();
    }

    /** Why the store could not be loaded or built; empty if it could. */
    Optional<String> problem() {
        return problem;
    }

    void build() throws IOException {
        InitialStore own = store();
        LOG.info(
                "creating a new cluster: backup={} root-password={}",
                own.backup().map(Path::toString).orElse("none"),
                own.rootHash().isPresent() ? "set" : "none");
        DurableFiles.deleteTree(draft);
        try {
            DurableFiles.createDirectories(draft);
            own.build(config, draft.resolve("store"), draft.resolve("data"));
            DurableFiles.write(data.resolve(MARKER), own.fingerprint());
            DurableFiles.move(draft.resolve("data"), built);
        } finally {
            DurableFiles.deleteTree(draft);
        }
    }

    void discardBuilt() {
        try {
            DurableFiles.deleteTree(built);
        } catch (IOException e) {
            LOG.warn("cannot delete the unused initial store; the next start does: directory={}", built, e);
        }
    }

    /** Moves the built files into place, unless the member has received data. After a crash, this can be repeated. */
    void install() throws IOException {
        DurableFiles.deleteTree(draft);
        if (Files.exists(built.resolve("member"))) {
            if (Files.exists(built.resolve("raft"))
                    && DataDirectory.isUsed(data)
                    && !StoredIdentity.read(data, false).isUsed()) {
                StoredIdentity.discardUnused(data);
            }
            if (!DataDirectory.isUsed(data)) {
                if (Files.exists(built.resolve("raft"))) {
                    DurableFiles.move(built.resolve("raft"), data.resolve("raft"));
                }
                DurableFiles.move(built.resolve("member"), data.resolve("member"));
            }
        }
        DurableFiles.deleteTree(built);
    }
}
