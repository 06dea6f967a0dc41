package io.fairlead.server.settings;

import io.fairlead.server.StartException;
import io.fairlead.server.common.option.Option;
import io.fairlead.server.common.option.ValueType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Merges flags, environment and configuration file by etcd's rules: a setting given both as a flag and in the
 * environment is an error, and a configuration file excludes all other sources.
 *
 * <p>An empty value means the default in every source.
 */
public final class SettingSources {
    private final Program program;
    private final List<String> warnings;

    private SettingSources(Program program, List<String> warnings) {
        this.program = program;
        this.warnings = warnings;
    }

    /**
     * Reads all settings.
     *
     * @param warnings receives warnings about ignored settings, for the log
     * @return empty if help or the version was requested, and printed
     * @throws StartException saying in one line what is wrong
     */
    public static Optional<SettingValues> read(
            Program program, String[] arguments, Map<String, String> environment, List<String> warnings) {
        FlagParser flags = FlagParser.read(arguments, warnings);
        if (flags.action() != FlagParser.Action.NONE) {
            System.out.print(
                    flags.action() == FlagParser.Action.HELP ? HelpText.help(program) : HelpText.version(program));
            return Optional.empty();
        }
        SettingSources sources = new SettingSources(program, warnings);
        Map<Option, SettingAssignment> variables = EnvironmentParser.read(program, environment, warnings);
        SettingAssignment file =
                flags.assignments().getOrDefault(Setting.CONFIG_FILE, variables.get(Setting.CONFIG_FILE));
        if (file == null || file.value().isEmpty()) {
            Map<Option, SettingAssignment> all = sources.merge(variables, flags.assignments());
            return Optional.of(SettingValues.of(program, all.values(), "", warnings));
        }
        List<SettingAssignment> others = Stream.of(flags.assignments(), variables)
                .flatMap(source -> source.values().stream())
                .filter(given -> given != file)
                .toList();
        Collection<SettingAssignment> written = sources.readFile(file.value(), others);
        return Optional.of(SettingValues.of(program, written, "--config-file " + file.value() + ": ", warnings));
    }

    /**
     * For {@code kv-server}, a flag that conflicts with an {@code ETCD_} variable only causes a warning, because it did
     * not read those variables originally. The same applies to {@code etcd} in the image, which sets such variables itself.
     */
    private Map<Option, SettingAssignment> merge(
            Map<Option, SettingAssignment> variables, Map<Option, SettingAssignment> flags) {
        Map<Option, SettingAssignment> all = OptionTable.newMap();
        all.putAll(variables);
        flags.forEach((setting, flag) -> {
            SettingAssignment variable = variables.get(setting);
            if (variable != null
                    && !(program == Program.ETCD && ImageDefaults.IS_IN_IMAGE)
                    && variable.source().startsWith(program.prefixes().get(0))) {
                throw new StartException(
                        flag.source() + " is set both as a flag and as " + variable.source() + ": remove one of them");
            }
            if (variable != null && !variable.value().equals(flag.value())) {
                warnings.add(variable.source() + " is ignored: " + flag.source()
                        + " has a different value and takes precedence");
            }
            all.put(setting, flag);
        });
        return all;
    }

    private Collection<SettingAssignment> readFile(String path, List<SettingAssignment> others) {
        Map<Option, SettingAssignment> given = OptionTable.newMap();
        List<String> ignored = new ArrayList<>();
        ConfigFileParser.read(path, warnings).forEach((name, value) -> {
            Optional<Option> setting = SettingNames.find(name);
            if (setting.isEmpty()) {
                reportUnknown(path, name);
            } else if (setting.get() == Setting.CONFIG_FILE) {
                ignored.add(name + " in " + path);
            } else {
                String text = withUnit(setting.get(), SettingText.unquote(value));
                given.put(setting.get(), new SettingAssignment(setting.get(), "--" + name, text));
            }
        });
        others.forEach(other -> ignored.add(other.source()));
        if (!ignored.isEmpty()) {
            warnings.add("--config-file is the only source of options, so these are ignored: " + ignored);
        }
        if (ImageDefaults.IS_IN_IMAGE) {
            ImageDefaults.addTo(given, warnings);
        }
        return given.values();
    }

    /** In files, etcd has durations as numbers of nanoseconds. */
    private static String withUnit(Option setting, String value) {
        return setting.type() == ValueType.DURATION
                ? ValueType.number(value).map(nanos -> nanos + "ns").orElse(value)
                : value;
    }

    /** etcd ignores unknown names in a file, so typos go unnoticed. Fails, or warns under etcd's name. */
    private void reportUnknown(String path, String name) {
        String problem = "--config-file " + path + ": " + SettingNames.describeUnknown(name);
        if (program == Program.KV_SERVER) {
            throw new StartException(problem);
        }
        warnings.add(problem);
    }
}
