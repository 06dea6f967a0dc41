package io.fairlead.server.service.configcenter;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/** Content that can be published. */
public final class DocumentDraft {
    private final ContentType type;
    private final String content;
    private final Charset charset;

    private DocumentDraft(ContentType type, String content, Charset charset) {
        this.type = type;
        this.content = DecodedText.withoutBom(content);
        this.charset = charset;
    }

    /**
     * Validates content. Slow for large content.
     *
     * @throws ConfigException if it is not valid for {@code type}
     */
    public static DocumentDraft of(ContentType type, String content) {
        return unchecked(type, content).checked();
    }

    /** Accepts content without a syntax check. */
    public static DocumentDraft unchecked(ContentType type, String content) {
        return new DocumentDraft(type, content, StandardCharsets.UTF_8);
    }

    static DocumentDraft unchecked(ContentType type, DecodedText decoded) {
        return new DocumentDraft(type, decoded.text(), decoded.charset());
    }

    DocumentDraft checked() {
        SyntaxValidator.check(type, content);
        return this;
    }

    /** The format of the content. */
    public ContentType type() {
        return type;
    }

    /** The text. */
    public String content() {
        return content;
    }

    /** The MD5 digest that the published version will have. */
    public String md5() {
        return DocumentVersion.md5(content);
    }

    /** The charset of the original file. */
    public Charset charset() {
        return charset;
    }
}
