package io.fairlead.cli.kvctl.command;

import com.google.protobuf.ByteString;
import io.fairlead.cli.kvctl.client.RequestRange;
import io.fairlead.cli.kvctl.common.LosslessUtf8;
import io.fairlead.cli.kvctl.output.CommandResult;
import io.fairlead.cli.kvctl.output.FieldPrinter;
import io.fairlead.cli.kvctl.output.Terminal;
import io.fairlead.kv.proto.AuthRoleGetResponse;
import io.fairlead.kv.proto.Permission;

/** The keys that a role may read and write, as a command result. */
record PermissionsResult(String role, AuthRoleGetResponse response) implements CommandResult {
    private static final String ALL = "\t[, <open ended>";

    @Override
    public void printSimple(Terminal terminal) {
        terminal.println("Role " + role);
        terminal.println("KV Read:");
        printRanges(terminal, Permission.Type.WRITE);
        terminal.println("KV Write:");
        printRanges(terminal, Permission.Type.READ);
    }

    /** Prints the key ranges of all permissions except those of the excluded type. */
    private void printRanges(Terminal terminal, Permission.Type excludedType) {
        if (role.equals("root") && response.getPermCount() == 0) {
            terminal.println(ALL);
        }
        for (Permission permission : response.getPermList()) {
            if (permission.getPermType() != excludedType) {
                terminal.println("\t"
                        + formatRange(
                                new RequestRange(permission.getKey(), permission.getRangeEnd()), permission.getKey()));
            }
        }
    }

    private static String formatRange(RequestRange range, ByteString key) {
        String first = LosslessUtf8.decode(key);
        if (range.end().isEmpty()) {
            return first;
        }
        String keys =
                '[' + first + ", " + (range.isOpenEnded() ? "<open ended>" : LosslessUtf8.decode(range.end()) + ')');
        return !key.isEmpty() && RequestRange.ofPrefix(key).equals(range) ? keys + " (prefix " + first + ")" : keys;
    }

    @Override
    public void printFields(FieldPrinter fields) {
        fields.printHeader(response);
        for (Permission permission : response.getPermList()) {
            fields.printValue("PermType", " " + permission.getPermType());
            fields.printQuoted("Key", permission.getKey());
            fields.printQuoted("RangeEnd", permission.getRangeEnd());
        }
    }

    @Override
    public Object toJson() {
        return response;
    }
}
