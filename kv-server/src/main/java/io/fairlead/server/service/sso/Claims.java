package io.fairlead.server.service.sso;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds names and groups in the claims of an ID token or a UserInfo response. */
record Claims(Map<String, Object> values) {

    /** Whether the claim is present, even as an empty list. */
    boolean has(String name) {
        return find(values, name) != null;
    }

    /** The texts of the named claims, in order. An address counts only if verified, because people can often set their own. */
    List<String> texts(List<String> names) {
        return names.stream()
                .filter(name -> !name.equals("email")
                        || String.valueOf(values.get("email_verified")).equals("true"))
                .<Object>flatMap(name -> find(values, name) instanceof List<?> list
                        ? list.stream()
                        : Stream.ofNullable(find(values, name)))
                .filter(value -> value instanceof String || value instanceof Number)
                .map(Object::toString)
                .filter(text -> !text.isBlank())
                .distinct()
                .toList();
    }

    /** A dot separates nested claims, but it can also be part of a name, as in {@code https://example.com/groups}. */
    private static @Nullable Object find(Map<?, ?> claims, String name) {
        Object found = claims.get(name);
        for (int dot = name.indexOf('.'); found == null && dot >= 0; dot = name.indexOf('.', dot + 1)) {
            if (claims.get(name.substring(0, dot)) instanceof Map<?, ?> nested) {
                found = find(nested, name.substring(dot + 1));
            }
        }
        return found;
    }
}
