package io.fairlead.server.service.sso;

import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.oauth2.sdk.id.State;
import com.nimbusds.oauth2.sdk.pkce.CodeVerifier;
import com.nimbusds.openid.connect.sdk.Nonce;
import io.fairlead.server.auth.ApiTokens;
import java.net.URI;

/**
 * One sign-in of a browser tab. The state, the nonce and the PKCE verifier are derived from a secret that only the tab
 * keeps. So members store nothing, any member can finish the sign-in, and a code is useless in another browser.
 */
record BrowserAttempt(String secret, URI redirect) {
    State state() {
        return new State(derive("state"));
    }

    Nonce nonce() {
        return new Nonce(derive("nonce"));
    }

    CodeVerifier verifier() {
        return new CodeVerifier(derive("verifier"));
    }

    private String derive(String purpose) {
        return Base64URL.encode(
                        ApiTokens.hash(purpose + " " + redirect + " " + secret).toByteArray())
                .toString();
    }
}
