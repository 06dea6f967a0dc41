package io.fairlead.server.logging;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The names of members and groups for log messages. The Raft library knows only their ids.
 *
 * <p>Does not depend on a logging library, because applications that embed a server choose their own.
 *
 * <p><b>Threads:</b> any. Names are the same for all servers of a process, as the log is.
 */
public final class KnownNames {
    /** Names are added to a message after it has been bounded and escaped. */
    private static final int MAX_NAME_CHARS = 64;

    private static final Map<Long, String> MEMBERS = new ConcurrentHashMap<>();
    private static final Map<Long, String> GROUPS = new ConcurrentHashMap<>();

    private KnownNames() {}

    /** Registers a member's name. */
    public static void registerMember(long id, String name) {
        if (!name.isEmpty()) {
            MEMBERS.put(id, LogText.escape(name.substring(0, Math.min(name.length(), MAX_NAME_CHARS))));
        }
    }

    /** Registers a group's name. */
    public static void registerGroup(long id, String name) {
        GROUPS.put(id, name);
    }

    static @Nullable String memberName(long id) {
        return MEMBERS.get(id);
    }

    static @Nullable String groupName(long id) {
        return GROUPS.get(id);
    }
}
