package io.fairlead.cli.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fairlead.cli.kvctl.output.Terminal;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import picocli.CommandLine;

/** Runs the kvctl commands of a script in this JVM, as if their output went to a pipe. */
final class KvctlSteps {
    private final CommandLine root;

    KvctlSteps() throws ReflectiveOperationException {
        root = (CommandLine)
                RecordedMember.method("cli.kvctl.Kvctl", "fullCommandLine").invoke(null);
    }

    private static Stream<CommandLine> leaves(CommandLine command) {
        return command.getSubcommands().isEmpty()
                ? Stream.of(command)
                : command.getSubcommands().values().stream().flatMap(KvctlSteps::leaves);
    }

    List<String> commands() {
        return leaves(root)
                .map(command -> command.getCommandSpec().qualifiedName())
                .toList();
    }

    void listOptions(Result result) {
        leaves(root)
                .map(CommandLine::getCommandSpec)
                .forEach(command -> command.options().forEach(option -> {
                    for (String name : option.names()) {
                        result.put(
                                (option.inherited() ? "kvctl" : command.qualifiedName()) + " " + name + " takes",
                                option.arity());
                    }
                }));
    }

    void run(Step step, RecordedMember member, Result result) throws Exception {
        CommandLine command = root;
        for (String word : step.words()) {
            command = command.getSubcommands().getOrDefault(word, command);
        }
        member.called.add(command.getCommandSpec().qualifiedName());

        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        Terminal terminal = new Terminal(
                new ByteArrayInputStream(step.value("input").orElse("").getBytes(UTF_8)),
                new PrintStream(out, true, UTF_8),
                new PrintStream(err, true, UTF_8),
                false,
                false,
                false);
        Method main = RecordedMember.method("cli.kvctl.Kvctl", "run", Terminal.class, Map.class, String[].class);
        FutureTask<Object> exitCode = new FutureTask<>(() -> main.invoke(
                null, terminal, environment(step, member), step.words().toArray(String[]::new)));
        new Thread(exitCode, "kvctl").start();

        Optional<String> last = step.value("stop");
        if (last.isPresent()) {
            // Such a command ends only with a signal, so it runs until the recorder exits.
            Recorder.await()
                    .until(() -> exitCode.isDone() || out.toString(UTF_8).contains(last.get()));
            String text = out.toString(UTF_8);
            result.isFailure = !text.contains(last.get());
            result.put(
                    "out",
                    result.isFailure
                            ? text + err.toString(UTF_8)
                            : text.substring(0, text.indexOf(last.get())) + last.get());
            return;
        }
        Object code = exitCode.get(RecordedMember.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        result.isFailure = !code.equals(0);
        result.put("exit", code);
        result.putText("out", out.toString(UTF_8));
        // Warnings, hints and progress are for people, and may change.
        result.put(
                "error",
                err.toString(UTF_8)
                        .lines()
                        .filter(line -> line.startsWith("Error"))
                        .findFirst()
                        .orElse(""));
    }

    private static Map<String, String> environment(Step step, RecordedMember member) {
        Map<String, String> environment = new HashMap<>(Map.of(
                "KVCTL_ENDPOINTS", "127.0.0.1:" + member.ports.client(),
                "HOME", member.directory.toString(),
                "EDITOR", "cp " + member.directory.resolve("edited")));
        for (String timeout : List.of("DIAL", "COMMAND", "KEEPALIVE")) {
            environment.put("KVCTL_" + timeout + "_TIMEOUT", RecordedMember.TIMEOUT.toSeconds() + "s");
        }
        if (!step.token().isEmpty()) {
            environment.put("KVCTL_TOKEN", step.token());
        }
        return environment;
    }
}
