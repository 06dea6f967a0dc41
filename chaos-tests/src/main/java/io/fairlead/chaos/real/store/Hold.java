package io.fairlead.chaos.real.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/**
 * A period in which a member believed that it held a lock. The times are from {@link System#nanoTime}, which all
 * processes of a machine share on Linux and macOS.
 */
record Hold(String lock, String member, long token, long from, long until, End end) {
    /** Why the period ended. */
    enum End {
        /** The process was killed, or still holds the lock. */
        OPEN,
        /** The holder closed the lock or the store. */
        RELEASED,
        /** The holder was running, and was told of the loss. */
        TOLD,
        /** The holder was not running when it lost the lock, so the period ends when it last saw the lock as held. */
        PAUSED
    }

    /** Returns the file in which a member records its periods, so that they survive a kill. */
    static Path journal(Path dataDirectory, String kind) {
        return dataDirectory.resolveSibling(kind + "-holds.txt");
    }

    String toLine() {
        return lock + " " + member + " " + token + " " + from + " " + until + " " + end + "\n";
    }

    /** Reads the last record of each period from a journal, whose last line may be incomplete. */
    static Collection<Hold> read(Path journal) throws IOException {
        String text = Files.readString(journal);
        Map<String, Hold> latest = new HashMap<>();
        for (String line : text.substring(0, text.lastIndexOf('\n') + 1).lines().toList()) {
            String[] fields = line.split(" ", -1);
            Hold hold = new Hold(
                    fields[0],
                    fields[1],
                    Long.parseLong(fields[2]),
                    Long.parseLong(fields[3]),
                    Long.parseLong(fields[4]),
                    End.valueOf(fields[5]));
            latest.put(hold.lock + " " + hold.from, hold);
        }
        return latest.values();
    }
}
