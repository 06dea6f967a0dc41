package io.fairlead.server.settings;

import io.fairlead.server.Version;
import io.fairlead.server.common.option.Option;
import io.fairlead.server.common.option.OptionGroup;
import io.fairlead.server.common.option.SupportLevel.Level;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Generates {@code --help} and {@code --version}. */
final class HelpText {
    private static final int WIDTH = 100;
    private static final String INDENT = "      ";

    private HelpText() {}

    /** The output of {@code --help}. */
    static String help(Program program) {
        StringBuilder help = new StringBuilder("Usage: " + program.label() + " [OPTIONS]\n");
        appendWrapped(
                help,
                "",
                "Runs one member of a Fairlead cluster: a service registry, config center and replicated key-value"
                        + " store for etcd, Consul, Nacos, Eureka and ZooKeeper clients. The command"
                        + " 'gateway start' runs a proxy for clients that have only one address.");
        help.append('\n');
        appendWrapped(
                help,
                "",
                "Each option can also be set as an environment variable (" + program.variable(Setting.DATA_DIR)
                        + " for --data-dir) or in the YAML file given by --config-file, which then is the only source."
                        + " Lists and URLS are comma-separated. A DURATION is written like 500ms, 30s or 1h30m.");
        help.append("\nGeneral:\n");
        help.append("  --help\n" + INDENT + "Print this help and exit.\n");
        help.append("  --version\n" + INDENT + "Print the version and exit.\n");
        supportedByGroup().forEach((group, options) -> {
            help.append('\n').append(group.heading()).append(":\n");
            options.forEach(option -> appendOption(help, option, program.defaultOf(option)));
        });
        appendNames(help, "etcd options that are accepted but have no effect", Level.NEEDLESS);
        appendNames(help, "etcd options that are rejected, because ignoring them would be unsafe", Level.REFUSED);
        return help.toString();
    }

    private static void appendOption(StringBuilder help, Option option, String defaultValue) {
        help.append("  --" + option.label() + " " + option.type().placeholder());
        help.append(defaultValue.isEmpty() ? "\n" : "  (default: " + defaultValue + ")\n");
        appendWrapped(help, INDENT, option.description());
    }

    private static void appendNames(StringBuilder help, String heading, Level level) {
        help.append('\n').append(heading).append(":\n");
        appendWrapped(
                help,
                "  ",
                withLevel(level).stream().map(option -> "--" + option.label()).collect(Collectors.joining(" ")));
    }

    private static void appendWrapped(StringBuilder help, String indent, String paragraph) {
        String line = "";
        for (String word : paragraph.split(" ", -1)) {
            if (!line.isEmpty() && line.length() + 1 + word.length() > WIDTH) {
                help.append(line).append('\n');
                line = "";
            }
            line = line.isEmpty() ? indent + word : line + " " + word;
        }
        help.append(line).append('\n');
    }

    /** The output of {@code --version}. Scripts parse the first line of etcd's. */
    static String version(Program program) {
        if (program == Program.KV_SERVER) {
            return "fairlead " + Version.SERVER + "\netcd API " + Version.ETCD + "\nbuild: " + Version.build() + "\n";
        }
        String system = System.getProperty("os.name", "").toLowerCase(Locale.ROOT);
        String machine =
                System.getProperty("os.arch", "").replace("x86_64", "amd64").replace("aarch64", "arm64");
        return "etcd Version: " + Version.ETCD + "\nGit SHA: none, this is Fairlead " + Version.SERVER + ", "
                + Version.build()
                + "\nGo Version: none, this is Java " + Runtime.version().feature() + "\nGo OS/Arch: " + system + "/"
                + machine + "\n";
    }

    static Map<OptionGroup, List<Option>> supportedByGroup() {
        return withLevel(Level.DONE).stream()
                .collect(Collectors.groupingBy(Option::group, TreeMap::new, Collectors.toList()));
    }

    static List<Option> withLevel(Level level) {
        return OptionTable.ALL.stream()
                .filter(option -> option.support().level() == level)
                .toList();
    }
}
