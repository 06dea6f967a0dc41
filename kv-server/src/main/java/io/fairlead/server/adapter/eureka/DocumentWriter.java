package io.fairlead.server.adapter.eureka;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.server.api.http.BodySource;
import java.io.IOException;
import java.util.Iterator;
import java.util.function.Function;

/**
 * Writes a JSON or XML document incrementally, because the documents of all instances may not fit in memory together.
 * {@link InstanceInfoJson} defines the structure, and each implementation encodes it in its format.
 */
interface DocumentWriter extends AutoCloseable {
    /** Begins an object, as a list element or as a field of the enclosing object. */
    void beginObject(String name) throws IOException;

    /** Ends the current object. */
    void endObject() throws IOException;

    /** Begins a list whose elements all have the given name. */
    void beginList(String name) throws IOException;

    /** Ends the current list. */
    void endList() throws IOException;

    /** Writes a complete value. */
    void write(String name, JsonNode value) throws IOException;

    /** Writes a string field. */
    void write(String name, String text) throws IOException;

    /** Begins a list as the last field of the current object. The step writes one item, and finally ends both. */
    default <T> BodySource.Step writeList(String name, Iterator<T> items, Function<T, JsonNode> view)
            throws IOException {
        beginList(name);
        return () -> {
            if (items.hasNext()) {
                write(name, view.apply(items.next()));
                return true;
            }
            endList();
            endObject();
            return false;
        };
    }

    /** Ends the document. */
    @Override
    void close() throws IOException;
}
