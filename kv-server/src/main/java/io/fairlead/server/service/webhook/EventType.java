package io.fairlead.server.service.webhook;

import io.fairlead.server.service.configcenter.ConfigException;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What a webhook can subscribe to. The names are stored. */
public enum EventType {
    REQUEST_WAITING,
    REQUEST_APPROVED,
    REQUEST_PUBLISHED,
    REQUEST_CLOSED,
    DOCUMENT_CHANGED,
    SERVICE_DOWN,
    SERVICE_RECOVERED;

    /** {@return the name in the API and in deliveries} */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '.');
    }

    /** Returns the type with a label, or all types of a subject such as {@code request}. */
    public static List<EventType> matching(String text) {
        List<EventType> found = Stream.of(values())
                .filter(type -> type.label().equals(text) || type.label().startsWith(text + "."))
                .toList();
        if (found.isEmpty()) {
            throw ConfigException.invalid("unknown event '" + text + "': use request, document, service, "
                    + Stream.of(values()).map(EventType::label).collect(Collectors.joining(", ")));
        }
        return found;
    }
}
