package io.fairlead.server.service.secrets;

import io.fairlead.server.service.configcenter.DocumentId;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/**
 * The keys of one version of the key file. Two rings are equal only if they are the same object, so a ring can be part
 * of the key of a cache.
 *
 * <p><b>Threads:</b> immutable.
 */
public final class KeyRing {
    /** The ring of a member without a key file. */
    public static final KeyRing EMPTY = new KeyRing(List.of());

    /** In the order in which they are matched; the keys before the first heading come last. */
    private final List<Section> sections;

    /** @param pattern a namespace, group and name, of which the later ones may be left out */
    private record Section(List<String> pattern, List<AesKey> keys) {
        boolean covers(DocumentId id) {
            List<String> names = List.of(id.namespace(), id.group(), id.name());
            for (int i = 0; i < pattern.size(); i++) {
                String part = pattern.get(i);
                if (!(part.endsWith("*")
                        ? names.get(i).startsWith(part.substring(0, part.length() - 1))
                        : names.get(i).equals(part))) {
                    return false;
                }
            }
            return true;
        }
    }

    private KeyRing(List<Section> sections) {
        this.sections = sections;
    }

    /** Parses a key file. The message of an {@link IllegalArgumentException} never quotes it. */
    static KeyRing parse(String file, byte[] salt) {
        Section shared = new Section(List.of(), new ArrayList<>());
        List<Section> sections = new ArrayList<>();
        Section current = shared;
        for (String line : file.replace("\uFEFF", "").lines().map(String::strip).toList()) {
            if (line.startsWith("-----BEGIN") || line.startsWith("ssh-rsa")) {
                throw new IllegalArgumentException("it contains an RSA key, and only symmetric keys are supported");
            }
            if (line.matches("(?i)encrypt[._](key|salt)\\s*[=:].*|encrypt:")) {
                throw new IllegalArgumentException("it contains a property; write only the value of encrypt.key");
            }
            if (line.startsWith("[") && line.endsWith("]")) {
                current = new Section(parsePattern(line.substring(1, line.length() - 1)), new ArrayList<>());
                sections.add(current);
            } else if (!line.isEmpty()) {
                current.keys.add(new AesKey(line, salt));
            }
        }
        if (current.keys.isEmpty() || sections.stream().anyMatch(section -> section.keys.isEmpty())) {
            throw new IllegalArgumentException(sections.isEmpty() ? "it contains no key" : "a section has no key");
        }
        sections.add(shared);
        return new KeyRing(List.copyOf(sections));
    }

    private static List<String> parsePattern(String heading) {
        List<String> parts = List.of(heading.split("/", 3));
        if (!parts.stream().allMatch(part -> part.matches("[^*]+\\*?|\\*"))) {
            throw new IllegalArgumentException("a heading is not [NAMESPACE], [NAMESPACE/GROUP] or"
                    + " [NAMESPACE/GROUP/DOCUMENT], where each name may end with *");
        }
        return parts.stream().map(part -> part.replace("(_)", "/")).toList();
    }

    List<AesKey> keysOf(DocumentId id) {
        return sections.stream()
                .filter(section -> section.covers(id))
                .findFirst()
                .map(Section::keys)
                .orElse(List.of());
    }

    /** {@return whether this member has no key at all} Encrypted values are then served as they are. */
    public boolean isEmpty() {
        return sections.isEmpty();
    }

    /** {@return whether there is a key for a document} If not, its encrypted values are served as they are. */
    public boolean hasKeyFor(DocumentId id) {
        return !keysOf(id).isEmpty();
    }

    /** Encrypts a text with the first key of a document, without adding the marker; empty if it has no key. */
    public Optional<String> encrypt(DocumentId id, String text) {
        return keysOf(id).stream().findFirst().map(key -> HexFormat.of().formatHex(key.encrypt(text)));
    }

    /**
     * Decrypts a value of a document that the caller has been allowed to read.
     *
     * @param value with or without {@link CipherText#MARKER}
     * @return empty if the value was not encrypted with one of the document's keys
     */
    public Optional<String> decrypt(DocumentId id, String value) {
        return decrypt(keysOf(id), value);
    }

    /** Like {@link #decrypt}, with the keys of all documents. Only for callers who may read all documents. */
    Optional<String> decryptWithAnyKey(String value) {
        return decrypt(allKeys(), value);
    }

    List<AesKey> allKeys() {
        return sections.stream().flatMap(section -> section.keys.stream()).toList();
    }

    /** A wrong key gives valid UTF-8 about once in a million values, nearly always with control characters. */
    static Optional<String> decrypt(List<AesKey> keys, String value) {
        byte[] bytes;
        try {
            bytes = HexFormat.of().parseHex(digitsOf(value));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
        Optional<String> unlikely = Optional.empty();
        for (AesKey key : keys) {
            Optional<String> text = key.decrypt(bytes);
            if (text.isPresent() && text.get().chars().allMatch(c -> c >= ' ' || c == '\n' || c == '\r' || c == '\t')) {
                return text;
            }
            unlikely = unlikely.or(() -> text);
        }
        return unlikely;
    }

    /** The hexadecimal digits of a value, without marker and prefixes. */
    static String digitsOf(String value) {
        return CipherText.parse(
                        value.startsWith(CipherText.MARKER) ? value.substring(CipherText.MARKER.length()) : value)
                .text();
    }
}
