package io.fairlead.server.service.configcenter;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DocumentDetailsTest {
    private final DocumentVersion version = DocumentVersion.of(
            1, DocumentVersion.Action.PUBLISHED, new Author("", "", ""), ContentType.TEXT, "x", null);

    @Test
    void document_without_details_is_stored_as_in_the_previous_release() {
        ByteString stored = DocumentCodec.encode(new Document(version, null));

        assertThat(stored.toStringUtf8()).doesNotContain("details");
        assertThat(DocumentCodec.decodeDocument(stored)).isEqualTo(new Document(version, null));
    }

    @Test
    void record_with_invalid_details_is_malformed() {
        String stored = DocumentCodec.encode(
                        new Document(version.withDetails(new DocumentDetails(Map.of("tags", "a"))), null))
                .toStringUtf8();

        assertThat(DocumentCodec.decodeDocument(ByteString.copyFromUtf8(stored)))
                .isNotNull();
        assertThat(DocumentCodec.decodeDocument(ByteString.copyFromUtf8(stored.replace("\"a\"", "null"))))
                .isNull();
    }
}
