package io.fairlead.server;

import io.fairlead.server.bootstrap.ClusterDiscovery;
import io.fairlead.server.logging.LogLevel;
import io.fairlead.server.logging.LogOutputs;
import io.fairlead.server.settings.Program;
import io.fairlead.server.settings.ServerConfigParser;
import io.fairlead.server.settings.Setting;
import io.fairlead.server.settings.SettingSources;
import io.fairlead.server.settings.SettingValues;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Parses options into a configuration. Logging options take effect immediately, also for warnings about other options.
 */
public final class Settings {
    private static final Logger LOG = LoggerFactory.getLogger(Settings.class);

    private Settings() {}

    /**
     * Parses options in the command-line syntax of {@code bin/kv-server}. With {@code --discovery-endpoints} and an
     * unused data directory, waits until all initial members have registered.
     *
     * @throws StartException if an option is invalid, or the options only request help; the message says which
     */
    public static ServerConfig parse(String... options) {
        ServerConfig config = read(options, Map.of());
        if (config == null) {
            throw new StartException("these options only print help or the version and do not configure a server: "
                    + String.join(" ", options));
        }
        return config;
    }

    /** Reads the settings of {@code bin/kv-server}. */
    static @Nullable ServerConfig read(String[] arguments, Map<String, String> environment) {
        return read(Program.KV_SERVER, arguments, environment);
    }

    /**
     * Reads the settings. Throws an exception with a one-line message for the user if they are invalid.
     *
     * @return null if help or version was asked for, and printed
     */
    static @Nullable ServerConfig read(Program program, String[] arguments, Map<String, String> environment) {
        List<String> notes = new ArrayList<>();
        SettingValues values =
                SettingSources.read(program, arguments, environment, notes).orElse(null);
        if (values == null) {
            return null;
        }
        if (usesLogback()) {
            setUpLog(values);
        }
        notes.forEach(LOG::warn);
        return ClusterDiscovery.resolve(values, ServerConfigParser.read(values));
    }

    /** An application that embeds a server may use another logging library, which it configures itself. */
    private static boolean usesLogback() {
        return LoggerFactory.getILoggerFactory().getClass().getName().startsWith("ch.qos.logback.");
    }

    private static void setUpLog(SettingValues values) {
        String level = values.text(Setting.LOG_LEVEL);
        if (!LogLevel.set(values.isSet(Setting.LOG_LEVEL) ? level : "")) {
            throw new StartException("--log-level is '" + level + "', must be one of " + LogLevel.names());
        }
        String format = values.text(Setting.LOG_FORMAT);
        if (!format.equals("json") && !format.equals("console")) {
            throw new StartException("--log-format is '" + format + "', must be json or console");
        }
        try {
            LogOutputs.set(format, values.list(Setting.LOG_OUTPUTS));
        } catch (IOException e) {
            throw new StartException("--log-outputs: cannot write the log file: " + e.getMessage(), e);
        }
    }
}
