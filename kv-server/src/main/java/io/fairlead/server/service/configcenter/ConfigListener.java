package io.fairlead.server.service.configcenter;

import java.util.List;

/**
 * Receives document changes.
 *
 * <p><b>Threads:</b> called on the thread {@code client-events}, one call at a time; must not block.
 */
public interface ConfigListener {
    /** Whether the listener can accept more events. If not, delivery pauses until the watch is resumed. */
    boolean isReady();

    /**
     * Called when the watch starts. All changes after {@code revision} follow.
     *
     * @param hasGap whether earlier changes were lost to compaction, so that everything should be read again. In that
     *     case this method was already called once, with the requested revision
     */
    void onStart(long revision, boolean hasGap);

    /** Called with changed documents, in order. Listeners on the same scope may share these objects. */
    void onChanges(List<DocumentSnapshot> documents);

    /** Called when the watch has ended. No further calls follow. */
    void onEnd(RuntimeException cause);
}
