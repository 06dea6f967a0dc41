package io.fairlead.kv.table;

import com.google.protobuf.InvalidProtocolBufferException;
import io.fairlead.kv.proto.AlarmMember;
import io.fairlead.kv.proto.AlarmOrigin;
import io.fairlead.kv.proto.AlarmOrigins;
import io.fairlead.kv.proto.AlarmResponse;
import io.fairlead.kv.proto.AlarmType;
import io.fairlead.kv.rocks.BatchBuffer;
import io.fairlead.kv.rocks.Family;
import io.fairlead.kv.rocks.KvDatabase;
import io.fairlead.kv.rocks.StorageException;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Stores the active alarms. There are few, so they are kept in memory and written as one record.
 *
 * <p><b>Threads:</b> the applier thread only.
 */
public final class AlarmTable {
    private static final byte[] KEY = "alarms".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] ORIGINS_KEY = "alarm-origins".getBytes(StandardCharsets.US_ASCII);
    private static final Comparator<AlarmMember> ORDER =
            Comparator.comparing(AlarmMember::getAlarm).thenComparing(AlarmMember::getMemberID, Long::compareUnsigned);

    private final BatchBuffer batch;
    private RaisedAlarms raised;

    /** Loads the alarms from the database. Changes are written to {@code batch}. */
    public AlarmTable(KvDatabase db, BatchBuffer batch) {
        this.batch = batch;
        byte[] record = db.get(Family.META, KEY);
        byte[] origins = db.get(Family.META, ORIGINS_KEY);
        try {
            raised = new RaisedAlarms(
                    record == null ? List.of() : AlarmResponse.parseFrom(record).getAlarmsList(),
                    origins == null
                            ? List.of()
                            : AlarmOrigins.parseFrom(origins).getOriginsList());
        } catch (InvalidProtocolBufferException e) {
            throw new StorageException("cannot parse the stored alarms: " + e.getMessage());
        }
    }

    /** The alarms that are raised now; immutable. */
    public RaisedAlarms activeAlarms() {
        return raised;
    }

    /** Replaces the raised alarms. */
    public void set(List<AlarmMember> alarms) {
        raised = new RaisedAlarms(alarms.stream().sorted(ORDER).toList(), raised.origins());
        setOrigins(raised.origins().stream()
                .filter(origin -> alarms.stream()
                        .anyMatch(alarm ->
                                alarm.getAlarm() == AlarmType.NOSPACE && alarm.getMemberID() == origin.getMember())));
        batch.put(
                Family.META,
                KEY,
                AlarmResponse.newBuilder().addAllAlarms(raised.alarms()).build().toByteArray());
    }

    /** Records who raised a NOSPACE alarm. The record is removed with the alarm. */
    public void setOrigin(AlarmOrigin origin) {
        setOrigins(Stream.concat(
                raised.origins().stream().filter(other -> other.getMember() != origin.getMember()), Stream.of(origin)));
    }

    private void setOrigins(Stream<AlarmOrigin> origins) {
        List<AlarmOrigin> sorted = origins.sorted(Comparator.comparing(AlarmOrigin::getMember, Long::compareUnsigned))
                .toList();
        if (!sorted.equals(raised.origins())) {
            raised = new RaisedAlarms(raised.alarms(), sorted);
            batch.put(
                    Family.META,
                    ORIGINS_KEY,
                    AlarmOrigins.newBuilder().addAllOrigins(sorted).build().toByteArray());
        }
    }
}
