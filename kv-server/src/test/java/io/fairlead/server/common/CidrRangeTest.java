package io.fairlead.server.common;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.util.NetUtil;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CidrRangeTest {
    private static Optional<CidrRange> parse(String text) {
        return CidrRange.parse(text, NetUtil::createInetAddressFromIpAddressString);
    }

    @ParameterizedTest
    @CsvSource({
        "10.1.2.3, 10.1.2.3, true",
        "10.1.2.3, 10.1.2.2, false",
        "10.1.2.3/17, 10.1.127.255, true",
        "10.1.2.3/17, 10.1.128.0, false",
        "0.0.0.0/0, 192.0.2.1, true",
        "0.0.0.0/0, ::1, false",
        "::/0, 192.0.2.1, false",
        "2001:db8::/127, 2001:db8::1, true",
        "2001:db8::/127, 2001:db8::2, false"
    })
    void range_contains_the_addresses_with_its_prefix(String range, String address, boolean isContained) {
        assertThat(parse(range).orElseThrow().contains(NetUtil.createInetAddressFromIpAddressString(address)))
                .isEqualTo(isContained);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "/8", "host", "10.0.0.0/", "10.0.0.0/-1", "10.0.0.0/33", "10.0.0.0/8/8", "::/129"})
    void invalid_range_is_rejected(String text) {
        assertThat(parse(text)).isEmpty();
    }
}
