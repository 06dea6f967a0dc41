package io.fairlead.cli.raftlog;

import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.HardState;
import io.fairlead.raft.storage.LogInspector;
import io.fairlead.raft.storage.LogInspector.FooterInfo;
import io.fairlead.raft.storage.LogInspector.HeaderInfo;
import io.fairlead.raft.storage.LogInspector.SegmentInfo;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * {@code raftlog stat}: prints one line per segment and a summary. It reads only headers, footers and the newest
 * segment.
 */
@Command(
        name = "stat",
        mixinStandardHelpOptions = true,
        description = "Prints one line per segment and a summary of the log.")
final class StatCommand implements Callable<Integer> {
    @Mixin
    private final LogDirectoryMixin logs = new LogDirectoryMixin();

    @Override
    public Integer call() throws IOException {
        logs.forEachLog(this::print);
        return 0;
    }

    private void print(Path path, LogInspector log) throws IOException {
        PrintWriter out = logs.out();
        List<SegmentInfo> segments = log.listSegments();
        out.println(path);
        long bytes = 0;
        for (SegmentInfo segment : segments) {
            bytes += segment.bytes();
            HeaderInfo begin = segment.header();
            if (begin == null) {
                out.printf("  %s  %,d bytes  header cannot be read%n", segment.path(), segment.bytes());
            } else {
                print(segment, begin, log);
            }
        }
        out.printf("  segments=%d bytes=%,d%n", segments.size(), bytes);
        if (!segments.isEmpty() && segments.get(0).header() != null) {
            out.printf("  %s%n", segments.get(0).header().owner());
        }
    }

    private void print(SegmentInfo segment, HeaderInfo begin, LogInspector log) throws IOException {
        PrintWriter out = logs.out();
        out.printf(
                "  %s  %,d bytes  behind=%s batches=%d..",
                segment.path(), segment.bytes(), begin.prev(), begin.firstBatch());
        FooterInfo end = segment.footer();
        if (end != null) {
            out.printf("%d last=%s used=%,d sealed%n", end.lastBatch(), end.last(), end.bytes());
            return;
        }
        SegmentSummary summary = new SegmentSummary(begin);
        long used = log.visitBatches(segment, batch -> {
            summary.add(batch);
            return true;
        });
        out.printf(
                "%d last=%s term=%d vote=%x commit=%d used=%,d %s%n",
                summary.lastBatch,
                summary.last,
                summary.hardState.term(),
                summary.hardState.votedFor(),
                summary.hardState.commitIndex(),
                used,
                summary.closed ? "closed" : "open");
    }

    /** The log state that results from the batches of one segment. */
    private static final class SegmentSummary {
        private long lastBatch;
        private EntryId last;
        private HardState hardState;
        private boolean closed;

        SegmentSummary(HeaderInfo begin) {
            lastBatch = begin.firstBatch() - 1;
            last = begin.prev();
            hardState = begin.hardState();
        }

        void add(LogInspector.BatchInfo batch) {
            lastBatch = batch.number();
            closed = batch.closing();
            EntryId reset = batch.write().reset();
            if (reset != null) {
                last = reset;
            }
            List<Entry> entries = batch.write().entries();
            if (!entries.isEmpty()) {
                last = entries.get(entries.size() - 1).id();
            }
            HardState written = batch.write().hardState();
            if (written != null) {
                hardState = written;
            }
        }
    }
}
