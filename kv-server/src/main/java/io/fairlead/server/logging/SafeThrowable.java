package io.fairlead.server.logging;

import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.StackTraceElementProxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A bounded copy of an exception, its causes and its suppressed exceptions, with {@linkplain LogText safe} messages. */
final class SafeThrowable implements IThrowableProxy {
    /** The first exceptions of a trace have the most useful frames. The JSON format puts all on one line. */
    private static final int DETAILED_EXCEPTIONS = 3;

    private static final int DETAILED_FRAMES = 32;
    private static final int BRIEF_FRAMES = 4;

    private final String className;
    private final @Nullable String message;
    private final StackTraceElementProxy[] frames;
    private final boolean isCyclic;
    private final @Nullable SafeThrowable cause;
    private final List<SafeThrowable> suppressed = new ArrayList<>();

    /** The number of exceptions in the trace up to and including this one's causes and suppressed exceptions. */
    private final int end;

    private SafeThrowable(IThrowableProxy original, int position) {
        className = original.getClassName();
        String text = original.getMessage();
        message = text == null ? null : LogText.clean(text, LogLimits.FIELD_CHARS);
        StackTraceElementProxy[] all = original.getStackTraceElementProxyArray();
        int maxFrames = position <= DETAILED_EXCEPTIONS ? DETAILED_FRAMES : BRIEF_FRAMES;
        frames = Arrays.copyOf(all, Math.min(all.length - original.getCommonFrames(), maxFrames));
        isCyclic = original.isCyclic();
        IThrowableProxy originalCause = original.getCause();
        cause = originalCause == null || LogLimits.EXCEPTIONS.isExceededBy(position + 1L)
                ? null
                : new SafeThrowable(originalCause, position + 1);
        int count = cause == null ? position : cause.end;
        for (IThrowableProxy other : original.getSuppressed()) {
            if (LogLimits.EXCEPTIONS.isExceededBy(count + 1L)) {
                break;
            }
            SafeThrowable copy = new SafeThrowable(other, count + 1);
            suppressed.add(copy);
            count = copy.end;
        }
        end = count;
    }

    static IThrowableProxy of(IThrowableProxy original) {
        return new SafeThrowable(original, 1);
    }

    @Override
    public @Nullable String getMessage() {
        return message;
    }

    @Override
    public String getClassName() {
        return className;
    }

    @Override
    public StackTraceElementProxy[] getStackTraceElementProxyArray() {
        return frames.clone();
    }

    @Override
    public int getCommonFrames() {
        return 0;
    }

    @Override
    public @Nullable IThrowableProxy getCause() {
        return cause;
    }

    @Override
    public IThrowableProxy[] getSuppressed() {
        return suppressed.toArray(IThrowableProxy[]::new);
    }

    @Override
    public boolean isCyclic() {
        return isCyclic;
    }
}
