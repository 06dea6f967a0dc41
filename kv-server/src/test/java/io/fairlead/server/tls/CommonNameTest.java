package io.fairlead.server.tls;

import static org.assertj.core.api.Assertions.assertThat;

import javax.security.auth.x500.X500Principal;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CommonNameTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "CN=alice                         | alice",
                "O=Example, CN=alice, C=DE        | alice",
                "CN=alice+UID=7, O=Example        | alice",
                "CN=\"Doe, Jane\", O=\"A + B = C\"| Doe, Jane",
                "CN=Zoë                           | Zoë",
                "CN=last, CN=first                | last",
                "O=Example                        | ''",
            })
    void common_name_is_extracted_from_the_certificate_subject(String subject, String name) {
        assertThat(CommonName.of(new X500Principal(subject))).isEqualTo(name);
    }
}
