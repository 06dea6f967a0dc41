package io.fairlead.cli.raftlog;

import io.fairlead.raft.spi.Damage;
import io.fairlead.raft.storage.LogInspector;
import io.fairlead.raft.storage.LogInspector.VerificationResult;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code raftlog verify}: reads and checks an entire log, as a member does at startup. */
@Command(
        name = "verify",
        mixinStandardHelpOptions = true,
        description = "Checks a whole log for corruption, and prints the file, offset and index of a problem.",
        exitCodeListHeading = "Exit status:%n",
        exitCodeList = {"0:success", "1:a log is corrupt", "2:invalid arguments, or the files cannot be read"})
final class VerifyCommand implements Callable<Integer> {
    @Mixin
    private final LogDirectoryMixin logs = new LogDirectoryMixin();

    private int corruptLogs;

    @Override
    public Integer call() throws IOException {
        logs.forEachLog(this::verify);
        return corruptLogs > 0 ? 1 : 0;
    }

    private void verify(Path path, LogInspector log) throws IOException {
        PrintWriter out = logs.out();
        VerificationResult verdict = log.verify();
        Damage damage = verdict.damage();
        out.printf(
                "%s: %s%n  entries=%d..%d lastTerm=%d term=%d vote=%x commit=%d segments=%d lastBatch=%d %s%n",
                path,
                damage == null ? "ok" : "CORRUPT",
                verdict.beforeFirst().index() + 1,
                verdict.last().index(),
                verdict.last().term(),
                verdict.hardState().term(),
                verdict.hardState().votedFor(),
                verdict.hardState().commitIndex(),
                verdict.listSegments(),
                verdict.batches(),
                verdict.closed() ? "closed" : "open");
        verdict.corruptFooters()
                .forEach(file -> out.printf("  %s: the footer cannot be read; no entries are lost%n", file));
        if (damage != null) {
            corruptLogs++;
            out.printf(
                    "  %s%n  file=%s offset=%d firstLost=%d lastKnown=%d laterEntriesPossible=%b hardStateInDoubt=%b%n",
                    damage.description(),
                    damage.file(),
                    damage.offset(),
                    damage.firstIndex(),
                    damage.lastIndex(),
                    damage.openEnded(),
                    damage.hardStateInDoubt());
        }
    }
}
