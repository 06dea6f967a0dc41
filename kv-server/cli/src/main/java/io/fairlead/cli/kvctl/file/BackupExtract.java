package io.fairlead.cli.kvctl.file;

import com.google.protobuf.ByteString;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvRestore;
import io.fairlead.kv.proto.KeyValue;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Selected keys of a backup, as they were at one revision. They are kept on disk, because they can exceed the heap. */
public final class BackupExtract implements AutoCloseable {
    private final TemporaryIndex index;
    private KvRestore.Content content = new KvRestore.Content(0, 0);
    private long revision;

    /** The first deletion after the last write, or 0. Deleting a namespace can take several revisions. */
    private long firstDeletion;

    /** Receives the entries of an extract. */
    public interface Visitor {
        void visit(KeyValue entry) throws IOException;
    }

    public BackupExtract() throws IOException {
        index = new TemporaryIndex();
    }

    /**
     * Verifies a backup, and extracts the selected keys.
     *
     * @param wantedRevision 0 for the newest
     */
    public void read(Path file, boolean needsDigest, long wantedRevision, Predicate<ByteString> selection)
            throws IOException {
        content = KvRestore.readChanges(file, needsDigest, (changed, entry, isDeletion) -> {
            if ((wantedRevision != 0 && changed > wantedRevision) || !selection.test(entry.getKey())) {
                return;
            }
            if (isDeletion) {
                index.remove(entry.getKey().toByteArray());
                firstDeletion = firstDeletion == 0 ? changed : firstDeletion;
            } else {
                index.put(entry.getKey().toByteArray(), entry.toByteArray());
                firstDeletion = 0;
            }
        });
        revision = wantedRevision == 0 ? content.newest() : wantedRevision;
        if (revision < content.oldest() || revision > content.newest()) {
            throw new IOException("the backup does not contain revision " + revision + ": it has revisions "
                    + content.oldest() + " to " + content.newest());
        }
    }

    public long revision() {
        return revision;
    }

    public @Nullable KeyValue find(KeyRange key) throws IOException {
        byte[] entry = index.get(key.from());
        return entry == null ? null : KeyValue.parseFrom(entry);
    }

    /** Visits the entries in key order. */
    public void forEach(Visitor visitor) throws IOException {
        index.forEach(entry -> visitor.visit(KeyValue.parseFrom(entry)));
    }

    /** Returns the failure for a selection that matches nothing. It names the revision before a deletion, if it can. */
    public CommandException notFound(String what) {
        return new CommandException(
                CommandException.FAILED,
                "nothing was changed: the backup has no " + what + " at revision " + revision + "\n  "
                        + (firstDeletion > content.oldest()
                                ? "for the state before the deletion, use --revision " + (firstDeletion - 1)
                                : "check the name and any --prefix or --group, or use another backup"));
    }

    @Override
    public void close() {
        index.close();
    }
}
