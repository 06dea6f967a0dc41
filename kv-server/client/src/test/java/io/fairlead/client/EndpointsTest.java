package io.fairlead.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EndpointsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            n1                              | http://n1:2379
            ' n2:1, n1:2 ,,n2:1'            | http://n1:2 http://n2:1
            HTTPS://lb.example/fairlead/    | https://lb.example/fairlead
            [::1]:2379                      | http://[::1]:2379
            stack_member/a_b                | http://stack_member:2379/a_b
            """)
    void addresses_are_read_as_people_write_them(String text, String urls) {
        assertThat(String.join(" ", Endpoints.parse(List.of(text), false))).isEqualTo(urls);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                  | false | no endpoints
            n1:abc              | false | port
            n1:99999            | false | 'n1:99999'
            -host:2379          | false | hostname
            ftp://n1            | false | http://n1:2379
            http://u:secret@n1  | false | credentials
            http://n1:2379      | true  | https://
            """)
    void invalid_address_is_named(String text, boolean hasTls, String reason) {
        assertThatThrownBy(() -> Endpoints.parse(List.of(text), hasTls))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(reason)
                .hasMessageNotContaining("secret");
    }
}
