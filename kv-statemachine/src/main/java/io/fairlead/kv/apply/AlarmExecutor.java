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
        List<AlarmMember> alarms = new ArrayList<>(store.alarms().activeAlarms().alarms());
        List<AlarmMember> reported = new ArrayList<>();
        AlarmMember requested = AlarmMember.newBuilder()
                .setMemberID(request.getMemberID())
                .setAlarm(request.getAlarm())
                .build();
        switch (request.getAction()) {
            case GET ->
                Stream.concat(alarms.stream(), hashMismatchAlarms().stream())
                        .distinct()
                        .filter(alarm -> request.getAlarm() == AlarmType.NONE || alarm.getAlarm() == request.getAlarm())
                        .forEach(reported::add);
            case ACTIVATE -> {
                if (request.getAlarm() != AlarmType.NONE) {
                    if (!alarms.contains(requested)) {
                        alarms.add(requested);
                    }
                    reported.add(requested);
                }
            }
            case DEACTIVATE -> {
                boolean wasRaised = alarms.remove(requested);
                if (clearMismatchAlarm(requested) || wasRaised) {
                    reported.add(requested);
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
        return toResult(reported);
    }

    /** Raises or clears the alarm of a quota, unless an operator has raised the same alarm. */
    public KvResult execute(QuotaAlarmRequest request) {
        long member = request.getOrigin().getMember();
        RaisedAlarms raised = store.alarms().activeAlarms();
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
        return KvResult.of(store.mvccWriter().revision());
    }

    /**
     * Returns a CORRUPT alarm for each member whose store differs from the majority. These alarms do not block other
     * members.
     */
    private List<AlarmMember> hashMismatchAlarms() {
        return store.comparisonTable().latestComparison().getDifferingList().stream()
                .map(member -> AlarmMember.newBuilder()
                        .setMemberID(member)
                        .setAlarm(AlarmType.CORRUPT)
                        .build())
                .toList();
    }

    private boolean clearMismatchAlarm(AlarmMember requested) {
        if (!hashMismatchAlarms().contains(requested)) {
            return false;
        }
        StoreComparison newest = store.comparisonTable().latestComparison();
        store.comparisonTable()
                .set(newest.toBuilder()
                        .clearDiffering()
                        .addAllDiffering(newest.getDifferingList().stream()
                                .filter(member -> member != requested.getMemberID())
                                .toList())
                        .build());
        return true;
    }

    private KvResult toResult(List<AlarmMember> reported) {
        ProtoWriter out = new ProtoWriter(64);
        for (AlarmMember alarm : reported) {
            byte[] bytes = alarm.toByteArray();
            out.writeMessage(ALARMS, bytes, 0, bytes.length);
        }
        return KvResult.of(store.mvccWriter().revision(), out.toByteArray());
    }
}
