package io.fairlead.server.service.sso;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.source.ImmutableJWKSet;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jwt.JWT;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.jwt.proc.DefaultJWTClaimsVerifier;
import com.nimbusds.oauth2.sdk.id.ClientID;
import com.nimbusds.openid.connect.sdk.Nonce;
import com.nimbusds.openid.connect.sdk.claims.IDTokenClaimsSet;
import com.nimbusds.openid.connect.sdk.op.OIDCProviderMetadata;
import com.nimbusds.openid.connect.sdk.validators.IDTokenValidator;
import io.fairlead.server.api.http.WebException;
import java.text.ParseException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Validates ID tokens as in OpenID Connect Core 3.1.3.7. <b>Threads:</b> any that may block. */
final class IdTokens {
    /** How long a key that the provider has withdrawn is still accepted. */
    private static final long KEYS_MAX_AGE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final ProviderHttp http;
    private final List<String> trustedAudiences;
    private volatile @Nullable Keys cached;

    private record Keys(JWKSet set, long fetchedNanos) {}

    IdTokens(ProviderHttp http, List<String> trustedAudiences) {
        this.trustedAudiences = trustedAudiences;
        this.http = http;
    }

    /** Returns the claims, or throws a {@link WebException}. Without {@code nonce}, none is expected. */
    Map<String, Object> validate(OIDCProviderMetadata provider, ClientID client, JWT token, @Nullable Nonce nonce) {
        Keys keys = cached;
        if (keys != null && System.nanoTime() - keys.fetchedNanos() < KEYS_MAX_AGE_NANOS) {
            try {
                return validateWith(keys, provider, client, token, nonce);
            } catch (WebException e) {
                // The provider may have a new key. Tokens come only from the provider, so a client cannot force this
                // fetch.
            }
        }
        try {
            keys = new Keys(JWKSet.parse(http.get(provider.getJWKSetURI())), System.nanoTime());
        } catch (ParseException e) {
            throw ProviderHttp.failure("the identity provider's keys are invalid: " + e.getMessage());
        }
        cached = keys;
        return validateWith(keys, provider, client, token, nonce);
    }

    private Map<String, Object> validateWith(
            Keys keys, OIDCProviderMetadata provider, ClientID client, JWT token, @Nullable Nonce nonce) {
        Set<JWSAlgorithm> algorithms = new HashSet<>(JWSAlgorithm.Family.RSA);
        algorithms.addAll(JWSAlgorithm.Family.EC);
        algorithms.retainAll(Objects.requireNonNullElse(provider.getIDTokenJWSAlgs(), List.of(JWSAlgorithm.RS256)));
        if (!(token instanceof SignedJWT signed)
                || !algorithms.contains(signed.getHeader().getAlgorithm())) {
            throw invalid("its algorithm " + token.getHeader().getAlgorithm() + " is not one of " + algorithms);
        }
        try {
            var selector = new JWSVerificationKeySelector<>(algorithms, new ImmutableJWKSet<>(keys.set()));
            IDTokenClaimsSet claims =
                    new IDTokenValidator(provider.getIssuer(), client, selector, null).validate(token, nonce);
            String party = claims.getStringClaim("azp");
            if (party != null && !party.equals(client.getValue())) {
                throw invalid("its authorized party is another client");
            }
            List<String> untrusted = token.getJWTClaimsSet().getAudience().stream()
                    .filter(one -> !one.equals(client.getValue()) && !trustedAudiences.contains(one))
                    .toList();
            if (!untrusted.isEmpty()) {
                throw invalid("it has the untrusted audiences " + untrusted + "; see --oidc-trusted-audiences");
            }
            // The library's validator of ID tokens does not check "nbf".
            new DefaultJWTClaimsVerifier<>(null, null).verify(token.getJWTClaimsSet(), null);
            return claims.toJSONObject();
        } catch (BadJOSEException | JOSEException | ParseException e) {
            throw invalid(String.valueOf(e.getMessage()));
        }
    }

    private static WebException invalid(String cause) {
        return new WebException(403, "the identity provider's ID token is invalid: " + cause);
    }
}
