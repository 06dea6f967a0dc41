package io.fairlead.server.api.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.Charset;
import org.junit.jupiter.api.Test;

class UrlEncodingTest {
    @Test
    void only_ampersands_separate_fields() {
        assertThat(UrlEncoding.parseQuery("url=a;b=c+d%26&&flag&empty=", true))
                .containsExactly(entry("url", "a;b=c d&"), entry("flag", ""), entry("empty", ""));
    }

    @Test
    void unescaped_bytes_are_read_as_utf_8() {
        String received = new String("订单+à".getBytes(UTF_8), ISO_8859_1);
        assertThat(UrlEncoding.decodePath(received)).isEqualTo("订单+à");
        assertThat(UrlEncoding.parseQuery("a=" + received, true)).containsExactly(entry("a", "订单 à"));
    }

    @Test
    void pair_of_gbk_bytes_may_be_half_escaped() {
        assertThat(UrlEncoding.parse("a=%E9F".getBytes(UTF_8), Charset.forName("GBK"), "form", true))
                .containsExactly(entry("a", "镕"));
    }

    @Test
    void malformed_input_is_refused_without_quoting_the_value() {
        assertThatThrownBy(() -> UrlEncoding.parseQuery("password=secret%C9%EE", true)
                        .get(0)
                        .getValue())
                .hasMessageContainingAll("'password'", "not valid UTF-8")
                .hasMessageNotContaining("secret");
        assertThatThrownBy(() -> UrlEncoding.parseQuery("a=5%4", false)).hasMessageContaining("%25");
        assertThatThrownBy(() -> UrlEncoding.decodePath("%FF")).hasMessageContaining("invalid path encoding");
        assertThatThrownBy(() -> UrlEncoding.parseQuery("a&".repeat(1001), false))
                .hasMessageContaining("1000 fields");
    }
}
