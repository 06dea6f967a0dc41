package io.fairlead.kv.table;

import io.fairlead.kv.proto.AlarmMember;
import io.fairlead.kv.proto.AlarmOrigin;
import io.fairlead.kv.proto.AlarmType;
import java.util.List;

/**
 * An immutable list of the active alarms.
 *
 * @param alarms ordered by type and member
 * @param origins the causes of the NOSPACE alarms, ordered by member; none for alarms raised below feature level 2
 */
public record RaisedAlarms(List<AlarmMember> alarms, List<AlarmOrigin> origins) {
    /** Returns whether an alarm of this type is active for any member. */
    public boolean has(AlarmType type) {
        for (AlarmMember alarm : alarms) {
            if (alarm.getAlarm() == type) {
                return true;
            }
        }
        return false;
    }
}
