package io.fairlead.cli.kvctl.zookeeper;

import static io.fairlead.cli.kvctl.zookeeper.DataFiles.formatZxid;
import static io.fairlead.cli.kvctl.zookeeper.DataFiles.zxidOf;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.cli.kvctl.output.ProgressBar;
import io.fairlead.cli.kvctl.output.Terminal;
import io.fairlead.kv.tree.TreePaths;
import io.fairlead.server.common.Json;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/** Rebuilds ZooKeeper's last state from its newest intact snapshot and the transactions after it. */
public final class SourceLoader {
    private static final String REMEDY = "\n  copy the files again from a stopped server or use those of another"
            + " server; --no-log imports the snapshot alone";

    private final DataFiles files;
    private final Terminal terminal;
    private final ObjectNode description = Json.MAPPER.createObjectNode();

    /** The highest zxid that ZooKeeper is known to have reached. */
    private long reachedZxid;

    /**
     * The ZooKeeper state that was loaded from its files.
     *
     * @param afterZxid the first zxid of the next epoch, which exceeds every zxid that clients have seen
     * @param description which files were read, for the preview
     */
    public record Source(SourceTree tree, long afterZxid, ObjectNode description) {}

    public SourceLoader(DataFiles files, Terminal terminal) {
        this.files = files;
        this.terminal = terminal;
    }

    public Source load(boolean withLog) throws IOException {
        SourceTree tree = readNewestSnapshot(withLog);
        if (withLog) {
            replayTransactionLog(tree);
        } else {
            terminal.warn("Warning: the log is not read. Later writes are missing"
                    + (tree.snapshotEndZxid > tree.zxid
                            ? ", and so are some of those that were made while the snapshot was written."
                            : "."));
        }
        for (var entry : tree.nodes().entrySet()) {
            if (!tree.nodes().containsKey(TreePaths.parent(entry.getKey())) || entry.getValue().acl == null) {
                throw new IOException("the files do not contain the parent or the ACL of " + entry.getKey()
                        + "\n  import the snapshot with its transaction log, or use the files of another server");
            }
        }
        checkDigest(tree);
        long highest = Stream.concat(files.snapshots().stream(), files.logs().stream())
                .mapToLong(DataFiles::zxidOf)
                .reduce(Math.max(tree.zxid, tree.snapshotEndZxid), Math::max);
        long epoch = Math.min(Math.max(files.epoch(), highest >>> 32) + 1, Integer.MAX_VALUE);
        return new Source(tree, epoch << 32, description.put("lastZxid", formatZxid(tree.zxid)));
    }

    private SourceTree readNewestSnapshot(boolean withLog) throws IOException {
        for (int i = files.snapshots().size() - 1; i >= 0; i--) {
            Path file = files.snapshots().get(i);
            long zxid = zxidOf(file);
            // A zxid whose counter is 0 marks the start of an epoch, and has no transaction in the log.
            if ((int) zxid != 0) {
                reachedZxid = Math.max(reachedZxid, zxid);
            }
            InputStream opened = openWithProgressBar(file);
            try (InputStream in = opened) {
                SourceTree tree = SnapshotReader.read(in, zxid);
                description.put("snapshot", file.toString());
                return tree;
            } catch (IOException e) {
                terminal.warn("Warning: skipping " + file + ": " + e.getMessage());
            }
        }
        // Releases before 3.5 write no snapshot at their first start.
        long first = files.logs().isEmpty() ? 0 : zxidOf(files.logs().get(0));
        if (withLog && (first == 1 || first == (1L << 32) + 1)) {
            description.put("snapshot", "none");
            return SourceTree.withBuiltInZnodes();
        }
        throw new IOException("no intact snapshot in " + files.directory()
                + "\n  name ZooKeeper's dataDir, its zoo.cfg, or a snapshot file");
    }

    private void replayTransactionLog(SourceTree tree) throws IOException {
        List<Path> logs = files.logs();
        if (logs.isEmpty()) {
            throw new IOException("no transaction log in " + files.logDirectory() + "\n  name ZooKeeper's dataLogDir"
                    + " with --log-dir, or add --no-log to import the snapshot without the writes after it");
        }
        if (files.snapshots().stream().anyMatch(file -> zxidOf(file) < 0)) {
            throw new IOException("the name of the snapshot does not say where the log continues\n"
                    + "  restore the name snapshot.ZXID, or add --no-log");
        }
        TransactionReplay replay = new TransactionReplay(tree);
        for (int i = 0; i < logs.size(); i++) {
            if (i + 1 == logs.size() || zxidOf(logs.get(i + 1)) > tree.zxid + 1) {
                replayTransactionLog(logs.get(i), replay);
            }
        }
        long reached = Math.max(reachedZxid, (int) tree.snapshotEndZxid == 0 ? 0 : tree.snapshotEndZxid);
        if (tree.zxid < reached) {
            throw new IOException("the log in " + files.logDirectory() + " ends at zxid " + formatZxid(tree.zxid)
                    + ", but ZooKeeper had reached " + formatZxid(reached) + REMEDY);
        }
        description.put("transactions", replay.appliedCount());
        if (replay.appliedCount() > 0) {
            description.put(
                    "lastTime",
                    Instant.ofEpochMilli(replay.lastTransactionTimeMillis()).toString());
        }
    }

    private void replayTransactionLog(Path file, TransactionReplay replay) throws IOException {
        InputStream opened = openWithProgressBar(file);
        boolean isTorn;
        try (InputStream in = opened) {
            replay.requireNoZxidGap(zxidOf(file));
            LogReader log = new LogReader(in);
            for (byte[] record = log.next(); record != null; record = log.next()) {
                replay.apply(record);
            }
            isTorn = log.endedWithTornWrite();
        } catch (IOException e) {
            throw new IOException(file + ": " + e.getMessage() + REMEDY, e);
        }
        if (isTorn) {
            terminal.warn("Warning: " + file + " ends with an incomplete transaction, which is ignored.");
        }
    }

    /**
     * Compares the tree with ZooKeeper's recorded digest. As in ZooKeeper, a mismatch is only a warning, because a
     * server's charset can also cause it.
     */
    private void checkDigest(SourceTree tree) {
        boolean matches = tree.recordedDigest.isPresent() && tree.recordedDigest.getAsLong() == tree.computeDigest();
        description.put("digest", tree.recordedDigest.isEmpty() ? "not recorded" : matches ? "matches" : "differs");
        if (tree.recordedDigest.isPresent() && !matches) {
            terminal.warn("Warning: the znodes differ from ZooKeeper's digest at zxid " + formatZxid(tree.zxid)
                    + ". A log file may be missing; try the files of another server.");
        }
    }

    /** Opens a file, and shows a progress bar until the stream is closed. */
    private InputStream openWithProgressBar(Path file) throws IOException {
        ProgressBar progress = new ProgressBar(terminal, "read " + file.getFileName(), Files.size(file));
        return new FilterInputStream(Files.newInputStream(file)) {
            private long done;

            @Override
            public int read(byte[] target, int offset, int length) throws IOException {
                int count = in.read(target, offset, length);
                done += Math.max(0, count);
                progress.update(done);
                return count;
            }

            @Override
            public void close() throws IOException {
                progress.close();
                in.close();
            }
        };
    }
}
