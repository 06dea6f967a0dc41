package io.fairlead.server.bootstrap;

import io.fairlead.kv.FeatureLevel;
import io.fairlead.kv.KvRestore;
import io.fairlead.server.ServerConfig;
import io.fairlead.server.StartException;
import io.fairlead.server.auth.PasswordHasher;
import io.fairlead.server.settings.Setting;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The store that {@code --initial-backup-file} and {@code --initial-root-password-file} describe. Each initial member
 * builds it by itself, so nothing in it is random.
 *
 * @param clusterId does not depend on the password, because clients can read it without credentials
 */
record InitialStore(long clusterId, Optional<Path> backup, Optional<String> rootHash) {
    /** The defaults of {@code kv-backup restore}. */
    private static final KvRestore.Terms TERMS = new KvRestore.Terms(0, 1_000_000_000, true, true);

    private static final int MAX_PASSWORD_FILE_BYTES = 4096;

    static Optional<Path> fileOf(ServerConfig config, Setting option) {
        return Optional.ofNullable(config.adapterOptions().get(option.label())).map(Path::of);
    }

    /** Reads and verifies the files. Throws a {@link StartException} that names the option if one cannot be used. */
    static InitialStore read(ServerConfig config) {
        Optional<Path> backup = fileOf(config, Setting.INITIAL_BACKUP_FILE);
        long clusterId = backup.map(file -> clusterIdOf(file, config)).orElse(config.clusterId());
        byte[] salt = ByteBuffer.allocate(16)
                .putLong(clusterId)
                .putLong(config.clusterId())
                .array();
        return new InitialStore(
                clusterId,
                backup,
                fileOf(config, Setting.INITIAL_ROOT_PASSWORD_FILE)
                        .map(file -> PasswordHasher.hash(
                                readPassword(file), salt, config.auth().bcryptCost())));
    }

    private static long clusterIdOf(Path backup, ServerConfig config) {
        requireFile(Setting.INITIAL_BACKUP_FILE, backup);
        try {
            KvRestore.verify(backup);
            return MemberSeeder.deriveClusterId(backup, TERMS, config.members());
        } catch (IOException e) {
            throw unusable(Setting.INITIAL_BACKUP_FILE, backup, String.valueOf(e.getMessage()));
        }
    }

    private static String readPassword(Path file) {
        Setting option = Setting.INITIAL_ROOT_PASSWORD_FILE;
        requireFile(option, file);
        try {
            if (Files.size(file) > MAX_PASSWORD_FILE_BYTES) {
                throw unusable(option, file, "it is larger than " + MAX_PASSWORD_FILE_BYTES + " bytes");
            }
            String password = Files.readString(file).replaceAll("\\A\\uFEFF|[\\r\\n]+\\z", "");
            if (password.isBlank()) {
                throw unusable(option, file, "the password is empty");
            }
            if (password.chars().anyMatch(Character::isISOControl)) {
                throw unusable(option, file, "the password must be one line without control characters");
            }
            return password;
        } catch (CharacterCodingException e) {
            throw unusable(option, file, "it is not UTF-8 text");
        } catch (IOException e) {
            throw unusable(option, file, e.toString());
        }
    }

    private static void requireFile(Setting option, Path file) {
        if (Files.isDirectory(file)) {
            throw unusable(option, file, "it is a directory");
        }
        if (!Files.isReadable(file)) {
            throw unusable(option, file, Files.notExists(file) ? "it does not exist" : "permission denied");
        }
    }

    private static StartException unusable(Setting option, Path file, String reason) {
        return new StartException("--" + option.label() + " " + file + " cannot be used: " + reason);
    }

    /** A text that is equal for members that build equal stores. */
    String fingerprint() {
        String inputs = clusterId + " " + FeatureLevel.SUPPORTED + " " + rootHash.orElse("");
        return UUID.nameUUIDFromBytes(inputs.getBytes(StandardCharsets.UTF_8)).toString();
    }

    /** Builds the store in {@code store}, and from it this member's data directory in {@code data}. */
    void build(ServerConfig config, Path store, Path data) throws IOException {
        if (backup.isPresent()) {
            KvRestore.restore(backup.get(), TERMS, store);
            if (MemberSeeder.deriveClusterId(backup.get(), TERMS, config.members()) != clusterId) {
                throw unusable(Setting.INITIAL_BACKUP_FILE, backup.get(), "it has changed since it was verified");
            }
        }
        if (rootHash.isPresent()) {
            KvRestore.enableAuthentication(store, rootHash.get());
        }
        MemberSeeder.seed(store, config.members(), clusterId, List.of(config.self()), name -> data);
    }
}
