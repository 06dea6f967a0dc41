package io.fairlead.client;

import java.util.Locale;

/** Identifies a service or a document that a client follows. */
record Key(boolean isService, Name name) {
    static Key service(Name name) {
        return new Key(
                true, new Name(name.namespace(), name.group(), name.name().toLowerCase(Locale.ROOT)));
    }

    static Key document(Name name) {
        return new Key(false, name);
    }

    @Override
    public String toString() {
        return (isService ? "service " : "document ") + name;
    }
}
