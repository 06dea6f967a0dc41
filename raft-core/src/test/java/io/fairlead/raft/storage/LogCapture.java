package io.fairlead.raft.storage;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;

/** Captures the log output of an action, without what the threads of other tests log meanwhile. */
final class LogCapture {
    private LogCapture() {}

    interface Action {
        void run() throws IOException;
    }

    static String captureOutput(Action action) throws IOException {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        PrintStream before = System.err;
        Thread caller = Thread.currentThread();
        System.setErr(new PrintStream(output, true, UTF_8) {
            @Override
            public void write(byte[] bytes, int offset, int length) {
                if (Thread.currentThread().equals(caller)) {
                    super.write(bytes, offset, length);
                } else {
                    before.write(bytes, offset, length);
                }
            }
        });
        try {
            action.run();
        } finally {
            System.setErr(before);
        }
        return output.toString(UTF_8);
    }
}
