package io.fairlead.cli.kvctl.command;

import com.google.protobuf.ByteString;
import io.fairlead.cli.kvctl.client.ClientStream;
import io.fairlead.cli.kvctl.client.ClusterClient;
import io.fairlead.cli.kvctl.client.RequestRange;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.cli.kvctl.common.LosslessUtf8;
import io.fairlead.kv.proto.DeleteRangeRequest;
import io.fairlead.kv.proto.Event;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.PutResponse;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RangeResponse;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.proto.TxnResponse;
import io.fairlead.kv.proto.WatchCreateRequest;
import io.fairlead.kv.proto.WatchRequest;
import io.fairlead.kv.proto.WatchResponse;
import java.io.File;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements the {@code kvctl make-mirror} command. */
@Command(
        name = "make-mirror",
        description = "Mirrors keys to another cluster. Copies the existing keys and then every change, until the"
                + " command is interrupted. Prints the number of copied changes, at most every 30 seconds.",
        footer = {
            "  kvctl make-mirror --prefix /config/ 10.1.0.1:2379",
            "  kvctl make-mirror --prefix /config/ --dest-prefix /copy/ https://10.1.0.1:2379 --dest-cacert ca.crt"
        })
public final class MakeMirrorCommand implements Runnable {
    private static final int PAGE = 1000;
    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final CommandContext session;
    private final ReviewRecordFilter reviewRecords = new ReviewRecordFilter();
    private long copied;
    private long reportedNanos = System.nanoTime();

    @Parameters(paramLabel = "ENDPOINT", description = "Client address of a member of the destination cluster.")
    private String destination = "";

    @Option(
            names = "--prefix",
            paramLabel = "PREFIX",
            defaultValue = "",
            description = "Mirror only keys with this prefix. Default: all keys.")
    private String prefix = "";

    @Option(
            names = "--dest-prefix",
            paramLabel = "PREFIX",
            description = "Replace --prefix with this prefix in the destination cluster.")
    private @Nullable String newPrefix;

    @Option(names = "--no-dest-prefix", description = "Remove --prefix from the keys in the destination cluster.")
    private boolean noPrefix;

    @Option(
            names = "--rev",
            paramLabel = "REV",
            description = "Skip the initial copy and mirror changes from this revision on. Use it to resume a mirror.")
    private long revision;

    @Option(
            names = "--max-txn-ops",
            paramLabel = "N",
            defaultValue = "128",
            description = "Maximum number of operations per transaction in the destination cluster. The changes of"
                    + " one revision are copied in one transaction, up to this limit. Default: 128.")
    private int maxTxnOps;

    @Option(
            names = "--dest-cacert",
            paramLabel = "FILE",
            description = "CA certificates for verifying the destination's TLS certificate.")
    private @Nullable File caFile;

    @Option(
            names = "--dest-cert",
            paramLabel = "FILE",
            description = "Client certificate for mutual TLS with the destination.")
    private @Nullable File certificate;

    @Option(names = "--dest-key", paramLabel = "FILE", description = "Private key of the certificate in --dest-cert.")
    private @Nullable File key;

    @Option(
            names = "--dest-insecure-transport",
            arity = "0..1",
            fallbackValue = "true",
            defaultValue = "true",
            paramLabel = "true|false",
            description = "If true, an ENDPOINT that has no URL scheme uses no TLS, unless a certificate is set. If"
                    + " false, it uses TLS. Default: true.")
    private boolean insecureTransport;

    @Option(
            names = "--dest-user",
            paramLabel = "NAME[:PASSWORD]",
            description = "User to authenticate as in the destination cluster.")
    private @Nullable String user;

    @Option(names = "--dest-password", paramLabel = "PASSWORD", description = "Password of the user in --dest-user.")
    private @Nullable String password;

    public MakeMirrorCommand(CommandContext session) {
        this.session = session;
    }

    @Override
    public void run() {
        if (noPrefix && newPrefix != null) {
            throw CommandException.badArguments(
                    "`--dest-prefix` and `--no-dest-prefix` cannot be set at the same time, choose one");
        }
        try (ClusterClient other = new ClusterClient(destinationOptions().clientConfig(session.terminal()))) {
            mirrorChanges(other, revision > 0 ? revision : copyExistingKeys(other) + 1);
        }
        throw new CommandException(
                CommandException.FAILED,
                "mirroring stopped: the source cluster ended the watch; run the command again");
    }

    /** Returns the connection options for the destination cluster. Only the timeouts are shared with the source. */
    private GlobalOptions destinationOptions() {
        GlobalOptions own = session.options();
        GlobalOptions other = new GlobalOptions();
        other.endpoints = List.of(destination);
        other.caFile = caFile;
        other.certificate = certificate;
        other.key = key;
        other.insecureTransport = insecureTransport;
        other.user = user;
        other.password = password;
        other.dialTimeout = own.dialTimeout;
        other.commandTimeout = own.commandTimeout;
        return other;
    }

    /** Copies the existing keys as of one revision, and returns that revision. */
    private long copyExistingKeys(ClusterClient other) {
        RequestRange range = RequestRange.ofPrefix(LosslessUtf8.encode(prefix));
        long asOf = 0;
        ByteString from = range.key();
        while (true) {
            RangeResponse page = session.client()
                    .callIdempotent(
                            "etcdserverpb.KV/Range",
                            RangeRequest.newBuilder()
                                    .setKey(from)
                                    .setRangeEnd(range.end())
                                    .setRevision(asOf)
                                    .setLimit(PAGE)
                                    .build(),
                            RangeResponse.parser());
            asOf = asOf == 0 ? page.getHeader().getRevision() : asOf;
            for (KeyValue kv : page.getKvsList()) {
                if (reviewRecords.skips(destinationKey(kv.getKey()), session.terminal())) {
                    continue;
                }
                PutResponse unused =
                        other.callAtMostOnce("etcdserverpb.KV/Put", toPutRequest(kv), PutResponse.parser());
                recordCopied(1);
            }
            if (!page.getMore()) {
                return asOf;
            }
            from = page.getKvs(page.getKvsCount() - 1).getKey().concat(RequestRange.OPEN);
        }
    }

    private PutRequest toPutRequest(KeyValue kv) {
        return PutRequest.newBuilder()
                .setKey(destinationKey(kv.getKey()))
                .setValue(kv.getValue())
                .build();
    }

    private ByteString destinationKey(ByteString key) {
        if (newPrefix == null && !noPrefix) {
            return key;
        }
        ByteString rest = key.substring(LosslessUtf8.encode(prefix).size());
        return newPrefix == null ? rest : LosslessUtf8.encode(newPrefix).concat(rest);
    }

    private void mirrorChanges(ClusterClient other, long from) {
        RequestRange range = RequestRange.ofPrefix(LosslessUtf8.encode(prefix));
        try (ClientStream<WatchResponse> watch =
                session.client().openStream("etcdserverpb.Watch/Watch", WatchResponse.parser())) {
            watch.send(WatchRequest.newBuilder()
                    .setCreateRequest(WatchCreateRequest.newBuilder()
                            .setKey(range.key())
                            .setRangeEnd(range.end())
                            .setStartRevision(from))
                    .build());
            for (WatchResponse changes = watch.awaitNextResponse();
                    changes != null;
                    changes = watch.awaitNextResponse()) {
                if (changes.getCompactRevision() > 0) {
                    throw new CommandException(
                            CommandException.FAILED,
                            "etcdserver: mvcc: required revision has been compacted\n  restart the mirror"
                                    + " without --rev");
                }
                applyEvents(other, changes.getEventsList());
            }
        }
    }

    /**
     * Applies watch events to the destination, with one transaction per source revision, split at
     * {@code --max-txn-ops}.
     */
    private void applyEvents(ClusterClient other, List<Event> events) {
        List<RequestOp> batch = new ArrayList<>();
        long last = 0;
        for (Event event : events) {
            if (reviewRecords.skips(destinationKey(event.getKv().getKey()), session.terminal())) {
                continue;
            }
            long changed = event.getKv().getModRevision();
            if (batch.size() == maxTxnOps || (changed > last && !batch.isEmpty())) {
                writeBatchToDestination(other, batch);
            }
            last = changed;
            batch.add(toRequestOp(event));
        }
        if (!batch.isEmpty()) {
            writeBatchToDestination(other, batch);
        }
    }

    private RequestOp toRequestOp(Event event) {
        return event.getType() == Event.EventType.PUT
                ? RequestOp.newBuilder()
                        .setRequestPut(toPutRequest(event.getKv()))
                        .build()
                : RequestOp.newBuilder()
                        .setRequestDeleteRange(DeleteRangeRequest.newBuilder()
                                .setKey(destinationKey(event.getKv().getKey())))
                        .build();
    }

    private void writeBatchToDestination(ClusterClient other, List<RequestOp> batch) {
        TxnResponse unused = other.callAtMostOnce(
                "etcdserverpb.KV/Txn",
                TxnRequest.newBuilder().addAllSuccess(batch).build(),
                TxnResponse.parser());
        recordCopied(batch.size());
        batch.clear();
    }

    private void recordCopied(int more) {
        copied += more;
        if (System.nanoTime() - reportedNanos >= REPORT_NANOS) {
            reportedNanos = System.nanoTime();
            session.terminal().println(String.valueOf(copied));
            session.terminal().flush();
        }
    }
}
