package io.fairlead.kv.apply;

import io.fairlead.kv.Feature;
import io.fairlead.kv.KvError;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.proto.AlarmMember;
import io.fairlead.kv.proto.AlarmOrigin;
import io.fairlead.kv.proto.AlarmRequest;
import io.fairlead.kv.proto.AlarmType;
import io.fairlead.kv.proto.QuotaAlarmRequest;
import io.fairlead.kv.proto.StoreComparison;
import io.fairlead.kv.table.RaisedAlarms;
import io.fairlead.kv.wire.ProtoWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Activates, deactivates and lists alarms.
 *
 * <p><b>Threads:</b> the applier thread only.
 */
public final class AlarmExecutor {
    private static final int ALARMS = 2;

    private final StoreWriter store;

    public AlarmExecutor(StoreWriter store) {
        this.store = store;
    }

    /** Executes an alarm request. The response lists the alarms that were changed or queried. */
    public KvResult execute(AlarmRequest request) {
        if (request.getAction() == AlarmRequest.AlarmAction.UNRECOGNIZED
                || request.getAlarm() == AlarmType.UNRECOGNIZED) {
            return KvResult.failed(KvError.INVALID_ALARM);
        }
        List<AlarmMember> alarms = new ArrayList<>(store.alarms().raised().alarms());
        List<AlarmMember> named = new ArrayList<>();
        AlarmMember asked = AlarmMember.newBuilder()
                .setMemberID(request.getMemberID())
                .setAlarm(request.getAlarm())
                .build();
        switch (request.getAction()) {
            case GET ->
                Stream.concat(alarms.stream(), differing().stream())
                        .distinct()
                        .filter(alarm -> request.getAlarm() == AlarmType.NONE || alarm.getAlarm() == request.getAlarm())
                        .forEach(named::add);
            case ACTIVATE -> {
                if (request.getAlarm() != AlarmType.NONE) {
                    if (!alarms.contains(asked)) {
                        alarms.add(asked);
                    }
                    named.add(asked);
                }
            }
            case DEACTIVATE -> {
                boolean wasRaised = alarms.remove(asked);
                if (forget(asked) || wasRaised) {
                    named.add(asked);
                }
            }
            default -> throw new IllegalArgumentException("unknown alarm action");
        }
        store.alarms().set(alarms);
        if (request.getAction() == AlarmRequest.AlarmAction.ACTIVATE
                && request.getAlarm() == AlarmType.NOSPACE
                && store.featureLevel().supports(Feature.ALARM_ORIGINS)) {
            store.alarms()
                    .setOrigin(AlarmOrigin.newBuilder()
                            .setMember(request.getMemberID())
                            .build());
        }
        return answer(named);
    }

    /** Raises or clears the alarm of a quota, unless an operator has raised the same alarm. */
    public KvResult execute(QuotaAlarmRequest request) {
        long member = request.getOrigin().getMember();
        RaisedAlarms raised = store.alarms().raised();
        if (raised.origins().stream()
                .noneMatch(origin -> origin.getMember() == member && origin.getQuotaBytes() == 0)) {
            AlarmMember alarm = AlarmMember.newBuilder()
                    .setMemberID(member)
                    .setAlarm(AlarmType.NOSPACE)
                    .build();
            List<AlarmMember> alarms = new ArrayList<>(raised.alarms());
            alarms.remove(alarm);
            if (request.getClears()) {
                store.alarms().set(alarms);
            } else {
                alarms.add(alarm);
                store.alarms().set(alarms);
                store.alarms().setOrigin(request.getOrigin());
            }
        }
        return KvResult.of(store.keys().revision());
    }

    /**
     * Returns a CORRUPT alarm for each member whose store differs from the majority. These alarms do not block other
     * members.
     */
    private List<AlarmMember> differing() {
        return store.comparisons().newest().getDifferingList().stream()
                .map(member -> AlarmMember.newBuilder()
                        .setMemberID(member)
                        .setAlarm(AlarmType.CORRUPT)
                        .build())
                .toList();
    }

    private boolean forget(AlarmMember asked) {
        if (!differing().contains(asked)) {
            return false;
        }
        StoreComparison newest = store.comparisons().newest();
        store.comparisons()
                .set(newest.toBuilder()
                        .clearDiffering()
                        .addAllDiffering(newest.getDifferingList().stream()
                                .filter(member -> member != asked.getMemberID())
                                .toList())
                        .build());
        return true;
    }

    private KvResult answer(List<AlarmMember> named) {
        ProtoWriter out = new ProtoWriter(64);
        for (AlarmMember alarm : named) {
            byte[] bytes = alarm.toByteArray();
            out.message(ALARMS, bytes, 0, bytes.length);
        }
        return KvResult.of(store.keys().revision(), out.toByteArray());
    }
}
