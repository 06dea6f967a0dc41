package io.fairlead.server.logging;

import ch.qos.logback.classic.ClassicConstants;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.spi.ContextAwareBase;
import java.nio.charset.StandardCharsets;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The default Logback configuration of a server process, used if there is no configuration file. It equals
 * {@code conf/logback-example.xml}, but avoids parsing XML, which takes 20% of the startup time.
 */
public final class MemberLog extends ContextAwareBase implements Configurator {
    static final String PATTERN = "%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level %logger{0} %named%n";

    private static volatile boolean isEnabled;

    /** Enables this configuration, and routes all other diagnostics to it. Must be called before anything is logged. */
    public static void enable() {
        isEnabled = true;
        if (System.getProperty("java.util.logging.config.file") == null) {
            System.getProperties().putIfAbsent("java.util.logging.config.class", JavaLoggingBridge.class.getName());
        }
        if (Thread.getDefaultUncaughtExceptionHandler() == null) {
            Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> LoggerFactory.getLogger(Thread.class)
                    .error("uncaught exception: thread={}", thread.getName(), failure));
        }
    }

    @Override
    public ExecutionStatus configure(LoggerContext context) {
        if (!isEnabled) {
            return ExecutionStatus.INVOKE_NEXT_IF_ANY;
        }
        if (hasConfigFile()) {
            SafeEventFilter.install(context);
            return ExecutionStatus.INVOKE_NEXT_IF_ANY;
        }
        setUp(context);
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }

    /** Whether Logback would find a configuration file. */
    private static boolean hasConfigFile() {
        ClassLoader classes = MemberLog.class.getClassLoader();
        return System.getProperty(ClassicConstants.CONFIG_FILE_PROPERTY) != null
                || classes.getResource(ClassicConstants.TEST_AUTOCONFIG_FILE) != null
                || classes.getResource(ClassicConstants.AUTOCONFIG_FILE) != null;
    }

    static void setUp(LoggerContext context) {
        ConsoleAppender<ILoggingEvent> console = new ConsoleAppender<>();
        console.setContext(context);
        console.setName(LogOutputs.STDERR);
        console.setTarget("System.err");
        console.setEncoder(consoleEncoder(context));
        console.start();
        Repeats repeats = new Repeats();
        repeats.setContext(context);
        repeats.setName(LogOutputs.REPEATS);
        repeats.addAppender(console);
        repeats.start();
        context.getLogger("io.netty").setLevel(Level.WARN);
        // Warns in every container without a network interface. Netty needs the address only for the IDs of channels.
        context.getLogger("io.netty.util.internal.MacAddressUtil").setLevel(Level.ERROR);
        context.getLogger("io.vertx").setLevel(Level.WARN);
        // Logs malformed input and broken connections at ERROR, so any client could fill the disk.
        context.getLogger("io.vertx.core.net.impl.ConnectionBase").setLevel(Level.OFF);
        ch.qos.logback.classic.Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
        root.setLevel(Level.INFO);
        root.addAppender(repeats);
    }

    /** The encoder for human-readable lines, with member names. */
    static LayoutWrappingEncoder<ILoggingEvent> consoleEncoder(LoggerContext context) {
        PatternLayout layout = new PatternLayout();
        layout.setContext(context);
        layout.getInstanceConverterMap().put("named", Names::new);
        layout.setPattern(PATTERN);
        layout.start();
        LayoutWrappingEncoder<ILoggingEvent> encoder = new LayoutWrappingEncoder<>();
        encoder.setCharset(StandardCharsets.UTF_8); // Without a locale, the default of Java 17 is ASCII.
        encoder.setContext(context);
        encoder.setLayout(layout);
        encoder.start();
        return encoder;
    }
}
