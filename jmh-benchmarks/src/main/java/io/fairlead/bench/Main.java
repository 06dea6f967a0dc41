package io.fairlead.bench;

import io.fairlead.bench.compare.CompareCommand;
import io.fairlead.bench.compare.ConsulCommand;
import io.fairlead.bench.compare.FailoverCommand;
import io.fairlead.bench.compare.FleetCommand;
import io.fairlead.bench.compare.LocksCommand;
import io.fairlead.bench.compare.ManyCommand;
import io.fairlead.bench.compare.RegistryCommand;
import io.fairlead.bench.embedded.EmbeddedCommand;
import io.fairlead.bench.store.StoresCommand;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The {@code bench} command, which benchmarks Fairlead and comparable products. */
@Command(
        name = "bench",
        mixinStandardHelpOptions = true,
        description = "Benchmarks Fairlead and comparable products.",
        subcommands = {
            LoadCommand.class,
            CompareCommand.class,
            FailoverCommand.class,
            ManyCommand.class,
            RegistryCommand.class,
            FleetCommand.class,
            ConsulCommand.class,
            EmbeddedCommand.class,
            GroupsCommand.class,
            StoresCommand.class,
            LocksCommand.class,
            ChartsCommand.class
        })
public final class Main {
    private Main() {}

    /**
     * Runs a subcommand. The exit code is 0 on success, 1 if the run failed, 2 for invalid arguments, and 3 if some
     * requests failed.
     */
    public static void main(String[] arguments) {
        System.exit(createCommandLine().execute(arguments));
    }

    static CommandLine createCommandLine() {
        return new CommandLine(new Main()).setExecutionExceptionHandler((failure, line, parsed) -> {
            if (failure instanceof IOException || failure instanceof IllegalArgumentException) {
                line.getErr().println("bench: " + failure.getMessage());
                return 1;
            }
            throw failure;
        });
    }

    static CommandLine commandLineOfSpec(CommandLine.Model.@Nullable CommandSpec spec) {
        if (spec == null) {
            throw new IllegalStateException("not run by picocli");
        }
        return spec.commandLine();
    }
}
