package io.fairlead.server.bootstrap;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KvCommand;
import io.fairlead.kv.KvOptions;
import io.fairlead.kv.KvStateMachine;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.raft.spi.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Damages the store of a stopped member. */
public final class StoreFaults {
    private StoreFaults() {}

    /** Truncates all table files, so that the store cannot be opened. */
    public static void truncateTables(Path store) throws IOException {
        try (Stream<Path> files = Files.walk(store)) {
            for (Path table :
                    files.filter(file -> file.toString().endsWith(".sst")).toList()) {
                Files.write(table, new byte[10]);
            }
        }
    }

    /**
     * Writes directly to the store at the next log index, so that the member later skips the real entry at that index.
     */
    public static void putBypassingLog(Path store, String key, String value) {
        KvStateMachine machine = KvStateMachine.open(store, KvOptions.defaults());
        PutRequest put = PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFromUtf8(value))
                .build();
        machine.apply(new Command(
                machine.store().appliedIndex() + 1,
                1,
                KvCommand.encode(KvCommand.Kind.PUT, KvCommand.Origin.NONE, put),
                false));
        machine.close();
    }
}
