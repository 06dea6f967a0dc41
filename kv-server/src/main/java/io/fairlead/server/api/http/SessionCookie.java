package io.fairlead.server.api.http;

import io.fairlead.server.common.option.Option;
import io.fairlead.server.common.option.OptionValues;
import io.fairlead.server.common.option.ValueType;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The cookie that holds a session of the console.
 *
 * <p>{@code SameSite} does not separate ports or sibling domains, so the cookie is accepted only together with the
 * console's own header. A page of another origin could send both only if a preflight response allowed credentials, which
 * none does, whatever {@code --cors} says.
 *
 * @param clusterId is part of the name, because clusters on one host share their cookies
 * @param domain the domain whose hosts share the cookie; empty if only the host that has set it receives it
 */
public record SessionCookie(long clusterId, String domain) {
    /** The header in which the console states its origin, as the browser sees it in front of any proxy. */
    public static final String ORIGIN_HEADER = "x-fairlead-origin";

    /** The option for {@link #domain}. */
    public static final Option DOMAIN = Option.of(
            "session-cookie-domain",
            ValueType.TEXT,
            "",
            "Domain whose hosts share a sign-in to the console, such as fairlead.example.com. Every web server in"
                    + " that domain receives the session cookie. If empty, a sign-in applies to one host name.");

    /** Returns the cookie of a cluster. */
    public static SessionCookie of(long clusterId, OptionValues options) {
        return new SessionCookie(
                clusterId, options.text(DOMAIN).strip().toLowerCase(Locale.ROOT).replaceFirst("^\\.", ""));
    }

    /** Adds a problem if the domain is invalid. */
    public static void validate(OptionValues options, List<String> problems) {
        if (!of(0, options).domain.matches("(([a-z0-9_-]+\\.)+[a-z][a-z0-9-]*)?")) {
            problems.add("--" + DOMAIN.label() + " is '" + options.text(DOMAIN)
                    + "', must be a domain such as fairlead.example.com");
        }
    }

    /** Returns whether a request with these headers comes from a console at the address that it calls. */
    public static boolean isFromConsole(Function<String, @Nullable String> headers) {
        String stated = headers.apply(ORIGIN_HEADER);
        return stated != null
                && Objects.requireNonNullElse(headers.apply("origin"), stated).equals(stated)
                && Objects.requireNonNullElse(headers.apply("sec-fetch-site"), "same-origin")
                        .equals("same-origin");
    }

    /** Returns the session in the {@code Cookie} headers. Null if there is none, or if another site has added a second. */
    public @Nullable String read(String origin, List<String> headers) {
        String prefix = name(origin) + "=";
        List<String> found = headers.stream()
                .flatMap(header -> Stream.of(header.split(";", -1)))
                .map(String::strip)
                .filter(cookie -> cookie.startsWith(prefix))
                .toList();
        return found.size() == 1 ? found.get(0).substring(prefix.length()) : null;
    }

    /** Returns the {@code Set-Cookie} header for the console at an origin. A lifetime of zero deletes the cookie. */
    public String write(String origin, String value, Duration lifetime) {
        return name(origin) + "=" + value + "; Path=/; HttpOnly; SameSite=Strict; Max-Age=" + lifetime.toSeconds()
                + (isSecure(origin) ? "; Secure" : "") + (isShared(origin) ? "; Domain=" + domain : "");
    }

    private String name(String origin) {
        String prefix = isShared(origin) ? "__Secure-" : "__Host-";
        return (isSecure(origin) ? prefix : "") + "fairlead-" + Long.toHexString(clusterId)
                + (isShared(origin) ? "-" + domain : "");
    }

    private static boolean isSecure(String origin) {
        return origin.startsWith("https:");
    }

    /** A browser would refuse the domain from a host outside it, such as localhost with port forwarding. */
    private boolean isShared(String origin) {
        return !domain.isEmpty()
                && origin.replace("://", ".").replaceFirst(":\\d+$", "").endsWith("." + domain);
    }
}
