package io.fairlead.server.adapter.etcd2;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.server.api.http.HttpBody;
import io.fairlead.server.api.http.RequestFields;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.replica.Caller;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class KeysRequestTest {
    private record NoFields() implements RequestFields {
        @Override
        public @Nullable String get(String name) {
            return null;
        }

        @Override
        public List<Map.Entry<String, String>> all() {
            return List.of();
        }
    }

    private static KeysRequest parseKeysRequest(String key, String form) {
        return KeysRequest.of(new WebRequest(
                "PUT",
                "/v2/keys/" + key,
                Map.of("key", key),
                new NoFields(),
                new NoFields(),
                HttpBody.of(form),
                Caller.SERVER));
    }

    private static String randomText(Random random, String... pieces) {
        return random.ints(random.nextInt(10), 0, pieces.length)
                .mapToObj(i -> pieces[i])
                .collect(Collectors.joining());
    }

    @Test
    void path_normalization_is_idempotent() {
        Random random = new Random(1);
        for (int i = 0; i < 1000; i++) {
            String path = parseKeysRequest(randomText(random, "/", "/", ".", "..", "a", "_", "\0", "é"), "")
                    .path();
            assertThat(path + "/").startsWith("/").doesNotContain("//", "/./", "/../");
            assertThat(parseKeysRequest(path, "").path()).isEqualTo(path);
        }
    }

    @Test
    void random_forms_are_parsed_or_rejected_with_status_400() {
        Random random = new Random(2);
        for (int i = 0; i < 1000; i++) {
            String form = randomText(
                    random, "&ttl=", "&dir=", "&prevIndex=", "%", "%41", "-", "1", "9999999999", "true", "=");
            try {
                KeysRequest request = parseKeysRequest("a", form);
                assertThat(List.of(request.ttl(), request.index("prevIndex"))).allMatch(number -> number >= 0);
                assertThat(!request.flag("dir") || request.has("dir")).isTrue();
            } catch (KeysException | WebException e) {
                assertThat(KeysException.toResponse(e, 1).status()).as(form).isEqualTo(400);
            }
        }
    }

    @Test
    void key_above_a_limit_is_rejected() {
        assertThat(KeysRequest.mayHaveWritten(
                        parseKeysRequest("a/".repeat(100), "").path() + "/00000000000000000001/"))
                .isTrue();
        assertThatThrownBy(() -> parseKeysRequest("a/".repeat(101), "")).hasMessageContaining("etcd2_key_segments");
        assertThatThrownBy(() -> parseKeysRequest("a".repeat(8192), "")).hasMessageContaining("etcd2_key_length");
    }
}
