package io.fairlead.cli.kvctl.bridge;

import com.google.protobuf.ByteString;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The selected documents, keys or znodes of one side. A method that fails throws. <b>Threads:</b> one. */
public interface DataStore {
    /** The obstacle of a value that belongs to a lock, a session or a lease. */
    String LOCK = "locks and other temporary entries are never copied";

    /**
     * What a list says about a value.
     *
     * @param digest equal on both sides for equal values
     * @param version what a write compares
     * @param obstacle why it is never copied or replaced; empty if it can be
     */
    record Item(String digest, long version, String obstacle) {}

    /** A value with the digest of its {@link Item}, and attributes such as its format. */
    record Value(ByteString content, String digest, Map<String, String> attributes) {
        public static Value of(ByteString content) {
            return new Value(content, Copies.digest(content), Map.of());
        }

        public String attribute(String name) {
            return attributes.getOrDefault(name, "");
        }
    }

    Map<String, Item> list();

    /** Returns null if the value does not exist. */
    @Nullable Value get(String name);

    /** Throws a {@link RejectedException} unless the store still has {@code expected}, which is null for nothing. */
    void put(String name, Value value, @Nullable Item expected);

    /** Compares like {@link #put}. */
    void delete(String name, Item expected);

    /** Throws unless a comparison has succeeded. */
    static void checkUnchanged(boolean isUnchanged) {
        if (!isUnchanged) {
            throw new RejectedException("it was changed at the same time");
        }
    }
}
