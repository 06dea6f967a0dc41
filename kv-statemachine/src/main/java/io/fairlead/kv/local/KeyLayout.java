package io.fairlead.kv.local;

import com.google.protobuf.ByteString;
import io.fairlead.kv.keys.SystemKeys;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/** The keys of the maps, counters and locks of {@code fairlead-store}. No prefix of a map or lock starts with another. */
public sealed interface KeyLayout {
    /** The size limit of a name, and of a key prefix. */
    int MAX_NAME_BYTES = 1024;

    /** The key prefix of clients that set none. */
    String DEFAULT_PREFIX = "fairlead-store/";

    /** The layout of an embedded store. */
    @SuppressWarnings("ClassInitializationDeadlock") // Only this field creates an instance.
    KeyLayout EMBEDDED = new Embedded();

    /** The kinds of named objects. */
    enum Kind {
        MAP("maps/"),
        COUNTER("counters/"),
        LOCK("locks/");

        private final String directory;

        Kind(String directory) {
            this.directory = directory;
        }
    }

    /**
     * A stored key.
     *
     * @param rest the key in the map, or the ID of the lock request
     */
    record Parsed(Kind kind, String name, ByteString rest) {}

    /** Returns the layout on a server. A missing final slash is added, so that {@code a} and {@code ab} stay apart. */
    static Prefixed below(String keyPrefix) {
        String prefix = keyPrefix.endsWith("/") ? keyPrefix : keyPrefix + "/";
        if (keyPrefix.isBlank()
                || (prefix.startsWith(SystemKeys.ROOT) && !prefix.matches(SystemKeys.STORES + "[^/]+/(?s:.+)"))) {
            throw new IllegalArgumentException("the key prefix must not be blank or start with " + SystemKeys.ROOT);
        }
        return new Prefixed(ByteString.copyFrom(Utf8.encode(prefix, "key prefix", MAX_NAME_BYTES)));
    }

    /** Returns the start of the keys of all objects of a kind. */
    ByteString prefixOf(Kind kind);

    /** Returns the start of the keys of a map or a lock, or the key of a counter. */
    ByteString prefixOf(Kind kind, String name);

    /** Returns the start of the keys that keep a withdrawn lock request from committing late. */
    ByteString guardPrefix();

    /** Returns the parts of a key; empty if it belongs to no map, counter or lock. */
    Optional<Parsed> parse(ByteString key);

    private static Optional<Kind> kindOf(KeyLayout layout, ByteString key) {
        return Arrays.stream(Kind.values())
                .filter(kind -> key.startsWith(layout.prefixOf(kind)))
                .findFirst();
    }

    /** The first letter of the kind, the length of the name in two bytes, and the name. */
    final class Embedded implements KeyLayout {
        private static final int HEADER_BYTES = 1 + Short.BYTES;

        private Embedded() {}

        @Override
        public ByteString prefixOf(Kind kind) {
            return ByteString.copyFromUtf8(kind.directory.substring(0, 1));
        }

        @Override
        public ByteString prefixOf(Kind kind, String name) {
            byte[] bytes = Utf8.encode(name, "name", MAX_NAME_BYTES);
            return ByteString.copyFrom(ByteBuffer.allocate(HEADER_BYTES + bytes.length)
                    .put((byte) kind.directory.charAt(0))
                    .putShort((short) bytes.length)
                    .put(bytes)
                    .array());
        }

        @Override
        public ByteString guardPrefix() {
            return ByteString.copyFromUtf8("g");
        }

        @Override
        public Optional<Parsed> parse(ByteString key) {
            if (key.size() < HEADER_BYTES) {
                return Optional.empty();
            }
            int end = HEADER_BYTES + (Byte.toUnsignedInt(key.byteAt(1)) << 8 | Byte.toUnsignedInt(key.byteAt(2)));
            return kindOf(this, key)
                    .filter(kind -> end <= key.size())
                    .map(kind ->
                            new Parsed(kind, key.substring(HEADER_BYTES, end).toStringUtf8(), key.substring(end)));
        }
    }

    /** Text that people can read and grant, such as {@code PREFIX/maps/NAME/KEY}. A name has its slashes escaped. */
    record Prefixed(ByteString prefix) implements KeyLayout {
        @Override
        public ByteString prefixOf(Kind kind) {
            return key(kind.directory);
        }

        @Override
        public ByteString prefixOf(Kind kind, String name) {
            var unused = Utf8.encode(name, "name", MAX_NAME_BYTES);
            return key(
                    kind.directory + name.replace("%", "%25").replace("/", "%2F") + (kind == Kind.COUNTER ? "" : "/"));
        }

        @Override
        public ByteString guardPrefix() {
            return key("guards/");
        }

        /** Returns the key of a decimal number that is added to all fencing tokens, so that they rise after an import. */
        public ByteString tokenOffsetKey() {
            return key("token-offset");
        }

        /** Returns the key that exists while an import is incomplete. */
        public ByteString importKey() {
            return key("import");
        }

        /** Returns whether the store belongs to a namespace. */
        public boolean hasNamespace() {
            return prefix.startsWith(ByteString.copyFromUtf8(SystemKeys.STORES));
        }

        /** Names what a client needs a grant on. */
        public String describeScope() {
            String text = prefix.toStringUtf8();
            int start = SystemKeys.STORES.length();
            return hasNamespace()
                    ? "the store " + text.substring(text.indexOf('/', start) + 1) + " in " + "the namespace "
                            + text.substring(start, text.indexOf('/', start))
                    : "the key prefix " + text + " (the client names no namespace)";
        }

        /** Returns the layout with this key prefix within a namespace. */
        public Prefixed inNamespace(String namespace) {
            if (namespace.isBlank() || hasNamespace()) {
                throw new IllegalArgumentException(
                        "the namespace must not be blank, and the key prefix must not name one too");
            }
            return below(SystemKeys.STORES + namespace.replace("%", "%25").replace("/", "%2F") + "/"
                    + prefix.toStringUtf8());
        }

        @Override
        public Optional<Parsed> parse(ByteString key) {
            return kindOf(this, key).map(kind -> {
                int start = prefixOf(kind).size();
                int end = start;
                while (end < key.size() && key.byteAt(end) != '/') {
                    end++;
                }
                String name = key.substring(start, end)
                        .toStringUtf8()
                        .replace("%2F", "/")
                        .replace("%25", "%");
                return new Parsed(kind, name, key.substring(Math.min(end + 1, key.size())));
            });
        }

        private ByteString key(String rest) {
            return prefix.concat(ByteString.copyFromUtf8(rest));
        }
    }
}
