package io.fairlead.server.service.webhook;

import io.fairlead.kv.KvStore;
import io.fairlead.kv.keys.SystemKeys;
import io.fairlead.server.replica.StoreOps;
import io.fairlead.server.service.configcenter.ConfigException;
import io.fairlead.server.service.registry.CheckTarget;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The hosts that root lets webhooks call. Each pattern is a key, so that the audit log names it. */
record AllowedHosts(List<String> patterns) {
    private static final Pattern SYNTAX = Pattern.compile(
            "(?<host>\\*|(?:\\*\\.)?[a-z0-9_][a-z0-9_.-]{0,252}|\\[[0-9a-f:.]{2,45}])(?::(?<port>[1-9]\\d{0,4}))?");

    static AllowedHosts read(KvStore store) {
        List<String> patterns = new ArrayList<>();
        StoreOps.scan(
                store,
                StoreOps.range(SystemKeys.WEBHOOK_HOSTS),
                0,
                entry -> patterns.add(entry.getKey().toStringUtf8().substring(SystemKeys.WEBHOOK_HOSTS.length())));
        return new AllowedHosts(patterns);
    }

    static String keyOf(String pattern) {
        Matcher parts = SYNTAX.matcher(pattern.toLowerCase(Locale.ROOT));
        if (!parts.matches() || (parts.group("port") != null && Integer.parseInt(parts.group("port")) > 65_535)) {
            throw ConfigException.invalid(
                    "invalid host: use a name, *.DOMAIN, *, an IPv4 address or [IPV6], with an optional :PORT, and without a scheme or path");
        }
        return SystemKeys.WEBHOOK_HOSTS + parts.group();
    }

    /** Why a target may not be called; empty if it may. */
    Optional<String> refusal(CheckTarget target) {
        return patterns.stream().anyMatch(pattern -> matches(pattern, target))
                ? Optional.empty()
                : Optional.of("the host " + target.authority()
                        + " is not allowed; root can allow it with 'kvctl webhook allow'");
    }

    private static boolean matches(String pattern, CheckTarget target) {
        Matcher parts = SYNTAX.matcher(pattern);
        if (!parts.matches()
                || (parts.group("port") != null && Integer.parseInt(parts.group("port")) != target.port())) {
            return false;
        }
        String allowed = parts.group("host");
        String host = target.host().toLowerCase(Locale.ROOT);
        return allowed.startsWith("*")
                ? host.endsWith(allowed.substring(1))
                : allowed.equals(host.contains(":") ? "[" + host + "]" : host);
    }
}
