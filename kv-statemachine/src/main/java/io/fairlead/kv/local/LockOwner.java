package io.fairlead.kv.local;

import com.google.protobuf.ByteString;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The value of a key in the queue of a lock: the time, a space, and the instance.
 *
 * @param instance names the process that has made the request; empty if an earlier release has
 * @param requestedMillis the time of the request on that process's clock; 0 if it is not known
 */
public record LockOwner(String instance, long requestedMillis) {
    private static final Pattern FORMAT = Pattern.compile("([0-9]{1,15}) (.*)", Pattern.DOTALL);

    /** Parses any value. */
    public static LockOwner parse(ByteString value) {
        Matcher matcher = FORMAT.matcher(value.toStringUtf8());
        return matcher.matches()
                ? new LockOwner(matcher.group(2), Long.parseLong(matcher.group(1)))
                : new LockOwner("", 0);
    }

    ByteString encode() {
        return ByteString.copyFromUtf8(requestedMillis + " " + instance);
    }
}
