package io.fairlead.server.adapter.eureka;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class XmlNameEscaperTest {
    @ParameterizedTest
    @CsvSource({
        "version, version",
        "management.port, management.port",
        "NODE_GROUP_ID, NODE__GROUP__ID",
        "a b, a_.0020b",
        "$x, _-x",
        "1st, _.0031st",
        "a:b, a_.003ab",
        "größe, gr_.00f6_.00dfe",
        "_.0020, __.0020",
    })
    void escaped_keys_round_trip(String key, String name) {
        assertThat(XmlNameEscaper.escape(key)).isEqualTo(name);
        assertThat(XmlNameEscaper.unescape(name)).isEqualTo(key);
    }

    @ParameterizedTest
    @CsvSource({"_, _", "a_b, a_b", "a_., a_.", "a_.00g0, a_.00g0", "___, __"})
    void invalid_escape_sequences_are_left_unchanged(String name, String key) {
        assertThat(XmlNameEscaper.unescape(name)).isEqualTo(key);
    }
}
