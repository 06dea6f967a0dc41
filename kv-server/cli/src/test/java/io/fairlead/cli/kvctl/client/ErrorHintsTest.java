package io.fairlead.cli.kvctl.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.rpc.Code;
import org.junit.jupiter.api.Test;

/** Tests that hints fit the cause of an error. */
class ErrorHintsTest {
    private static String hint(String reason) {
        return ErrorHints.formatHintSuffix(Code.UNKNOWN, reason);
    }

    @Test
    void failures_of_the_identity_provider_are_not_attributed_to_the_member() {
        assertThat(hint("the identity provider is unavailable at https://localhost: no response within 4 s"))
                .contains("kvctl login NAME");
        assertThat(hint("the identity provider refused the sign-in: access_denied"))
                .isEmpty();
        assertThat(hint("connection refused")).contains("--endpoints");
    }

    @Test
    void a_grant_outside_the_administered_namespaces_suggests_the_option() {
        assertThat(hint("permission denied: you can grant and revoke only within these namespaces: orders"))
                .contains("--namespace");
    }
}
