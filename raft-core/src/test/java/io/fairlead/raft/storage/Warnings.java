package io.fairlead.raft.storage;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;

/** Captures the log output of an action. */
final class Warnings {
    private Warnings() {}

    interface Action {
        void run() throws IOException;
    }

    static String during(Action action) throws IOException {
        ByteArrayOutputStream said = new ByteArrayOutputStream();
        PrintStream before = System.err;
        System.setErr(new PrintStream(said, true, UTF_8));
        try {
            action.run();
        } finally {
            System.setErr(before);
        }
        return said.toString(UTF_8);
    }
}
