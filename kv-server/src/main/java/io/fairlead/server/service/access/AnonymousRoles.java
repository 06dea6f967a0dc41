package io.fairlead.server.service.access;

import com.google.protobuf.ByteString;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.proto.ChangeAccessRequest;
import io.fairlead.kv.proto.User;
import io.fairlead.kv.proto.UserAddOptions;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Protocol;
import io.fairlead.server.replica.Replica;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/**
 * The role that each protocol gives to callers without credentials. Reading and changing it needs the root role.
 *
 * <p><b>Threads:</b> any; nothing blocks.
 */
public final class AnonymousRoles {
    private final AccessCommands commands;

    /** Stores the roles in {@code replica}. */
    public AnonymousRoles(Replica replica) {
        this.commands = new AccessCommands(replica);
    }

    /** Sets or replaces the anonymous role of a protocol. */
    public CompletionStage<?> set(Caller caller, Protocol protocol, String role) {
        User.Builder record = User.newBuilder()
                .setName(ByteString.copyFromUtf8(protocol.anonymousUser()))
                .setOptions(UserAddOptions.newBuilder().setNoPassword(true))
                .addRoles(role)
                .setAnonymous(true);
        return commands.change(caller, ChangeAccessRequest.newBuilder().setPutUser(record));
    }

    /** Makes a protocol require credentials again. */
    public CompletionStage<?> remove(Caller caller, Protocol protocol) {
        return commands.deleteUser(caller, protocol.anonymousUser(), User::getAnonymous);
    }

    /** Returns the protocols that have an anonymous role. */
    public CompletionStage<Map<Protocol, String>> list(Caller caller) {
        return commands.read(caller, Need.ROOT, accounts -> {
            Map<Protocol, String> roles = new EnumMap<>(Protocol.class);
            for (Protocol protocol : Protocol.values()) {
                User record = accounts.user(protocol.anonymousUser());
                if (record != null && record.getAnonymous() && record.getRolesCount() > 0) {
                    roles.put(protocol, record.getRoles(0));
                }
            }
            return roles;
        });
    }
}
