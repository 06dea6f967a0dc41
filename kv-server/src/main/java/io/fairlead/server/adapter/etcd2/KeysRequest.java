package io.fairlead.server.adapter.etcd2;

import static java.util.Objects.requireNonNullElse;

import io.fairlead.server.adapter.etcd2.KeysException.Kind;
import io.fairlead.server.api.http.FormFields;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.replica.Caller;
import java.util.ArrayDeque;
import java.util.Deque;

/** A parsed {@code /v2/keys} request. The path has no trailing slash, so the root's path is empty. */
record KeysRequest(String method, String path, FormFields form, Caller caller) {
    /** The slash and the digits that a POST appends. */
    private static final int APPENDED_LENGTH = 21;

    static KeysRequest of(WebRequest request) {
        return new KeysRequest(request.method(), pathOf(request), new FormFields(request), request.caller());
    }

    /** Whether a store key is within the limits of this API. Others were written through the v3 API, and are not listed. */
    static boolean mayHaveWritten(String key) {
        return key.length() <= Etcd2Limits.KEY.max() + APPENDED_LENGTH + 1
                && key.chars().limit(key.length() - 1L).filter(c -> c == '/').count() <= Etcd2Limits.DEPTH.max() + 1;
    }

    /** The normalized path, for which the body need not be parsed. */
    static String pathOf(WebRequest request) {
        Deque<String> parts = new ArrayDeque<>();
        for (String part : request.parameter("key").split("/", -1)) {
            if (part.equals("..")) {
                parts.pollLast();
            } else if (!part.isEmpty() && !part.equals(".")) {
                parts.add("/" + part);
            }
        }
        String path = String.join("", parts);
        Kind.INVALID_FIELD.throwIf(
                Etcd2Limits.DEPTH.isExceededBy(parts.size()) || Etcd2Limits.KEY.isExceededBy(path.length()),
                "key too long: the limit is " + Etcd2Limits.DEPTH.max() + " path segments (" + Etcd2Limits.DEPTH.name()
                        + ") and " + Etcd2Limits.KEY.max() + " characters (" + Etcd2Limits.KEY.name() + ")");
        return path;
    }

    boolean has(String name) {
        return form.get(name) != null;
    }

    String text(String name) {
        return requireNonNullElse(form.get(name), "");
    }

    boolean flag(String name) {
        Kind.INVALID_FIELD.throwIf(
                has(name) && !text(name).matches("(?i)[01tf]|true|false"), "invalid value for \"" + name + "\"");
        return text(name).matches("(?i)[1t]|true");
    }

    /** Returns an index parameter; 0 if it is absent. */
    long index(String name) {
        return number(name, Kind.INDEX);
    }

    /** The TTL in seconds; 0 if there is none. A requested TTL of 0 becomes 1 second. */
    long ttl() {
        return text("ttl").isEmpty() ? 0 : Math.max(1, number("ttl", Kind.TTL));
    }

    private long number(String name, Kind error) {
        error.throwIf(!text(name).matches("\\d{0,18}"), "invalid value for \"" + name + "\"");
        return text(name).isEmpty() ? 0 : Long.parseLong(text(name));
    }
}
