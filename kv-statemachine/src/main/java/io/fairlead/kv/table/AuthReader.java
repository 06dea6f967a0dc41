package io.fairlead.kv.table;

import com.google.protobuf.InvalidProtocolBufferException;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.mvcc.View;
import io.fairlead.kv.proto.AuthState;
import io.fairlead.kv.proto.Role;
import io.fairlead.kv.proto.User;
import io.fairlead.kv.rocks.Family;
import io.fairlead.kv.rocks.KvDatabase;
import io.fairlead.kv.rocks.StorageException;
import java.nio.charset.StandardCharsets;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksIterator;

/**
 * Reads users and roles from disk, either from a view or from the latest state. The records are {@code auth/user/NAME},
 * {@code auth/role/NAME}, {@code auth/session/NAME} and {@code auth/state}.
 *
 * <p><b>Threads:</b> any.
 */
public final class AuthReader {
    static final String STATE = "auth/state";
    static final String USER = "auth/user/";
    static final String SESSION = "auth/session/";
    static final String ROLE = "auth/role/";
    private static final KeyRange ALL = KeyRange.ofPrefix(recordKey("auth/", ""));

    private final KvDatabase db;
    private final @Nullable ReadOptions readOptions;

    /** Reads {@code view}; the caller holds a reference to it. */
    public AuthReader(View view) {
        this(view.database(), view.readOptions());
    }

    AuthReader(KvDatabase db, @Nullable ReadOptions readOptions) {
        this.db = db;
        this.readOptions = readOptions;
    }

    static byte[] recordKey(String prefix, String name) {
        return (prefix + name).getBytes(StandardCharsets.UTF_8);
    }

    /** Visits all roles, then the authentication state if one is stored, then all users. */
    public void visitAuthRecords(Consumer<Role> roles, Consumer<AuthState> state, Consumer<User> users) {
        visitAuthRecords(roles, state, users, session -> {});
    }

    void visitAuthRecords(
            Consumer<Role> roles, Consumer<AuthState> state, Consumer<User> users, Consumer<User> sessions) {
        scanRawRecords((key, record) -> {
            String name = new String(key, StandardCharsets.UTF_8);
            try {
                if (name.startsWith(ROLE)) {
                    roles.accept(Role.parseFrom(record));
                } else if (name.startsWith(USER)) {
                    users.accept(User.parseFrom(record));
                } else if (name.startsWith(SESSION)) {
                    sessions.accept(User.parseFrom(record));
                } else if (name.equals(STATE)) {
                    state.accept(AuthState.parseFrom(record));
                }
            } catch (InvalidProtocolBufferException e) {
                throw new StorageException(
                        "cannot parse a stored user, role or authentication state: " + e.getMessage());
            }
        });
    }

    /** Visits the raw keys and values of all auth records. */
    void scanRawRecords(BiConsumer<byte[], byte[]> records) {
        try (RocksIterator iterator = db.iterator(Family.META, readOptions)) {
            for (iterator.seek(ALL.from()); db.isIteratorValid(iterator); iterator.next()) {
                byte[] key = iterator.key();
                if (!ALL.contains(key)) {
                    return;
                }
                records.accept(key, iterator.value());
            }
        }
    }
}
