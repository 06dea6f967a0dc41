package io.fairlead.chaos.join;

import io.fairlead.raft.message.AppendEntries;
import io.fairlead.raft.message.EntryKind;
import io.fairlead.raft.message.LeaderAnswer;
import io.fairlead.raft.message.RaftMessage;
import java.lang.reflect.Method;
import java.util.Objects;

/** Names messages, so that each step of a membership change is counted separately. */
final class MessageNames {
    // The library does not export its administrative messages, and a second decoder could become outdated unnoticed.
    private static final Method DECODE = findMethod("AdminMessage", "decode", byte[].class);
    private static final Method TOKEN = findMethod("AdminMessage", "token");
    private static final Method TERM = findMethod("AdminMessage$Token", "term");
    private static final Method KIND = findMethod("AdminMessage$Request", "kind");
    private static final Method STATE = findMethod("AdminMessage$Reply", "state");

    private MessageNames() {}

    static String of(RaftMessage message) {
        if (message instanceof AppendEntries append
                && append.entries().stream().anyMatch(entry -> entry.kind() == EntryKind.CONFIGURATION)) {
            return "AppendEntries with a configuration";
        }
        if (message instanceof LeaderAnswer envelope) {
            byte[] content = new byte[envelope.content().remaining()];
            envelope.content().duplicate().get(content);
            return "LeaderAnswer" + describe(content);
        }
        return message.getClass().getSimpleName();
    }

    static String ofCall(byte[] content) {
        return "call" + describe(content);
    }

    private static String describe(byte[] content) {
        try {
            Object message = DECODE.invoke(null, (Object) content);
            if (message == null) {
                return "";
            }
            if (STATE.getDeclaringClass().isInstance(message)) {
                return " reply " + STATE.invoke(message);
            }
            boolean hasToken = !Objects.equals(TERM.invoke(TOKEN.invoke(message)), 0L);
            return " request " + KIND.invoke(message) + (hasToken ? " with token" : "");
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Method findMethod(String type, String name, Class<?>... parameters) {
        try {
            Method method = Class.forName("io.fairlead.raft.runtime." + type).getDeclaredMethod(name, parameters);
            method.setAccessible(true);
            return method;
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }
}
