package io.fairlead.server.service.configcenter;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.fairlead.server.common.Hashes;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One entry in the history of a document.
 *
 * @param number the sequence number within the document, starting at 1; it jumps after a restore
 * @param action the kind of change
 * @param time the time of the change, in epoch milliseconds
 * @param author the author and comment
 * @param type the format of the content
 * @param md5 the hexadecimal digest of the content in UTF-8
 * @param content the text; empty if the action has none
 * @param rule the rule of a gray release; otherwise null
 * @param details the description and tags of a published version. Releases that do not know the field skip it
 * @param base the version that a gray release is based on; 0 if it is not recorded
 */
public record DocumentVersion(
        long number,
        Action action,
        long time,
        Author author,
        ContentType type,
        String md5,
        String content,
        @Nullable GrayRule rule,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) DocumentDetails details,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) long base) {
    private static final Pattern WORD = Pattern.compile("\\p{Alnum}{0,64}");

    /** The kind of change. */
    public enum Action {
        /** The content was published to all clients. */
        PUBLISHED,
        /** The content was released to the clients that match the rule. */
        GRAY,
        /** The gray release was withdrawn. */
        WITHDRAWN,
        /** The document was deleted. */
        DELETED
    }

    /** Checks the required fields. */
    public DocumentVersion {
        requireNonNull(type, "type"); // may be missing in JSON that another client wrote
        requireNonNull(content, "content");
        requireNonNull(action, "action");
        requireNonNull(author, "author");
        if (number <= 0 || !WORD.matcher(md5).matches()) {
            throw new IllegalArgumentException("invalid version number or digest");
        }
        details = requireNonNullElse(details, DocumentDetails.NONE);
    }

    /** A version without details. */
    public DocumentVersion(
            long number,
            Action action,
            long time,
            Author author,
            ContentType type,
            String md5,
            String content,
            @Nullable GrayRule rule) {
        this(number, action, time, author, type, md5, content, rule, DocumentDetails.NONE, 0);
    }

    /** {@return the type as its publisher stated it, which may be one that only Nacos knows, such as xml} */
    public String declaredType() {
        String declared = details.get(DocumentDetails.DECLARED_TYPE);
        // It goes into a header, and the record may have been written directly.
        return !declared.isEmpty() && WORD.matcher(declared).matches() ? declared : type.label();
    }

    DocumentVersion withDetails(DocumentDetails newDetails) {
        return new DocumentVersion(number, action, time, author, type, md5, content, rule, newDetails, base);
    }

    DocumentVersion withBase(long newBase) {
        return new DocumentVersion(number, action, time, author, type, md5, content, rule, details, newBase);
    }

    /** {@return an estimate of the heap that this version uses} */
    public long heapBytes() {
        long characters = (long) content.length()
                + author.user().length()
                + author.address().length()
                + author.comment().length();
        return 320 + 2 * characters + details.heapBytes() + (rule == null ? 0 : rule.heapBytes());
    }

    static DocumentVersion of(
            long number, Action action, Author author, ContentType type, String content, @Nullable GrayRule rule) {
        return new DocumentVersion(
                number, action, System.currentTimeMillis(), author, type, md5(content), content, rule);
    }

    /** {@return whether the action has content} */
    public boolean hasContent() {
        return action == Action.PUBLISHED || action == Action.GRAY;
    }

    boolean contentEquals(ContentType otherType, String otherContent) {
        return type == otherType && content.equals(otherContent);
    }

    /** {@return a copy without content, for listings} */
    DocumentVersion withoutContent() {
        return new DocumentVersion(number, action, time, author, type, md5, "", rule, details, base);
    }

    static String md5(String content) {
        return HexFormat.of().formatHex(Hashes.of("MD5").digest(content.getBytes(StandardCharsets.UTF_8)));
    }
}
