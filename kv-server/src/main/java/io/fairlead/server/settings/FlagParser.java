package io.fairlead.server.settings;

import io.fairlead.server.common.option.Option;
import io.fairlead.server.common.option.ValueType;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses the command line in Go's flag syntax: {@code -name} or {@code --name}, with the value after {@code =} or as
 * the next argument. A boolean flag needs no value.
 */
final class FlagParser {
    private static final Pattern FLAG = Pattern.compile("--?([a-zA-Z][\\w.-]*)(?:=(.*))?", Pattern.DOTALL);

    /** An action requested instead of starting a server. */
    enum Action {
        NONE,
        HELP,
        VERSION
    }

    private final Map<Option, SettingAssignment> assignments = OptionTable.newMap();
    private final List<String> warnings;
    private Action action = Action.NONE;

    private FlagParser(List<String> warnings) {
        this.warnings = warnings;
    }

    /**
     * Reads the arguments of a program.
     *
     * @param warnings receives warnings
     * @throws UsageException if an argument is invalid
     */
    static FlagParser read(String[] arguments, List<String> warnings) {
        FlagParser flags = new FlagParser(warnings);
        UsageException firstError = null;
        for (int i = 0; i < arguments.length; i++) {
            try {
                i += flags.parseArgument(arguments, i);
            } catch (UsageException e) {
                firstError = firstError == null ? e : firstError;
            }
        }
        if (firstError != null && flags.action == Action.NONE) {
            throw firstError;
        }
        return flags;
    }

    /** Parses one argument; returns how many of the following arguments it consumed. */
    private int parseArgument(String[] arguments, int at) {
        String argument = arguments[at];
        Matcher flag = FLAG.matcher(argument);
        if (!flag.matches()) {
            if (argument.equals("--") && at == arguments.length - 1) {
                return 0;
            }
            throw new UsageException(
                    "unknown argument '" + argument + "': options begin with two hyphens, as in --name n1; see --help");
        }
        String name = flag.group(1);
        if (name.equals("help") || name.equals("h") || name.equals("version")) {
            action = name.equals("version") ? Action.VERSION : Action.HELP;
            return 0;
        }
        Option setting =
                SettingNames.find(name).orElseThrow(() -> new UsageException(SettingNames.describeUnknown(name)));
        String value = flag.group(2);
        boolean canStandAlone = setting.type() == ValueType.SWITCH
                && (at + 1 == arguments.length || !ValueType.SWITCH.isValid(arguments[at + 1]));
        boolean isNextWord = value == null && !canStandAlone;
        if (isNextWord) {
            if (at + 1 == arguments.length || isFlag(arguments[at + 1])) {
                throw new UsageException("--" + name + " needs a value");
            }
            value = arguments[at + 1];
        }
        SettingAssignment assignment =
                new SettingAssignment(setting, "--" + name, value == null ? "true" : SettingText.unquote(value));
        if (assignments.put(setting, assignment) != null) {
            warnings.add("--" + name + " is set more than once; the last value is used");
        }
        return isNextWord ? 1 : 0;
    }

    private static boolean isFlag(String word) {
        Matcher flag = FLAG.matcher(word);
        return flag.matches()
                && (word.startsWith("--") || SettingNames.find(flag.group(1)).isPresent());
    }

    Map<Option, SettingAssignment> assignments() {
        return assignments;
    }

    Action action() {
        return action;
    }
}
