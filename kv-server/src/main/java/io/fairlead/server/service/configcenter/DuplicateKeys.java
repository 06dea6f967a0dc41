package io.fairlead.server.service.configcenter;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Finds repeated keys in JSON and properties, where they are valid and the last value replaces the others. */
final class DuplicateKeys {
    private DuplicateKeys() {}

    static Set<String> in(ContentType type, String text) {
        Set<String> repeated = new TreeSet<>();
        try {
            if (type == ContentType.JSON) {
                findInJson(text, repeated);
            } else if (type == ContentType.PROPERTIES) {
                new Properties() {
                    private static final long serialVersionUID = 1L;

                    @Override
                    public synchronized @Nullable Object put(Object key, Object value) {
                        if (super.put(key, "") != null) {
                            repeated.add(key.toString());
                        }
                        return null;
                    }
                }.load(new StringReader(text));
            }
        } catch (IOException | IllegalArgumentException e) {
            // The syntax check reports this.
        }
        return repeated;
    }

    private static void findInJson(String text, Set<String> repeated) throws IOException {
        Deque<Set<String>> objects = new ArrayDeque<>();
        try (JsonParser parser = SyntaxValidator.JSON_FACTORY.createParser(text)) {
            for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
                if (token == JsonToken.START_OBJECT) {
                    objects.push(new HashSet<>());
                } else if (token == JsonToken.END_OBJECT) {
                    objects.pop();
                } else if (token == JsonToken.FIELD_NAME && !objects.element().add(parser.currentName())) {
                    repeated.add(parser.currentName());
                }
            }
        }
    }
}
