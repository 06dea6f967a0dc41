package io.fairlead.server.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sets the log level by etcd's level names. */
public final class LogLevel {
    private static final Map<String, Level> LEVELS = new LinkedHashMap<>();

    static {
        LEVELS.put("debug", Level.DEBUG);
        LEVELS.put("info", Level.INFO);
        LEVELS.put("warn", Level.WARN);
        LEVELS.put("error", Level.ERROR);
        LEVELS.put("panic", Level.ERROR);
        LEVELS.put("fatal", Level.ERROR);
    }

    private LogLevel() {}

    /** The valid level names. */
    public static String names() {
        return String.join(", ", LEVELS.keySet());
    }

    /**
     * Sets the level of the root logger. An empty name changes nothing.
     *
     * @return whether there is such a level
     */
    public static boolean set(String name) {
        return name.isEmpty() || set(Logger.ROOT_LOGGER_NAME, name);
    }

    /**
     * Sets the level of one logger, and of those below it that have none of their own.
     *
     * @return whether there is such a level
     */
    public static boolean set(String logger, String name) {
        Level level = LEVELS.get(name.toLowerCase(Locale.ROOT));
        if (level != null && LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
            context.getLogger(logger).setLevel(level);
        }
        return level != null;
    }
}
