package io.fairlead.server.service.registry;

import io.fairlead.kv.proto.Event;
import io.fairlead.kv.watch.WatchEvents;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of an instance after a change. Unlike a {@link RegistryEvent}, it does not depend on the previous version,
 * which may have been compacted.
 *
 * @param instance null if it was removed, or overwritten with a malformed record
 */
public record InstanceUpdate(String id, @Nullable RegisteredInstance instance) {
    /** Parses the events of a watcher on the keys of one service. */
    public static List<InstanceUpdate> of(WatchEvents events) {
        List<InstanceUpdate> updates = new ArrayList<>();
        for (Event event : events.events()) {
            InstanceKey key = InstanceKey.parseOrNull(event.getKv().getKey());
            if (key != null) {
                boolean isDeleted = event.getType() == Event.EventType.DELETE;
                updates.add(
                        new InstanceUpdate(key.id(), isDeleted ? null : InstanceLoader.readOrSkip(key, event.getKv())));
            }
        }
        return updates;
    }
}
