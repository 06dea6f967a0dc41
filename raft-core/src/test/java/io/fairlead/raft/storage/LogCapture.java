package io.fairlead.raft.storage;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;

/** Captures the log output of an action. */
final class LogCapture {
    private LogCapture() {}

    interface Action {
        void run() throws IOException;
    }

    static String captureOutput(Action action) throws IOException {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        PrintStream before = System.err;
        System.setErr(new PrintStream(output, true, UTF_8));
        try {
            action.run();
        } finally {
            System.setErr(before);
        }
        return output.toString(UTF_8);
    }
}
