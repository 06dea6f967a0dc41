package io.fairlead.server.settings;

import io.fairlead.server.common.option.Option;
import io.fairlead.server.common.option.SupportLevel.Level;
import java.util.Arrays;
import java.util.stream.Collectors;

/** Generates the manual's tables of settings. */
final class FlagReference {
    private static final String UNSUPPORTED_HEADER =
            "| Flag | Default in etcd | Meaning in etcd | Reason |\n|---|---|---|---|\n";

    private FlagReference() {}

    /** The tables of {@code docs/reference/flags.md}: supported options by group, then ignored and rejected ones. */
    static String tables() {
        StringBuilder text = new StringBuilder();
        HelpText.supportedByGroup().forEach((group, options) -> {
            text.append("## " + group.heading() + "\n\n| Flag | Default | Description |\n|---|---|---|\n");
            options.forEach(option -> appendRow(text, option, option.description()));
            text.append('\n');
        });
        text.append("## Ignored etcd flags\n\n").append(UNSUPPORTED_HEADER);
        HelpText.withLevel(Level.NEEDLESS).forEach(option -> appendRow(text, option, descriptionAndReason(option)));
        text.append("\n## Rejected etcd flags\n\n").append(UNSUPPORTED_HEADER);
        HelpText.withLevel(Level.REFUSED).forEach(option -> appendRow(text, option, descriptionAndReason(option)));
        return text.toString();
    }

    private static String descriptionAndReason(Option option) {
        return option.description() + " | " + option.support().reason();
    }

    private static void appendRow(StringBuilder text, Option option, String description) {
        String defaults = Arrays.stream(Program.values())
                .map(program -> program.defaultOf(option))
                .distinct()
                .map(each -> each.isEmpty() ? "" : "`" + each + "`")
                .collect(Collectors.joining(", "));
        String markdown = description.replaceAll("--[a-z][a-z0-9=-]*|\\*", "`$0`");
        text.append("| `--" + option.label() + "` | " + defaults + " | " + markdown + " |\n");
    }
}
