package io.fairlead.server.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class PortBlockTest {
    @Test
    void reserved_ports_are_not_handed_out_again_while_unbound() throws IOException {
        try (PortBlock kept = PortBlock.take(36)) {
            for (int i = 0; i < 300; i++) {
                try (PortBlock other = PortBlock.take(4)) {
                    assertThat(Math.abs(other.get(0) - kept.get(0))).isGreaterThan(36);
                    assertThat(other.get(3))
                            .as("below the ephemeral port range")
                            .isLessThan(32_768);
                }
            }
        }
    }
}
