package io.fairlead.server.service.registry;

import io.fairlead.kv.proto.Event;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A registration, change or removal of an instance.
 *
 * @param revision the store revision of the event
 * @param atMillis the time, in epoch milliseconds
 * @param kind the type of event
 * @param instance the new value; the last value if the instance was removed
 * @param before the previous value; null if the instance was not registered
 */
public record RegistryEvent(
        long revision,
        long atMillis,
        Kind kind,
        RegisteredInstance instance,
        @Nullable RegisteredInstance before) {
    /** The type of an event. */
    public enum Kind {
        /** The instance was added. */
        REGISTERED,
        /** The instance was modified. */
        CHANGED,
        /** The instance was removed or has expired. */
        LEFT
    }

    /** The prefix of the last change's reason once an instance has been removed. */
    static final String DEREGISTRATION_PREFIX = "left: ";

    /**
     * The event for a change of an instance's key; null if it held no valid instance before or after.
     *
     * @param after null if the key was deleted, or overwritten with something that is not an instance
     */
    static @Nullable RegistryEvent of(
            Event event, @Nullable RegisteredInstance before, @Nullable RegisteredInstance after, LongSupplier millis) {
        long revision = event.getKv().getModRevision();
        if (after != null) {
            Kind kind = before == null ? Kind.REGISTERED : Kind.CHANGED;
            return new RegistryEvent(revision, after.instance().change().atMillis(), kind, after, before);
        }
        if (before == null) {
            return null;
        }
        long atMillis = millis.getAsLong();
        RegisteredInstance last = before;
        boolean isDeleted = event.getType() == Event.EventType.DELETE;
        if (!isDeleted || !before.instance().change().why().startsWith(DEREGISTRATION_PREFIX)) {
            // The store does not record who did this, and it was not the author of the last change.
            String why = !isDeleted
                    ? "overwritten by a malformed record"
                    : before.lease() == 0 ? "deleted through the etcd API" : "heartbeat TTL expired";
            ChangeInfo change = new ChangeInfo(atMillis, DEREGISTRATION_PREFIX + why, "");
            last = new RegisteredInstance(
                    before.instance().toBuilder().change(change).build(), before.lease(), before.revision());
        }
        return new RegistryEvent(revision, atMillis, Kind.LEFT, last, before);
    }

    /**
     * Converts a store event for a history that people read. It omits the change that only records the reason of a
     * removal, and a removal whose last value was compacted. Only a removal has {@link #before}.
     */
    public static Optional<RegistryEvent> forHistory(Event event, LongUnaryOperator timeOf) {
        RegisteredInstance after =
                event.getType() == Event.EventType.PUT ? InstanceLoader.readOrSkip(event.getKv()) : null;
        if (after == null) {
            return Optional.ofNullable(event.hasPrevKv() ? InstanceLoader.toRegistryEvent(event, timeOf) : null);
        }
        ChangeInfo change = after.instance().change();
        Kind kind = event.getKv().getVersion() == 1 ? Kind.REGISTERED : Kind.CHANGED;
        return after.instance().key().isNode() || change.why().startsWith(DEREGISTRATION_PREFIX)
                ? Optional.empty()
                : Optional.of(new RegistryEvent(after.revision(), change.atMillis(), kind, after, null));
    }

    /** The human-readable reason for the event. */
    public String reason() {
        String last = instance.instance().change().why();
        return kind == Kind.LEFT && last.startsWith(DEREGISTRATION_PREFIX)
                ? last.substring(DEREGISTRATION_PREFIX.length())
                : last;
    }
}
