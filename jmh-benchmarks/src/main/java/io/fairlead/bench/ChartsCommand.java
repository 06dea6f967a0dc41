package io.fairlead.bench;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.fairlead.bench.report.ResultCharts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Implements {@code bench charts}, which draws a chart for each result file. */
@Command(
        name = "charts",
        sortOptions = false,
        mixinStandardHelpOptions = true,
        description = "Creates a chart next to each result file (*.json) in a directory.")
final class ChartsCommand implements Callable<Integer> {
    @Parameters(paramLabel = "DIRECTORY", description = "Directory with the results, for example docs/performance.")
    private Path directory = Path.of("");

    @Override
    public Integer call() throws IOException {
        for (Path file : listResultFiles()) {
            String name = String.valueOf(file.getFileName()).replaceFirst("\\.json$", ".svg");
            Path chart = file.resolveSibling(name);
            Files.writeString(chart, ResultCharts.drawSvgChart(new ObjectMapper().readTree(file.toFile())));
            System.out.println("created " + chart);
        }
        return 0;
    }

    private List<Path> listResultFiles() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(".json"))
                    .sorted()
                    .toList();
        }
    }
}
