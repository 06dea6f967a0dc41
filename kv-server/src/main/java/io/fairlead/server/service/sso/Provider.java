package io.fairlead.server.service.sso;

import com.nimbusds.oauth2.sdk.AuthorizationCode;
import com.nimbusds.oauth2.sdk.AuthorizationCodeGrant;
import com.nimbusds.oauth2.sdk.AuthorizationGrant;
import com.nimbusds.oauth2.sdk.AuthorizationResponse;
import com.nimbusds.oauth2.sdk.ErrorObject;
import com.nimbusds.oauth2.sdk.ParseException;
import com.nimbusds.oauth2.sdk.RefreshTokenGrant;
import com.nimbusds.oauth2.sdk.ResponseType;
import com.nimbusds.oauth2.sdk.Scope;
import com.nimbusds.oauth2.sdk.TokenResponse;
import com.nimbusds.oauth2.sdk.auth.ClientAuthenticationMethod;
import com.nimbusds.oauth2.sdk.auth.ClientSecretBasic;
import com.nimbusds.oauth2.sdk.auth.ClientSecretPost;
import com.nimbusds.oauth2.sdk.auth.Secret;
import com.nimbusds.oauth2.sdk.device.DeviceAuthorizationSuccessResponse;
import com.nimbusds.oauth2.sdk.http.HTTPRequest;
import com.nimbusds.oauth2.sdk.http.HTTPResponse;
import com.nimbusds.oauth2.sdk.id.ClientID;
import com.nimbusds.oauth2.sdk.id.Issuer;
import com.nimbusds.oauth2.sdk.pkce.CodeChallengeMethod;
import com.nimbusds.oauth2.sdk.util.URLUtils;
import com.nimbusds.openid.connect.sdk.AuthenticationRequest;
import com.nimbusds.openid.connect.sdk.Nonce;
import com.nimbusds.openid.connect.sdk.OIDCTokenResponseParser;
import com.nimbusds.openid.connect.sdk.SubjectType;
import com.nimbusds.openid.connect.sdk.UserInfoRequest;
import com.nimbusds.openid.connect.sdk.op.OIDCProviderMetadata;
import com.nimbusds.openid.connect.sdk.token.OIDCTokens;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.common.option.OptionValues;
import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The client side of OpenID Connect. Failures are {@link WebException}s. <b>Threads:</b> any that may block. */
final class Provider {
    private static final List<String> USUAL_SCOPES = List.of("profile", "email", "groups", "offline_access");

    private final OptionValues options;
    private final ProviderHttp http;
    private final IdTokens idTokens;
    private volatile @Nullable OIDCProviderMetadata discovered;

    /**
     * A person as the provider describes them.
     *
     * @param name empty if there is no such claim
     * @param groupsProblem why the person may have more groups; empty if these are all
     */
    record Person(String subject, String name, List<String> groups, String groupsProblem) {}

    /** The clients that this cluster can be at the provider. */
    enum Flow {
        BROWSER,
        DEVICE
    }

    Provider(OptionValues options) {
        this.options = options;
        http = new ProviderHttp(SsoOption.CA_FILE.fileIn(options), System.getenv());
        idTokens = new IdTokens(http, options.list(SsoOption.TRUSTED_AUDIENCES));
    }

    String issuer() {
        return options.text(SsoOption.ISSUER);
    }

    /** Fetches the provider's metadata. Each sign-in starts with this, so that no browser is sent to a stopped provider. */
    OIDCProviderMetadata discover() {
        URI uri = URI.create(issuer().replaceFirst("/$", "") + "/.well-known/openid-configuration");
        OIDCProviderMetadata found = parse(() -> OIDCProviderMetadata.parse(http.get(uri)));
        if (!found.getIssuer().getValue().equals(issuer())) {
            throw ProviderHttp.failure(
                    "the identity provider's issuer is " + found.getIssuer() + ", but --oidc-issuer is " + issuer());
        }
        requireSecure(found.getTokenEndpointURI(), "token_endpoint");
        discovered = found;
        return found;
    }

    private OIDCProviderMetadata metadata() {
        OIDCProviderMetadata known = discovered;
        return known == null ? discover() : known;
    }

    URI authorizationUrl(BrowserAttempt attempt) {
        URI endpoint = requireSecure(discover().getAuthorizationEndpointURI(), "authorization_endpoint");
        Scope scope = scope();
        var request = new AuthenticationRequest.Builder(
                        ResponseType.CODE, scope, clientId(Flow.BROWSER), attempt.redirect())
                .endpointURI(endpoint)
                .state(attempt.state())
                .nonce(attempt.nonce())
                .codeChallenge(attempt.verifier(), CodeChallengeMethod.S256);
        if (scope.contains("offline_access")) {
            request.customParameter("prompt", "consent"); // OpenID Connect Core 11
        }
        for (String pair : options.list(SsoOption.AUTH_PARAMS)) {
            String[] parts = pair.split("=", 2);
            request.customParameter(parts[0], parts[1]);
        }
        return request.build().toURI();
    }

    /** Checks the query with which the provider returned the browser, and redeems its code. */
    OIDCTokens redeemCode(BrowserAttempt attempt, String query) {
        AuthorizationResponse response;
        try {
            response = AuthorizationResponse.parse(attempt.redirect(), URLUtils.parseParameters(query));
        } catch (ParseException | IllegalArgumentException e) {
            throw new WebException(400, "'response' is not an authorization response");
        }
        if (!attempt.state().equals(response.getState())) {
            throw new WebException(403, "this sign-in was not started in this browser tab; sign in again");
        }
        // RFC 9207
        Issuer sender = response.getIssuer();
        if (sender == null
                ? metadata().supportsAuthorizationResponseIssuerParam()
                : !sender.getValue().equals(issuer())) {
            throw new WebException(403, "the authorization response does not name the issuer " + issuer());
        }
        if (!response.indicatesSuccess()) {
            throw refusal(response.toErrorResponse().getErrorObject());
        }
        AuthorizationCode code = response.toSuccessResponse().getAuthorizationCode();
        if (code == null) {
            throw new WebException(400, "the authorization response has no code");
        }
        return tokensOf(
                requestTokens(Flow.BROWSER, new AuthorizationCodeGrant(code, attempt.redirect(), attempt.verifier())));
    }

    SingleSignOn.DevicePrompt authorizeDevice() {
        URI endpoint = requireSecure(discover().getDeviceAuthorizationEndpointURI(), "device_authorization_endpoint");
        if (!clientId(Flow.DEVICE).equals(clientId(Flow.BROWSER))
                && !metadata().getSubjectTypes().contains(SubjectType.PUBLIC)) {
            // One person would become two users, who could approve each other's change requests.
            throw ProviderHttp.failure(
                    "the identity provider has different subjects for each client: set --oidc-device-client-id to the value of --oidc-client-id");
        }
        // Some providers need the client ID in the form even if the header has it.
        HTTPResponse received = post(
                endpoint,
                ProviderHttp.START_SECONDS,
                Flow.DEVICE,
                Map.of(
                        "scope",
                        List.of(scope().toString()),
                        "client_id",
                        List.of(clientId(Flow.DEVICE).getValue())));
        if (!received.indicatesSuccess()) {
            throw refusal(ErrorObject.parse(received));
        }
        var response = parse(() -> {
            var json = received.getBodyAsJSONObject();
            json.putIfAbsent("verification_uri", json.get("verification_url")); // Google's name
            return DeviceAuthorizationSuccessResponse.parse(json);
        });
        URI page = Objects.requireNonNullElse(response.getVerificationURIComplete(), response.getVerificationURI());
        return new SingleSignOn.DevicePrompt(
                response.getDeviceCode().getValue(),
                response.getUserCode().getValue(),
                page,
                response.getLifetime(),
                response.getInterval());
    }

    TokenResponse requestTokens(Flow flow, AuthorizationGrant grant) {
        int seconds = grant instanceof RefreshTokenGrant ? ProviderHttp.REFRESH_SECONDS : ProviderHttp.CLAIMS_SECONDS;
        return parse(() -> OIDCTokenResponseParser.parse(
                post(metadata().getTokenEndpointURI(), seconds, flow, grant.toParameters())));
    }

    /** The OAuth error code of a response; empty if it has none. */
    static String errorOf(TokenResponse response) {
        return response.indicatesSuccess()
                ? ""
                : Objects.toString(response.toErrorResponse().getErrorObject().getCode(), "");
    }

    /** Whether a refresh failed because of the person or the token. Errors such as invalid_client say nothing about them. */
    static boolean refusesRefreshToken(TokenResponse response) {
        return switch (errorOf(response)) {
            case "invalid_grant", "interaction_required", "access_denied" -> true;
            // Dex uses this code for a revoked token.
            case "invalid_request" ->
                String.valueOf(response.toErrorResponse().getErrorObject().getDescription())
                        .startsWith("Refresh token");
            default -> false;
        };
    }

    static OIDCTokens tokensOf(TokenResponse response) {
        if (!response.indicatesSuccess()) {
            throw refusal(response.toErrorResponse().getErrorObject());
        }
        return response.toSuccessResponse().getTokens().toOIDCTokens();
    }

    /**
     * Validates the ID token, and takes the claims that it lacks from UserInfo.
     *
     * @param subject the person whose tokens were refreshed, which need not include an ID token; null for a sign-in
     */
    Person identify(Flow flow, OIDCTokens tokens, @Nullable Nonce nonce, @Nullable String subject) {
        URI userInfoUrl = metadata().getUserInfoEndpointURI();
        Map<String, Object> values = new HashMap<>();
        if (tokens.getIDToken() != null) {
            values.putAll(idTokens.validate(metadata(), clientId(flow), tokens.getIDToken(), nonce));
        } else if (subject == null || userInfoUrl == null) {
            throw ProviderHttp.failure("the identity provider sent no ID token");
        }
        String expected = subject == null ? String.valueOf(values.get("sub")) : subject;
        requireSubject(expected, values.getOrDefault("sub", expected));
        List<String> names = options.list(SsoOption.NAME_CLAIM);
        List<String> groups = options.list(SsoOption.GROUPS_CLAIM);
        Claims claims = new Claims(values);
        boolean isComplete = groups.stream().allMatch(claims::has) && (subject != null || claims.has(names.get(0)));
        if (!isComplete && userInfoUrl != null) {
            Map<String, Object> more = userInfo(userInfoUrl, tokens);
            requireSubject(expected, more.get("sub"));
            if (values.containsKey("email") && !Objects.equals(values.get("email"), more.get("email"))) {
                more.remove("email_verified"); // It is about another address.
            }
            more.forEach(values::putIfAbsent);
        }
        return new Person(
                expected,
                claims.texts(names).stream().findFirst().orElse(""),
                claims.texts(groups).stream().sorted().toList(),
                groupsProblem(flow, claims, tokens.getIDToken() != null));
    }

    private String groupsProblem(Flow flow, Claims claims, boolean hasIdToken) {
        List<String> names = options.list(SsoOption.GROUPS_CLAIM);
        List<String> missing = names.stream().filter(name -> !claims.has(name)).toList();
        if (missing.stream().anyMatch(name -> claims.has("_claim_names." + name) || claims.has("has" + name))) {
            return "the identity provider sent no groups because the person has too many (group overage); an administrator can"
                    + " limit the claim to the application's groups, or use app roles and --oidc-groups-claim=roles";
        }
        // Of several claims, a person need not have all.
        if (missing.isEmpty() || (hasIdToken && missing.size() < names.size())) {
            return "";
        }
        return "the identity provider sent no groups: the claim " + String.join(", ", missing) + " is missing"
                + (hasIdToken ? "" : " in UserInfo, and the refresh returned no ID token")
                + "; an administrator can check --oidc-groups-claim, --oidc-scopes and the group mapper of the client "
                + clientId(flow);
    }

    private Map<String, Object> userInfo(URI endpoint, OIDCTokens tokens) {
        HTTPResponse response = http.send(
                new UserInfoRequest(endpoint, tokens.getAccessToken()).toHTTPRequest(), ProviderHttp.CLAIMS_SECONDS);
        if (!response.indicatesSuccess()) {
            throw ProviderHttp.failure(
                    "the identity provider's UserInfo endpoint returned status " + response.getStatusCode());
        }
        return parse(response::getBodyAsJSONObject);
    }

    private static void requireSubject(String expected, @Nullable Object actual) {
        if (!expected.equals(actual)) {
            throw new WebException(403, "the identity provider sent the claims of another subject");
        }
    }

    private HTTPResponse post(URI endpoint, int timeoutSeconds, Flow flow, Map<String, List<String>> parameters) {
        String secret = (usesDeviceClient(flow) ? SsoOption.DEVICE_CLIENT_SECRET_FILE : SsoOption.CLIENT_SECRET_FILE)
                .secretIn(options);
        var methods = metadata().getTokenEndpointAuthMethods();
        HTTPRequest request = new HTTPRequest(HTTPRequest.Method.POST, endpoint);
        Map<String, List<String>> form = new HashMap<>(parameters);
        if (secret.isEmpty()) {
            form.put("client_id", List.of(clientId(flow).getValue()));
        } else if (methods == null || methods.contains(ClientAuthenticationMethod.CLIENT_SECRET_BASIC)) {
            new ClientSecretBasic(clientId(flow), new Secret(secret)).applyTo(request);
        } else {
            form.putAll(new ClientSecretPost(clientId(flow), new Secret(secret)).toParameters());
        }
        request.setHeader("Content-Type", "application/x-www-form-urlencoded");
        request.setAccept("application/json");
        request.setBody(URLUtils.serializeParameters(form));
        return http.send(request, timeoutSeconds);
    }

    private boolean usesDeviceClient(Flow flow) {
        return flow == Flow.DEVICE && SsoOption.DEVICE_CLIENT_ID.isSetIn(options);
    }

    private ClientID clientId(Flow flow) {
        return new ClientID(options.text(usesDeviceClient(flow) ? SsoOption.DEVICE_CLIENT_ID : SsoOption.CLIENT_ID));
    }

    private Scope scope() {
        Scope scope = new Scope("openid");
        Scope listed = Objects.requireNonNullElse(metadata().getScopes(), new Scope("profile", "email"));
        List<String> chosen = options.list(SsoOption.SCOPES);
        (chosen.isEmpty() ? USUAL_SCOPES.stream().filter(listed::contains) : chosen.stream()).forEach(scope::add);
        return scope;
    }

    private static URI requireSecure(@Nullable URI endpoint, String name) {
        if (endpoint == null || !SsoOption.isSecure(endpoint.toString())) {
            throw ProviderHttp.failure("the identity provider has no " + name + " with https");
        }
        return endpoint;
    }

    private static WebException refusal(ErrorObject error) {
        return new WebException(
                403,
                "the identity provider refused the sign-in: "
                        + Objects.toString(error.getCode(), "status " + error.getHTTPStatusCode())
                        + (error.getDescription() == null ? "" : ": " + error.getDescription()));
    }

    private interface Parser<T> {
        T parse() throws ParseException;
    }

    private static <T> T parse(Parser<T> parser) {
        try {
            return parser.parse();
        } catch (ParseException e) {
            throw ProviderHttp.failure("the identity provider's response is invalid: " + e.getMessage());
        }
    }
}
