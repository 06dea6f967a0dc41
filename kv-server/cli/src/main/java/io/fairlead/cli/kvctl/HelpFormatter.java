package io.fairlead.cli.kvctl;

import io.fairlead.cli.kvctl.command.GlobalOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/** Lays out the {@code --help} output: the command's own options first, and always an example. */
final class HelpFormatter {
    private static final int WIDTH = 100;

    /** Matches the space that follows a sentence. */
    private static final Pattern FIRST_SENTENCE = Pattern.compile("(?<=[.:]) (?=[A-Z])");

    private HelpFormatter() {}

    /** Configures the help layout of a command and its subcommands. */
    static void configure(CommandLine command) {
        UsageMessageSpec page = command.getCommandSpec().usageMessage();
        page.width(WIDTH)
                .abbreviateSynopsis(true)
                .sortOptions(false)
                .synopsisHeading("%n")
                .descriptionHeading("%n");
        page.parameterListHeading("%n").optionListHeading("%n").commandListHeading("%nCommands:%n");
        page.footerHeading(page.footer().length > 0 ? "%nExamples:%n" : "");
        if (command.getParent() != null) {
            page.sectionMap().put(UsageMessageSpec.SECTION_KEY_OPTION_LIST, HelpFormatter::formatNonGlobalOptions);
            page.description(splitFirstSentence(page.description()));
        } else {
            page.optionListHeading("%nGlobal options (before or after the command):%n");
            List<String> sections = new ArrayList<>(page.sectionKeys());
            sections.remove(UsageMessageSpec.SECTION_KEY_OPTION_LIST_HEADING);
            sections.remove(UsageMessageSpec.SECTION_KEY_OPTION_LIST);
            sections.addAll(
                    sections.indexOf(UsageMessageSpec.SECTION_KEY_COMMAND_LIST) + 1,
                    List.of(
                            UsageMessageSpec.SECTION_KEY_OPTION_LIST_HEADING,
                            UsageMessageSpec.SECTION_KEY_OPTION_LIST));
            page.sectionKeys(sections);
        }
        command.getSubcommands().values().forEach(HelpFormatter::configure);
    }

    /** Puts the first sentence on its own line, because command lists show only the first line. */
    private static String[] splitFirstSentence(String... description) {
        return Stream.of(description)
                .flatMap(text -> Stream.of(FIRST_SENTENCE.split(text, 2)))
                .toArray(String[]::new);
    }

    private static String formatNonGlobalOptions(Help help) {
        List<OptionSpec> own = help.commandSpec().options().stream()
                .filter(option -> !GlobalOptions.isGlobal(option))
                .toList();
        return help.optionListExcludingGroups(own) + String.format("%nRun 'kvctl --help' for the global options.%n");
    }
}
