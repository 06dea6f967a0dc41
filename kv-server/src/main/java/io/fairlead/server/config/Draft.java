package io.fairlead.server.config;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/** A text that can be published: it is what its type says. */
public final class Draft {
    private final ContentType type;
    private final String content;
    private final Charset charset;

    private Draft(ContentType type, String content, Charset charset) {
        this.type = type;
        this.content = content;
        this.charset = charset;
        Syntax.check(type, content);
    }

    /**
     * A text. Takes long for a long one.
     *
     * @throws ConfigException if it is not what {@code type} says
     */
    public static Draft of(ContentType type, String content) {
        return new Draft(type, content, StandardCharsets.UTF_8);
    }

    /**
     * What is in a file, see {@link #of}.
     *
     * @param charset what its sender says about it; empty for nothing
     * @throws ConfigException if it is no text, or not what {@code type} says
     */
    public static Draft ofFile(ContentType type, byte[] file, String charset) {
        SavedText saved = SavedText.read(file, charset);
        return new Draft(type, saved.text(), saved.charset());
    }

    /** What kind of text it is. */
    public ContentType type() {
        return type;
    }

    /** The text. */
    public String content() {
        return content;
    }

    /** The digest that it will have. */
    public String md5() {
        return Version.md5(content);
    }

    /** What the file was saved in. */
    public Charset charset() {
        return charset;
    }
}
