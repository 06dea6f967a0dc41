package io.fairlead.cli.kvctl.output;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.Message;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Writes etcd's messages as Go's JSON encoder does, which differs from protobuf's JSON mapping: field names are those
 * of the schema, numbers are never quoted, empty fields are omitted, and a {@code oneof} is wrapped in an extra object.
 */
public final class GoJson {
    private final StringBuilder json = new StringBuilder();

    private GoJson() {}

    /** Encodes a protobuf message, map, list, string, number or boolean as JSON. */
    public static String encode(Object value) {
        GoJson json = new GoJson();
        json.writeValue(value);
        return json.json.toString();
    }

    /** Returns a JSON null for an empty list, because Go encodes a nil slice as null. */
    public static Object nullIfEmpty(List<?> elements) {
        return elements.isEmpty() ? Null.INSTANCE : elements;
    }

    private enum Null {
        INSTANCE;

        @Override
        public String toString() {
            return "null";
        }
    }

    /** Builds a JSON object from alternating names and values. */
    public static Map<String, Object> newObject(Object... namesAndValues) {
        Map<String, Object> members = new LinkedHashMap<>();
        for (int i = 0; i < namesAndValues.length; i += 2) {
            members.put((String) namesAndValues[i], namesAndValues[i + 1]);
        }
        return members;
    }

    /** Returns a mutable map of the fields that are set in a message. */
    public static Map<String, Object> fieldsOf(Message message) {
        Map<String, Object> members = new LinkedHashMap<>();
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            if (field.isRepeated() ? message.getRepeatedFieldCount(field) > 0 : message.hasField(field)) {
                Object value = toUnsigned(field, message.getField(field));
                OneofDescriptor choice = field.getContainingOneof();
                if (choice == null) {
                    members.put(field.getName(), value);
                } else {
                    String name = choice.getName();
                    members.put(
                            name.substring(0, 1).toUpperCase(Locale.ROOT) + name.substring(1),
                            Map.of(field.getName(), value));
                }
            }
        }
        return members;
    }

    /** Converts an integer field so that it prints as unsigned, since Java has only signed types. */
    private static Object toUnsigned(FieldDescriptor field, Object value) {
        if (value instanceof Long number && field.getType() == FieldDescriptor.Type.UINT64) {
            return new Unsigned(number);
        }
        return value instanceof Integer number ? Integer.toUnsignedLong(number) : value;
    }

    private record Unsigned(long number) {
        @Override
        public String toString() {
            return Long.toUnsignedString(number);
        }
    }

    private void writeValue(Object value) {
        if (value instanceof Message message) {
            writeValue(fieldsOf(message));
        } else if (value instanceof Map<?, ?> members) {
            json.append('{');
            members.forEach((name, member) -> {
                writeSeparator('{');
                writeString((String) name);
                json.append(':');
                writeValue(member);
            });
            json.append('}');
        } else if (value instanceof ByteString bytes) {
            String encoded = Base64.getEncoder().encodeToString(bytes.toByteArray());
            json.append('"').append(encoded).append('"');
        } else if (value instanceof Iterable<?> list) {
            json.append('[');
            for (Object element : list) {
                writeSeparator('[');
                writeValue(element);
            }
            json.append(']');
        } else if (value instanceof String text) {
            writeString(text);
        } else if (value instanceof EnumValueDescriptor constant) {
            json.append(constant.getNumber());
        } else {
            json.append(value);
        }
    }

    private void writeSeparator(char opening) {
        if (json.charAt(json.length() - 1) != opening) {
            json.append(',');
        }
    }

    private void writeString(String text) {
        json.append('"');
        text.codePoints().forEach(c -> {
            switch (c) {
                case '"', '\\' -> json.append('\\').append((char) c);
                case '\n' -> json.append("\\n");
                case '\r' -> json.append("\\r");
                case '\t' -> json.append("\\t");
                default -> {
                    if (c < ' ' || c == '<' || c == '>' || c == '&' || c == 0x2028 || c == 0x2029) {
                        json.append(String.format(Locale.ROOT, "\\u%04x", c));
                    } else {
                        json.appendCodePoint(c);
                    }
                }
            }
        });
        json.append('"');
    }
}
