package io.fairlead.server.service.configcenter;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConfigKeysTest {
    @ParameterizedTest
    @ValueSource(strings = {"a/b", "a%2Fb", "50%", "<script>alert('x')</script>", "订单 \"x\"", "..", "%"})
    void names_with_special_characters_round_trip(String name) {
        DocumentId id = new DocumentId(name, name, name);
        ByteString key = ConfigKeys.documentKey(id);
        assertThat(ConfigKeys.parseDocumentId(key)).contains(id);
        assertThat(ConfigKeys.parseNamespacePrefix(key).flatMap(ConfigKeys::parseNamespace))
                .contains(name);
        assertThat(ConfigKeys.parseVersionNumber(ConfigKeys.versionKey(id, 12))).isEqualTo(12);
    }

    /** An etcd client can write arbitrary keys under the config center's prefix. */
    @ParameterizedTest
    @ValueSource(strings = {"@sys/config//doc/g/a", "@sys/config/n/doc/g/", "@sys/config/n/doc/g"})
    void malformed_keys_are_not_parsed_as_documents(String key) {
        assertThat(ConfigKeys.parseDocumentId(ByteString.copyFromUtf8(key))).isEmpty();
        assertThat(ConfigKeys.parseDocumentId(ByteString.copyFromUtf8(key + "x".repeat(300))))
                .isEmpty();
    }
}
