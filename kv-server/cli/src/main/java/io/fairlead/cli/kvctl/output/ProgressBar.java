package io.fairlead.cli.kvctl.output;

import java.util.Locale;
import java.util.concurrent.TimeUnit;

/** Shows the progress of a long operation on standard error. It prints nothing unless standard error is a terminal. */
public final class ProgressBar implements AutoCloseable {
    private static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final int WIDTH = 30;

    private final Terminal terminal;
    private final String label;
    private final long total;
    private final long startNanos = System.nanoTime();
    private long drawnNanos = startNanos - PERIOD_NANOS;

    /**
     * Creates a progress bar.
     *
     * @param label a short label
     * @param total the total amount of work, or 0 if it is unknown
     */
    public ProgressBar(Terminal terminal, String label, long total) {
        this.terminal = terminal;
        this.label = label;
        this.total = total;
    }

    /** Updates the bar with the total amount of work completed so far. */
    public void update(long done) {
        long now = System.nanoTime();
        if (terminal.isStderrTty() && now - drawnNanos >= PERIOD_NANOS) {
            drawnNanos = now;
            terminal.err().print("\r\u001b[K" + render(done, now - startNanos));
            terminal.err().flush();
        }
    }

    private String render(long done, long nanos) {
        if (total <= 0) {
            return String.format(Locale.ROOT, "%s  %,d", label, done);
        }
        double part = Math.min(1, (double) done / total);
        int filled = (int) (part * WIDTH);
        String bar = "#".repeat(filled) + "-".repeat(WIDTH - filled);
        long left = done == 0 ? 0 : (long) (nanos * (1 - part) / Math.max(part, 1e-9));
        return String.format(
                Locale.ROOT,
                "%s [%s] %3.0f%%  %d s left",
                label,
                bar,
                part * 100,
                TimeUnit.NANOSECONDS.toSeconds(left));
    }

    /** Erases the progress bar, so that the command's result can be printed in its place. */
    @Override
    public void close() {
        if (terminal.isStderrTty()) {
            terminal.err().print("\r\u001b[K");
            terminal.err().flush();
        }
    }
}
