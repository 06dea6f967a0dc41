package io.fairlead.server.service.registry;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Builds and validates a {@link CheckSpec}. */
public final class CheckSpecBuilder {
    private static final Pattern TOKEN = Pattern.compile("[!#$%&'*+.^_`|~0-9A-Za-z-]+");

    private CheckKind kind;
    private String target = "";
    private String localHost = "";
    private String method = "";
    private Map<String, List<String>> headers = Map.of();
    private String body = "";
    private boolean confidential;
    private boolean disableRedirects;
    private boolean tls;
    private boolean tlsSkipVerify;
    private String tlsServerName = "";
    private long intervalMillis;
    private long timeoutMillis;
    private long ttlMillis;
    private int successesBeforePassing;
    private int failuresBeforeWarning;
    private int failuresBeforeCritical;
    private long deregisterAfterMillis;

    CheckSpecBuilder(CheckKind kind) {
        this.kind = kind;
    }

    CheckSpecBuilder kind(CheckKind value) {
        kind = value;
        return this;
    }

    /** See {@link CheckSpec#target}. */
    public CheckSpecBuilder target(String value) {
        target = value;
        return this;
    }

    /** See {@link CheckSpec#localHost}. */
    public CheckSpecBuilder localHost(String value) {
        localHost = value;
        return this;
    }

    /** See {@link CheckSpec#method}. */
    public CheckSpecBuilder method(String value) {
        method = value;
        return this;
    }

    /** See {@link CheckSpec#headers}. */
    public CheckSpecBuilder headers(Map<String, List<String>> value) {
        headers = value;
        return this;
    }

    /** See {@link CheckSpec#body}. */
    public CheckSpecBuilder body(String value) {
        body = value;
        return this;
    }

    /** See {@link CheckSpec#confidential}. */
    CheckSpecBuilder confidential(boolean value) {
        confidential = value;
        return this;
    }

    /** See {@link CheckSpec#disableRedirects}. */
    public CheckSpecBuilder disableRedirects(boolean value) {
        disableRedirects = value;
        return this;
    }

    /** See {@link CheckSpec#tls}. */
    public CheckSpecBuilder tls(boolean value) {
        tls = value;
        return this;
    }

    /** See {@link CheckSpec#tlsSkipVerify}. */
    public CheckSpecBuilder tlsSkipVerify(boolean value) {
        tlsSkipVerify = value;
        return this;
    }

    /** See {@link CheckSpec#tlsServerName}. */
    public CheckSpecBuilder tlsServerName(String value) {
        tlsServerName = value;
        return this;
    }

    /** See {@link CheckSpec#intervalMillis}. */
    public CheckSpecBuilder intervalMillis(long value) {
        intervalMillis = value;
        return this;
    }

    /** See {@link CheckSpec#timeoutMillis}. */
    public CheckSpecBuilder timeoutMillis(long value) {
        timeoutMillis = value;
        return this;
    }

    /** See {@link CheckSpec#ttlMillis}. */
    public CheckSpecBuilder ttlMillis(long value) {
        ttlMillis = value;
        return this;
    }

    /** See {@link CheckSpec#successesBeforePassing}. */
    public CheckSpecBuilder successesBeforePassing(int value) {
        successesBeforePassing = value;
        return this;
    }

    /** See {@link CheckSpec#failuresBeforeWarning}. */
    public CheckSpecBuilder failuresBeforeWarning(int value) {
        failuresBeforeWarning = value;
        return this;
    }

    /** See {@link CheckSpec#failuresBeforeCritical}. */
    public CheckSpecBuilder failuresBeforeCritical(int value) {
        failuresBeforeCritical = value;
        return this;
    }

    /** See {@link CheckSpec#deregisterAfterMillis}. */
    public CheckSpecBuilder deregisterAfterMillis(long value) {
        deregisterAfterMillis = value;
        return this;
    }

    /**
     * Builds the definition. A password in the URL moves to a header, where readers do not see it.
     *
     * @throws IllegalArgumentException if no probe could be made from it; the message quotes no secret
     */
    public CheckSpec build() {
        if (!kind.isProbed()) {
            return buildUnchecked();
        }
        CheckTarget parsed = CheckTarget.parse(kind, target);
        if (!method.isEmpty() && (!TOKEN.matcher(method).matches() || method.equalsIgnoreCase("CONNECT"))) {
            throw new IllegalArgumentException("the method of a check must be an HTTP method other than CONNECT");
        }
        Map<String, List<String>> checked = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        headers.forEach((name, values) -> {
            if (!TOKEN.matcher(name).matches()
                    || values == null
                    || !values.stream().allMatch(CheckSpecBuilder::isHeaderValue)) {
                throw new IllegalArgumentException("a header of the check has an invalid name or value");
            }
            checked.computeIfAbsent(name, any -> new ArrayList<>()).addAll(values);
        });
        if (!parsed.userInfo().isEmpty()) {
            String credentials = parsed.userInfo().contains(":") ? parsed.userInfo() : parsed.userInfo() + ":";
            checked.putIfAbsent(
                    "Authorization",
                    List.of("Basic " + Base64.getEncoder().encodeToString(credentials.getBytes(UTF_8))));
            target = parsed.url();
        }
        headers = Map.copyOf(checked);
        localHost = parsed.isLocalHost() ? localHost : "";
        RegistryLimits.CHECK_REQUEST.check(
                (long) target.length() + method.length() + checked.toString().length() + body.length());
        return buildUnchecked();
    }

    private static boolean isHeaderValue(String value) {
        return value != null && value.chars().allMatch(c -> c == '\t' || (c >= ' ' && c != 0x7F));
    }

    /** For definitions that are stored already: one that cannot be probed fails its probes, not its record. */
    CheckSpec buildUnchecked() {
        return new CheckSpec(
                kind,
                target,
                localHost,
                method,
                headers,
                body,
                confidential,
                disableRedirects,
                tls,
                tlsSkipVerify,
                tlsServerName,
                intervalMillis,
                timeoutMillis,
                ttlMillis,
                successesBeforePassing,
                failuresBeforeWarning,
                failuresBeforeCritical,
                deregisterAfterMillis);
    }
}
