package io.fairlead.chaos.cli;

import picocli.CommandLine;
import picocli.CommandLine.Command;

/**
 * The entry point of {@code chaos}, which tests simulated and real clusters under faults and checks recorded histories.
 */
@Command(
        name = "chaos",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND",
        description = "Tests simulated and real Fairlead clusters under faults, and checks recorded histories.",
        subcommands = {
            SimulateCommand.class,
            ExploreCommand.class,
            SpeedCommand.class,
            CoverageCommand.class,
            CheckCommand.class,
            RunCommand.class,
            SelfTestCommand.class
        })
public final class Chaos {
    private Chaos() {}

    /** Runs a command and exits with its status. */
    public static void main(String[] args) {
        System.exit(new CommandLine(new Chaos())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .execute(args));
    }
}
