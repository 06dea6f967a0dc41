package io.fairlead.server.settings;

import io.fairlead.server.StartException;
import io.fairlead.server.common.option.Option;
import io.fairlead.server.common.option.OptionValues;
import io.fairlead.server.common.option.SupportLevel.Level;
import io.fairlead.server.common.option.ValueType;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The effective value of each setting: the configured one, checked against its type, or else the default. */
public final class SettingValues implements OptionValues {
    private final Program program;
    private final Map<Option, String> values = OptionTable.newMap();
    private final List<String> problems = new ArrayList<>();
    private boolean hasInvalidFlag;
    private final Map<String, List<String>> refused = new LinkedHashMap<>();
    private final Map<String, List<String>> ignored = new LinkedHashMap<>();

    private SettingValues(Program program) {
        this.program = program;
    }

    /**
     * Validates each assignment on its own.
     *
     * @param file the prefix of error messages if the values come from a file; otherwise empty
     * @param warnings receives one warning that lists all ignored options
     * @throws StartException with everything that is wrong
     */
    static SettingValues of(Program program, Collection<SettingAssignment> given, String file, List<String> warnings) {
        SettingValues all = new SettingValues(program);
        given.forEach(all::apply);
        if (all.isRestart()) {
            List<String> discovery =
                    all.refused.remove(Setting.DISCOVERY.support().reason());
            if (discovery != null) {
                all.ignored.put("they apply only to the first start", discovery);
            }
        }
        all.refused.forEach((why, names) -> all.problems.add(String.join(", ", names)
                + (names.size() == 1 ? " is an etcd option that is" : " are etcd options that are")
                + " not supported: " + why + "; remove " + (names.size() == 1 ? "it" : "them")
                + " to start the server"));
        if (!all.problems.isEmpty()) {
            String problems = file + String.join("; ", all.problems);
            throw all.hasInvalidFlag && file.isEmpty() ? new UsageException(problems) : new StartException(problems);
        }
        if (!all.ignored.isEmpty()) {
            warnings.add("ignoring etcd options that have no effect in Fairlead: "
                    + all.ignored.entrySet().stream()
                            .map(reason -> String.join(", ", reason.getValue()) + " (" + reason.getKey() + ")")
                            .collect(Collectors.joining("; ")));
        }
        return all;
    }

    private void apply(SettingAssignment given) {
        Option setting = given.setting();
        String value = given.value();
        if (value.isEmpty()) {
            return;
        }
        if (!setting.type().isValid(value)) {
            problems.add(given.source() + ": '" + value + "' is not "
                    + setting.type().description() + " (option help: " + setting.description() + ")");
            hasInvalidFlag |= given.source().startsWith("--");
            return;
        }
        values.put(setting, value);
        if (setting == Setting.FEATURE_GATES) {
            ValueType.splitList(value).forEach(gate -> applyFeatureGate(gate, given.source()));
        }
        if (setting.support().level() != Level.DONE && !setting.type().isEquivalent(value, setting.defaultValue())) {
            (setting.support().level() == Level.REFUSED ? refused : ignored)
                    .computeIfAbsent(setting.support().reason(), any -> new ArrayList<>())
                    .add(given.source());
        }
    }

    private void applyFeatureGate(String gate, String where) {
        int equals = gate.indexOf('=');
        String name = equals < 0 ? gate : gate.substring(0, equals);
        SettingNames.forFeatureGate(name)
                .ifPresentOrElse(
                        setting -> apply(new SettingAssignment(
                                setting, where + " " + name, equals < 0 ? "true" : gate.substring(equals + 1))),
                        () -> problems.add(where + ": unknown feature gate '" + name + "'"));
    }

    /** Returns a copy in which one setting has another value. */
    public SettingValues with(Option setting, String value) {
        SettingValues copy = new SettingValues(program);
        copy.values.putAll(values);
        copy.values.put(setting, value);
        return copy;
    }

    Path dataDirectory() {
        String path = text(Setting.DATA_DIR);
        try {
            return Path.of(isSet(Setting.DATA_DIR) ? path : path.replace("NAME", text(Setting.NAME)));
        } catch (InvalidPathException e) {
            throw new StartException(
                    "--data-dir '" + e.getInput() + "' is not a valid path: if it is not ASCII, set LC_ALL to an"
                            + " installed UTF-8 locale",
                    e);
        }
    }

    /** Whether a member has used the data directory, so that the options for bootstrapping no longer apply. */
    boolean isRestart() {
        return Files.isRegularFile(dataDirectory().resolve("member"));
    }

    /** Whether the setting was set explicitly. */
    public boolean isSet(Option setting) {
        return values.containsKey(setting);
    }

    @Override
    public String text(Option setting) {
        return values.getOrDefault(setting, program.defaultOf(setting));
    }
}
