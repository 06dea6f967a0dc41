package io.fairlead.cli.kvctl.client;

import com.google.protobuf.ByteString;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.cli.kvctl.common.LosslessUtf8;
import org.jspecify.annotations.Nullable;

/**
 * The key range that a command operates on.
 *
 * @param key the first key
 * @param end the exclusive end; empty for a single key
 */
public record RequestRange(ByteString key, ByteString end) {
    /** The lowest key. As a range end, it means after the last key. */
    public static final ByteString OPEN = ByteString.copyFrom(new byte[1]);

    /** Builds the range from a command's key arguments and its {@code --prefix} and {@code --from-key} options. */
    public static RequestRange of(String key, @Nullable String end, boolean prefix, boolean fromKey) {
        if (prefix && fromKey) {
            throw CommandException.badArguments(
                    "`--prefix` and `--from-key` cannot be set at the same time, choose one");
        }
        if (end != null && (prefix || fromKey)) {
            throw CommandException.badArguments(
                    "too many arguments, only accept one argument when `--prefix` or `--from-key` is set");
        }
        ByteString first = LosslessUtf8.encode(key);
        if (prefix) {
            return ofPrefix(first);
        }
        if (fromKey) {
            return new RequestRange(first.isEmpty() ? OPEN : first, OPEN);
        }
        return new RequestRange(first, end == null ? ByteString.EMPTY : LosslessUtf8.encode(end));
    }

    /** Returns the range of all keys with the given prefix. */
    public static RequestRange ofPrefix(ByteString prefix) {
        for (int last = prefix.size() - 1; last >= 0; last--) {
            if (prefix.byteAt(last) != -1) {
                ByteString next = ByteString.copyFrom(new byte[] {(byte) (prefix.byteAt(last) + 1)});
                return new RequestRange(prefix, prefix.substring(0, last).concat(next));
            }
        }
        return new RequestRange(prefix.isEmpty() ? OPEN : prefix, OPEN);
    }

    /** Returns whether the range has no upper bound. */
    public boolean isOpenEnded() {
        return end.equals(OPEN);
    }
}
