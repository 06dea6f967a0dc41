package io.fairlead.server.service.configcenter;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/** The format of a document's content. */
public enum ContentType {
    /** YAML, of one or more documents. */
    YAML("application/yaml", "yaml", "yml"),
    /** JSON. */
    JSON("application/json", "json", "json"),
    /** Java's properties. */
    PROPERTIES("text/plain", "properties", "properties"),
    /** TOML. */
    TOML("application/toml", "toml", "toml"),
    /** Any other text. */
    TEXT("text/plain", "text", "txt");

    private final String mediaType;
    private final String label;
    private final String extension;

    ContentType(String mediaType, String label, String extension) {
        this.mediaType = mediaType;
        this.label = label;
        this.extension = extension;
    }

    /** {@return the HTTP media type} */
    public String mediaType() {
        return mediaType;
    }

    /** {@return the user-visible name, which is also accepted as a file extension} */
    public String label() {
        return label;
    }

    /** {@return the alternative file extension, or the label if there is none} */
    public String extension() {
        return extension;
    }

    private boolean hasName(String name) {
        return label.equals(name) || extension.equals(name);
    }

    /**
     * Returns the type with this label or extension.
     *
     * @throws ConfigException if there is none
     */
    public static ContentType fromName(String name) {
        return find(name)
                .orElseThrow(() -> ConfigException.invalid("unknown document type '" + name + "': must be one of "
                        + Arrays.stream(values()).map(ContentType::label).collect(Collectors.joining(", "))));
    }

    /** Returns the type for the extension of a document name; {@link #TEXT} if the extension is unknown. */
    public static ContentType fromDocumentName(String documentName) {
        int dot = documentName.lastIndexOf('.');
        return dot < 0 ? TEXT : find(documentName.substring(dot + 1)).orElse(TEXT);
    }

    /** Returns the type with this label or extension, in any case. */
    public static Optional<ContentType> find(String name) {
        String wanted = name.toLowerCase(Locale.ROOT);
        return Arrays.stream(values()).filter(type -> type.hasName(wanted)).findFirst();
    }
}
