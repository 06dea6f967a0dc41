package io.fairlead.cli.kvctl.command;

import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.cli.kvctl.file.FileErrors;
import io.fairlead.cli.kvctl.file.TempPath;
import io.fairlead.cli.kvctl.output.CommandResult;
import io.fairlead.cli.kvctl.output.FieldPrinter;
import io.fairlead.cli.kvctl.output.GoJson;
import io.fairlead.cli.kvctl.output.Table;
import io.fairlead.cli.kvctl.output.Terminal;
import io.fairlead.kv.KvOptions;
import io.fairlead.kv.KvRestore;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.KvStateMachine;
import io.fairlead.kv.proto.HashKVResponse;
import io.fairlead.kv.proto.ResponseHeader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements the {@code kvctl hashkv} command. */
@Command(
        name = "hashkv",
        description = "Prints the hash of the key history in a snapshot or an etcd data directory. The hash is the"
                + " same as that of 'kvctl endpoint hashkv': equal hashes at a revision mean equal keys.",
        footer = {"  kvctl hashkv now.db", "  kvctl hashkv now.db --rev 42", "  kvctl endpoint hashkv --rev 42"})
public final class HashKvCommand implements Runnable {
    private final CommandContext session;

    @Parameters(
            index = "0",
            paramLabel = "FILE",
            description = "A snapshot file, or the data directory of a stopped etcd member.")
    @Nullable Path file;

    @Option(
            names = "--rev",
            paramLabel = "REV",
            description = "Hash the history up to this revision. Default: the latest revision.")
    long revision;

    public HashKvCommand(CommandContext session) {
        this.session = session;
    }

    @Override
    public void run() {
        try {
            Path store = Files.createTempDirectory("kvctl-hashkv-");
            try (TempPath draft = new TempPath(store)) {
                session.print(new HashResult(restoreAndComputeHash(Objects.requireNonNull(file), draft.path())));
            }
        } catch (IOException e) {
            throw new CommandException(CommandException.FAILED, FileErrors.describe(e));
        }
    }

    private HashKVResponse restoreAndComputeHash(Path source, Path store) throws IOException {
        KvRestore.restore(source, new KvRestore.Terms(0, 0, false), store);
        KvStateMachine machine = KvStateMachine.open(
                store, KvOptions.forHeap(Runtime.getRuntime().maxMemory()));
        try {
            KvResult result = machine.store().hashKv(revision);
            if (result.isError()) {
                throw new CommandException(CommandException.FAILED, result.errorMessage());
            }
            return result.toMessage(ResponseHeader.getDefaultInstance(), HashKVResponse.parser());
        } finally {
            machine.closeWithoutFlush();
        }
    }

    /** The hash, as etcdutl prints it. */
    private record HashResult(HashKVResponse restoreAndComputeHash) implements CommandResult {
        @Override
        public void printSimple(Terminal terminal) {
            toTable().printSimple(terminal);
        }

        @Override
        public Table toTable() {
            return new Table("hash", "hash revision", "compact revision")
                    .addRow(
                            Integer.toUnsignedString(restoreAndComputeHash.getHash()),
                            String.valueOf(restoreAndComputeHash.getHashRevision()),
                            String.valueOf(restoreAndComputeHash.getCompactRevision()));
        }

        @Override
        public void printFields(FieldPrinter fields) {
            fields.printValue("Hash", Integer.toUnsignedString(restoreAndComputeHash.getHash()));
            fields.printValue("Hash revision", restoreAndComputeHash.getHashRevision());
            fields.printValue("Compact revision", restoreAndComputeHash.getCompactRevision());
        }

        @Override
        public Object toJson() {
            return GoJson.newObject(
                    "hash", Integer.toUnsignedLong(restoreAndComputeHash.getHash()),
                    "hashRevision", restoreAndComputeHash.getHashRevision(),
                    "compactRevision", restoreAndComputeHash.getCompactRevision());
        }
    }
}
