package io.fairlead.cli.kvctl.command;

import io.fairlead.cli.kvctl.output.CommandResult;
import io.fairlead.cli.kvctl.output.FieldPrinter;
import io.fairlead.cli.kvctl.output.Terminal;
import io.fairlead.kv.proto.AlarmMember;
import io.fairlead.kv.proto.AlarmRequest;
import io.fairlead.kv.proto.AlarmRequest.AlarmAction;
import io.fairlead.kv.proto.AlarmResponse;
import io.fairlead.kv.proto.AlarmType;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;

/** Implements the {@code kvctl alarm} command. */
@Command(
        name = "alarm",
        description =
                "Lists and clears alarms. While an alarm is active, members reject requests that would make the problem worse.")
public final class AlarmCommands {
    private final CommandContext session;

    public AlarmCommands(CommandContext session) {
        this.session = session;
    }

    @Command(description = "Lists the active alarms.", footer = "  kvctl alarm list")
    void list() {
        session.print(new AlarmsResult(sendAlarmRequest(AlarmRequest.getDefaultInstance())));
    }

    @Command(
            description =
                    "Clears all alarms and prints them. Fix their cause first. The alarm of a full store clears by itself.",
            footer = {"  kvctl alarm disarm"})
    void disarm() {
        AlarmResponse active = sendAlarmRequest(AlarmRequest.getDefaultInstance());
        List<AlarmMember> ended = new ArrayList<>();
        for (AlarmMember alarm : active.getAlarmsList()) {
            ended.addAll(sendAlarmRequest(AlarmRequest.newBuilder()
                            .setAction(AlarmAction.DEACTIVATE)
                            .setMemberID(alarm.getMemberID())
                            .setAlarm(alarm.getAlarm())
                            .build())
                    .getAlarmsList());
        }
        session.print(new AlarmsResult(
                active.toBuilder().clearAlarms().addAllAlarms(ended).build()));
    }

    private AlarmResponse sendAlarmRequest(AlarmRequest request) {
        return session.client().callAtMostOnce("etcdserverpb.Maintenance/Alarm", request, AlarmResponse.parser());
    }

    /** The output of the alarm commands: each alarm with its member ID. */
    private record AlarmsResult(AlarmResponse response) implements CommandResult {
        @Override
        public void printSimple(Terminal terminal) {
            for (AlarmMember alarm : response.getAlarmsList()) {
                terminal.println(
                        "memberID:" + Long.toUnsignedString(alarm.getMemberID()) + " alarm:" + alarm.getAlarm() + " ");
            }
        }

        @Override
        public void printFields(FieldPrinter fields) {
            fields.printHeader(response);
            for (AlarmMember alarm : response.getAlarmsList()) {
                fields.printId("MemberID", alarm.getMemberID(), "%x");
                fields.printValue(
                        "AlarmType", alarm.getAlarm() == AlarmType.UNRECOGNIZED ? "UNKNOWN" : alarm.getAlarm());
                fields.printBlankLine();
            }
        }

        @Override
        public Object toJson() {
            return response;
        }
    }
}
