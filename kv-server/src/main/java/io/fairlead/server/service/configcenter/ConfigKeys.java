package io.fairlead.server.service.configcenter;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.keys.SystemKeys;
import io.fairlead.kv.proto.RangeRequest;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The key layout of the config center:
 *
 * <pre>
 * &#64;sys/config/NAMESPACE/doc/GROUP/DOCUMENT             the published document
 * &#64;sys/config/NAMESPACE/history/GROUP/DOCUMENT/NUMBER  its versions
 * </pre>
 *
 * <p>The namespace comes first, so that one prefix grants access to all of it. Documents and histories are separate, so
 * that applications need no access to old versions. In names, a slash is escaped as {@code %2F} and {@code %} as
 * {@code %25}.
 */
final class ConfigKeys {
    static final ByteString ROOT = ByteString.copyFromUtf8(SystemKeys.CONFIG);

    /** No key of a document or version is longer: a character of a name takes at most three bytes. */
    private static final int MAX_KEY_BYTES = 9 * ConfigLimits.NAME.maxInt() + 64;

    private static final Pattern VERSION_NUMBER = Pattern.compile("\\d{10}|[1-9]\\d{10,18}");

    private ConfigKeys() {}

    static ByteString documentKey(DocumentId id) {
        return documentsPrefix(id.namespace(), Optional.of(id.group())).concat(utf8(escape(id.name())));
    }

    /** The key prefix of all documents of a namespace, or of one group. */
    static ByteString documentsPrefix(String namespace, Optional<String> group) {
        return namespacePrefix(namespace)
                .concat(utf8("doc/" + group.map(name -> escape(name) + "/").orElse("")));
    }

    /** Returns the document that a key names; empty if it is not a document key. */
    static Optional<DocumentId> parseDocumentId(ByteString key) {
        String[] names = key.toStringUtf8().split("/", 7);
        try {
            return names.length == 6
                    ? Optional.of(new DocumentId(unescape(names[2]), unescape(names[4]), unescape(names[5])))
                            .filter(id -> documentKey(id).equals(key))
                    : Optional.empty();
        } catch (ConfigException e) {
            return Optional.empty(); // No document has such a name.
        }
    }

    /** The key prefix of all versions of a document. */
    static ByteString historyPrefix(DocumentId id) {
        return namespacePrefix(id.namespace())
                .concat(utf8("history/" + escape(id.group()) + "/" + escape(id.name()) + "/"));
    }

    /** The {@linkplain #historyPrefix history} that a key belongs to; nothing if it is not the key of a version. */
    static Optional<ByteString> parseHistoryPrefix(ByteString key) {
        String text = key.toStringUtf8();
        String[] names = text.split("/", 8);
        return names.length == 7
                        && names[3].equals("history")
                        && key.size() <= MAX_KEY_BYTES
                        && key.isValidUtf8()
                        && parseVersionNumber(key) > 0
                ? Optional.of(utf8(text.substring(0, text.lastIndexOf('/') + 1)))
                : Optional.empty();
    }

    /** Returns the document that the key of a version belongs to. */
    static Optional<DocumentId> parseDocumentOfVersion(ByteString key) {
        String[] names = key.toStringUtf8().split("/", 8);
        return names.length == 7
                ? parseDocumentId(ROOT.concat(utf8(String.join("/", names[2], "doc", names[4], names[5]))))
                : Optional.empty();
    }

    /** Whether a key is below the {@code history/} prefix of a namespace. */
    static boolean isInHistory(ByteString key) {
        return parseNamespacePrefix(key)
                .filter(namespace -> key.substring(namespace.size()).startsWith(utf8("history/")))
                .isPresent();
    }

    /** False if a range ends before the history of the namespace that it starts in. Documents sort before it. */
    static boolean mayIncludeHistory(KeyRange range) {
        return parseNamespacePrefix(ByteString.copyFrom(range.from()))
                .filter(namespace -> namespace.startsWith(ROOT))
                .map(namespace -> range.overlaps(
                        KeyRange.between(namespace.concat(utf8("history/")).toByteArray(), null)))
                .orElse(true);
    }

    static ByteString versionKey(DocumentId id, long number) {
        return historyPrefix(id).concat(utf8(String.format(Locale.ROOT, "%010d", number)));
    }

    /** The number at the end of a version key; 0 if there is none. Keys sort by it only up to 10 digits. */
    static long parseVersionNumber(ByteString key) {
        String text = key.toStringUtf8();
        String number = text.substring(text.lastIndexOf('/') + 1);
        try {
            return VERSION_NUMBER.matcher(number).matches() ? Long.parseLong(number) : 0;
        } catch (NumberFormatException e) {
            return 0;
        }
    }

    /** The part of a key up to and including the slash after its namespace; empty if there is no such slash. */
    static Optional<ByteString> parseNamespacePrefix(ByteString key) {
        for (int i = ROOT.size(); i < key.size(); i++) {
            if (key.byteAt(i) == '/') {
                return Optional.of(key.substring(0, i + 1));
            }
        }
        return Optional.empty();
    }

    /** The namespace that a {@linkplain #parseNamespacePrefix prefix} names; empty if no namespace has this prefix. */
    static Optional<String> parseNamespace(ByteString prefix) {
        return Optional.of(unescape(
                        prefix.substring(ROOT.size(), prefix.size() - 1).toStringUtf8()))
                .filter(name -> !name.isEmpty() && name.length() <= ConfigLimits.NAME.max())
                .filter(name -> namespacePrefix(name).equals(prefix));
    }

    /** See {@link DocumentScope#withHistory}. */
    static List<KeyRange> documentsAndHistories(List<String> names, boolean isPrefix) {
        String end = isPrefix ? "" : "/";
        if (names.size() == 1) {
            return List.of(KeyRange.ofPrefix(
                    ROOT.concat(utf8(escape(names.get(0)) + end)).toByteArray()));
        }
        ByteString namespace = namespacePrefix(names.get(0));
        String path = names.stream().skip(1).map(ConfigKeys::escape).collect(Collectors.joining("/"));
        return List.of(
                names.size() == 3 && !isPrefix
                        ? KeyRange.of(namespace.concat(utf8("doc/" + path)).toByteArray())
                        : KeyRange.ofPrefix(
                                namespace.concat(utf8("doc/" + path + end)).toByteArray()),
                KeyRange.ofPrefix(
                        namespace.concat(utf8("history/" + path + end)).toByteArray()));
    }

    /** The smallest key that sorts after a key. */
    static ByteString successor(ByteString key) {
        return key.concat(utf8("\0"));
    }

    /** The prefix of all keys of a namespace. */
    static ByteString namespacePrefix(String namespace) {
        return ROOT.concat(utf8(escape(namespace) + "/"));
    }

    /** The smallest key that sorts after all keys with this prefix. */
    static ByteString prefixEnd(ByteString prefix) {
        byte[] end = KeyRange.ofPrefix(prefix.toByteArray()).to();
        return end == null ? utf8("\0") : ByteString.copyFrom(end);
    }

    static RangeRequest.Builder prefixRange(ByteString prefix) {
        return RangeRequest.newBuilder().setKey(prefix).setRangeEnd(prefixEnd(prefix));
    }

    private static ByteString utf8(String text) {
        return ByteString.copyFromUtf8(text);
    }

    private static String escape(String name) {
        return name.replace("%", "%25").replace("/", "%2F");
    }

    private static String unescape(String escaped) {
        return escaped.replace("%2F", "/").replace("%25", "%");
    }
}
