package io.fairlead.server.service.sso;

import io.fairlead.server.StartException;
import io.fairlead.server.common.option.Option;
import io.fairlead.server.common.option.OptionGroup;
import io.fairlead.server.common.option.OptionValues;
import io.fairlead.server.common.option.ValueType;
import io.fairlead.server.tls.OptionFile;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** The options of single sign-on. */
public enum SsoOption implements Option {
    ISSUER(
            ValueType.TEXT,
            "",
            "Issuer URL of the OpenID Connect provider. Enables single sign-on for the console and kvctl login."),
    CLIENT_ID(ValueType.TEXT, "", "Client ID of this cluster at the OpenID Connect provider."),
    CLIENT_SECRET_FILE(
            ValueType.TEXT,
            "",
            "File with the OpenID Connect client secret, which is read at each use. Omit it for a public client."),
    DEVICE_CLIENT_ID(
            ValueType.TEXT,
            "",
            "Client ID for kvctl login, if the provider needs a separate client for the device flow."),
    DEVICE_CLIENT_SECRET_FILE(ValueType.TEXT, "", "File with the secret of --oidc-device-client-id, if it has one."),
    CA_FILE(
            ValueType.TEXT,
            "",
            "PEM file with the CAs of the OpenID Connect provider. By default, the JDK's CAs are trusted."),
    REDIRECT_URL(
            ValueType.TEXT,
            "",
            "Console URL to which the provider returns browsers, such as https://fairlead.example.com/ui/."
                    + " By default, the URL at which the console was opened."),
    SCOPES(
            ValueType.LIST,
            "",
            "Scopes to request in addition to openid. By default, those of profile, email, groups and"
                    + " offline_access that the provider lists."),
    AUTH_PARAMS(
            ValueType.LIST,
            "",
            "Additional NAME=VALUE parameters of the authorization request. With the scope offline_access,"
                    + " prompt defaults to consent."),
    TRUSTED_AUDIENCES(ValueType.LIST, "", "Audiences that an ID token may have in addition to the client ID."),
    NAME_CLAIM(
            ValueType.LIST,
            "preferred_username,email,sub",
            "Claims for the name of a new single sign-on user. The first that is present is used."),
    GROUPS_CLAIM(
            ValueType.LIST,
            "groups",
            "Claims whose values are a person's groups. Dots select a nested claim: realm_access.roles."),
    REFRESH_INTERVAL(
            ValueType.DURATION, "2m", "Time between checks of people and their groups at the OpenID Connect provider."),
    CONFIRMATION_TTL(
            ValueType.DURATION,
            "168h",
            "How long a person's sessions and API tokens work after the provider last confirmed the person.");

    static final Pattern LOOPBACK = Pattern.compile("localhost|127(\\.\\d{1,3}){3}|\\[::1]");
    private static final Pattern RESERVED_PARAMETER = Pattern.compile(
            "(client_id|redirect_uri|scope|state|nonce|max_age|(response_|code_challenge|request)\\w*)=.*");

    private final ValueType type;
    private final String defaultValue;
    private final String description;

    SsoOption(ValueType type, String defaultValue, String description) {
        this.type = type;
        this.defaultValue = defaultValue;
        this.description = description;
    }

    @Override
    public String label() {
        return "oidc-" + name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    @Override
    public ValueType type() {
        return type;
    }

    @Override
    public String defaultValue() {
        return defaultValue;
    }

    @Override
    public String description() {
        return description;
    }

    @Override
    public OptionGroup group() {
        return OptionGroup.SINGLE_SIGN_ON;
    }

    boolean isSetIn(OptionValues values) {
        return !values.text(this).equals(defaultValue);
    }

    OptionFile fileIn(OptionValues values) {
        return new OptionFile(label(), values.text(this));
    }

    /** Reads the secret in the file that this option names; empty if it names none. */
    String secretIn(OptionValues values) {
        if (!isSetIn(values)) {
            return "";
        }
        String secret = new String(fileIn(values).read(), StandardCharsets.UTF_8)
                .replace("\uFEFF", "")
                .strip();
        if (secret.lines().count() != 1) {
            throw new StartException(fileIn(values) + " must contain one line with the secret");
        }
        return secret;
    }

    /** Adds a message to {@code problems} for each invalid value. */
    public static void validate(OptionValues values, List<String> problems) {
        if (ISSUER.isSetIn(values) && !hasLibrary()) {
            problems.add("--" + ISSUER.label() + " needs the dependency com.nimbusds:oauth2-oidc-sdk");
        }
        for (SsoOption option : values()) {
            if (!option.isSetIn(values)) {
                continue;
            }
            SsoOption needed = switch (option) {
                case ISSUER -> CLIENT_ID;
                case DEVICE_CLIENT_SECRET_FILE -> DEVICE_CLIENT_ID;
                default -> ISSUER;
            };
            String problem = needed.isSetIn(values) ? option.problemIn(values) : "needs --" + needed.label();
            if (!problem.isEmpty()) {
                problems.add("--" + option.label() + " " + problem);
            }
        }
    }

    /** The embedded server does not include it. */
    private static boolean hasLibrary() {
        return SsoOption.class.getClassLoader().getResource("com/nimbusds/oauth2/sdk/Scope.class") != null;
    }

    private String problemIn(OptionValues values) {
        String text = values.text(this);
        return switch (this) {
            case ISSUER ->
                isSecure(text) && !text.matches(".*([?#]|/\\.well-known/).*")
                        ? ""
                        : "must be an https URL without a query and without /.well-known/ (http only on loopback)";
            case REDIRECT_URL ->
                isConsoleUrl(text) ? "" : "must be an https URL that ends with /ui/ (http only on loopback)";
            case AUTH_PARAMS ->
                values.list(this).stream()
                        .filter(pair -> pair.indexOf('=') < 1
                                || RESERVED_PARAMETER.matcher(pair).matches())
                        .map(pair -> "cannot contain " + pair + ": it is not NAME=VALUE, or the name is reserved")
                        .findFirst()
                        .orElse("");
            case NAME_CLAIM, GROUPS_CLAIM -> values.list(this).isEmpty() ? "must name a claim" : "";
            case REFRESH_INTERVAL, CONFIRMATION_TTL ->
                values.duration(REFRESH_INTERVAL).toSeconds() >= 1
                                && values.duration(CONFIRMATION_TTL).dividedBy(values.duration(REFRESH_INTERVAL)) >= 2
                        ? ""
                        : "is out of range: the refresh interval must be from 1s to half of the confirmation TTL";
            default -> "";
        };
    }

    static boolean isConsoleUrl(String url) {
        return isSecure(url) && url.matches("[^?#]*/ui/");
    }

    /** Whether codes and tokens can be sent to a URL without crossing a network unencrypted. */
    static boolean isSecure(String url) {
        try {
            URI uri = new URI(url);
            return uri.getHost() != null
                    && uri.getUserInfo() == null
                    && ("https".equals(uri.getScheme())
                            || ("http".equals(uri.getScheme())
                                    && LOOPBACK.matcher(uri.getHost()).matches()));
        } catch (URISyntaxException e) {
            return false;
        }
    }
}
