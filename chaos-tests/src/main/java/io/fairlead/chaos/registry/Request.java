package io.fairlead.chaos.registry;

/**
 * An HTTP request.
 *
 * @param target the path and the query; the query is not percent-encoded
 * @param body JSON, written with single quotes instead of double quotes
 */
record Request(String method, String target, String body) {
    Request(String method, String target) {
        this(method, target, "");
    }

    @Override
    public String toString() {
        return method + " " + target + " " + body;
    }
}
