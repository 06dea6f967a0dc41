package io.fairlead.cli.kvctl.command;

import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.cli.kvctl.common.LosslessUtf8;
import io.fairlead.kv.proto.LockRequest;
import io.fairlead.kv.proto.LockResponse;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RangeResponse;
import java.lang.ProcessBuilder.Redirect;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements the {@code kvctl lock} command. */
@Command(
        name = "lock",
        customSynopsis = "kvctl lock [OPTIONS] NAME [-- COMMAND...]",
        description = {
            "Acquires a distributed lock and holds it until the command is interrupted.",
            "If COMMAND is given, holds the lock while COMMAND runs and exits with its exit status."
        },
        footer = {"  kvctl lock nightly-backup", "  kvctl lock nightly-backup -- ./backup.sh --full"})
public final class LockCommand implements Callable<Integer> {
    private final CommandContext session;
    private final List<String> programArguments;

    @Parameters(index = "0", paramLabel = "NAME", description = "The name of the lock, which is used as a key prefix.")
    private String name = "";

    @Parameters(
            index = "1..*",
            arity = "0..*",
            paramLabel = "COMMAND",
            description = "The program to run while the lock is held, with its arguments.")
    private List<String> command = new ArrayList<>();

    @Option(
            names = "--ttl",
            paramLabel = "SECONDS",
            defaultValue = "10",
            description =
                    "TTL of the lock's lease. If this process dies, the lock is released after this time. Default: 10.")
    private long ttl;

    /**
     * Creates the command.
     *
     * @param programArguments the arguments after {@code --}
     */
    public LockCommand(CommandContext session, List<String> programArguments) {
        this.session = session;
        this.programArguments = programArguments;
    }

    @Override
    public Integer call() {
        command.addAll(programArguments);
        try (SessionLease lease = SessionLease.grant(session, ttl)) {
            LockResponse lock = session.client()
                    .callWithoutTimeout(
                            "v3lockpb.Lock/Lock",
                            LockRequest.newBuilder()
                                    .setName(LosslessUtf8.encode(name))
                                    .setLease(lease.id())
                                    .build(),
                            LockResponse.parser());
            if (!command.isEmpty()) {
                return Subprocess.run(
                        command,
                        Map.of(
                                "ETCD_LOCK_KEY", LosslessUtf8.decode(lock.getKey()),
                                "ETCD_LOCK_REV", String.valueOf(lock.getHeader().getRevision())),
                        Redirect.INHERIT);
            }
            RangeResponse held = session.client()
                    .callIdempotent(
                            "etcdserverpb.KV/Range",
                            RangeRequest.newBuilder().setKey(lock.getKey()).build(),
                            RangeResponse.parser());
            if (held.getKvsCount() == 0) {
                throw new CommandException(
                        CommandException.FAILED,
                        "lock lost on init\n  the key of the lock was deleted just after it was acquired");
            }
            session.print(new GetCommand(session).new RangeResult(held));
            lease.awaitLeaseLoss();
            throw new CommandException(
                    CommandException.FAILED, "session expired\n  the lease has ended, so the lock is no longer held");
        }
    }
}
