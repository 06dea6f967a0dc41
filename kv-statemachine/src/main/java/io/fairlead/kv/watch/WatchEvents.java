package io.fairlead.kv.watch;

import io.fairlead.kv.proto.Event;
import java.util.List;

/**
 * A batch of events for a watcher, in revision order. The events of one revision are split across batches only if the
 * watcher allows fragmentation or they exceed 16 MB. Watchers of the same events share one instance, so it is
 * serialized only once.
 *
 * <p><b>Threads:</b> any.
 */
public interface WatchEvents {
    /** {@return the revision for the header of the response that contains these events} */
    long revision();

    /** {@return whether this batch is a fragment: more events of its last revision follow in the next batch} */
    default boolean isFragment() {
        return isCut();
    }

    /** @deprecated Use {@link #isFragment()}. */
    @Deprecated
    default boolean isCut() {
        return false;
    }

    /**
     * {@return the events serialized as field 11 of a {@code WatchResponse}; the array is shared and must not be
     * modified}
     */
    byte[] encoded();

    /** {@return the events as protobuf messages} */
    List<Event> events();
}
