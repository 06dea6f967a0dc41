package io.fairlead.cli.compatibility;

import io.fairlead.server.api.http.WebRoutes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.awaitility.core.ConditionTimeoutException;

/** Runs each script on a new member of the build on the class path, and writes the {@link Recording}. */
final class Recorder implements AutoCloseable {
    private static final Pattern VARIABLE = Pattern.compile("\\$[A-Z_]+");
    private static final Step CATCH_UP = Step.parse("GET /registry/v1/services?consistent=true&namespace=none");

    private final RecordedMember member;
    private final KvctlSteps kvctl;
    private final HttpSteps http;
    private final GrpcSteps grpc;
    private final ZooKeeperSteps zooKeeper;
    private final Recording recording;
    private final Masks masks = new Masks();
    private final Map<String, String> variables = new HashMap<>();

    private Recorder(RecordedMember member, KvctlSteps kvctl, Recording recording) throws IOException {
        this.member = member;
        this.kvctl = kvctl;
        this.recording = recording;
        http = new HttpSteps(member);
        grpc = new GrpcSteps(member);
        zooKeeper = new ZooKeeperSteps(member);
        save("$DIR", member.directory.toString());
        save("$CLIENT", "127.0.0.1:" + member.ports.client());
        variables.put("$PORT", String.valueOf(member.ports.client()));
        save("$PEER", "127.0.0.1:" + member.ports.peer());
        save("$UNUSED", "127.0.0.1:" + member.ports.unused());
    }

    /** The arguments are the output file, a directory for data, and the names of the scripts. */
    public static void main(String[] arguments) throws Exception {
        Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> {
            failure.printStackTrace();
            Runtime.getRuntime().halt(1);
        });
        Recording recording = new Recording(new LinkedHashMap<>(), new ArrayList<>(), new TreeSet<>());
        KvctlSteps kvctl = new KvctlSteps();
        Set<String> called = new HashSet<>();
        for (int i = 2; i < arguments.length; i++) {
            String script = arguments[i];
            try (RecordedMember member = new RecordedMember(Path.of(arguments[1], script));
                    Recorder recorder = new Recorder(member, kvctl, recording)) {
                recorder.run(script, "setup.txt");
                recorder.run(script, "scripts/" + script);
                recording.uncovered().addAll(member.operations());
                called.addAll(member.called);
            }
        }
        recording.uncovered().addAll(kvctl.commands());
        recording.uncovered().removeAll(called);
        Result.JSON
                .writerWithDefaultPrettyPrinter()
                .writeValue(Path.of(arguments[0]).toFile(), recording);
        Runtime.getRuntime().halt(0); // Commands such as 'watch' are still running.
    }

    static ConditionFactory await() {
        return Awaitility.await()
                .pollInSameThread()
                .dontCatchUncaughtExceptions()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(20))
                .atMost(RecordedMember.TIMEOUT);
    }

    private void run(String script, String file) throws IOException {
        for (String line : Script.steps(file)) {
            Step step = Step.parse(VARIABLE.matcher(line)
                    .replaceAll(name -> Matcher.quoteReplacement(variables.getOrDefault(name.group(), name.group()))));
            switch (step.verb()) {
                case "set" -> variables.put("$" + step.target(), step.body());
                case "file" -> {
                    Path path = member.directory.resolve(step.target());
                    Files.createDirectories(Objects.requireNonNull(path.getParent()));
                    Files.writeString(path, step.body());
                }
                case "every-route" -> callEveryRoute(script, step);
                default -> runStep(script + ": " + line.split(" \\| ", 2)[0], step);
            }
        }
    }

    private void runStep(String name, Step step) {
        Result result = execute(step);
        Optional<String> awaited = step.value("until");
        if (awaited.isPresent() && !result.fields.toString().contains(awaited.get())) {
            try {
                result = await().until(
                                () -> execute(step),
                                next -> next.fields.toString().contains(awaited.get()));
            } catch (ConditionTimeoutException e) {
                result.put("exception", "the result never had " + awaited.get());
            }
        }
        for (String option : step.values("save")) {
            String[] words = option.split(" ", 3);
            Matcher value =
                    Pattern.compile(words.length > 2 ? words[2] : "[^\"\\s]+").matcher(result.find(words[1]));
            if (value.find()) {
                save("$" + words[0], value.group());
            } else {
                result.put("exception", "nothing to save as " + words[0]);
            }
        }
        if (result.isFailure != step.fails() || result.fields.containsKey("exception")) {
            recording.surprises().add(name + " -> " + result.fields);
        }
        add(name, step, result);
        if (!step.verb().equals("GET")) {
            execute(CATCH_UP); // Lookups use a cache, which may lag behind a write.
        }
    }

    /** Compares how each route treats a caller. That says little about the route, so it does not count as coverage. */
    private void callEveryRoute(String script, Step caller) {
        Set<String> called = Set.copyOf(member.called);
        for (WebRoutes.Route route : member.routes.all()) {
            if (!route.template().matches(caller.body())) {
                Step step = new Step(
                        true,
                        caller.user(),
                        route.method(),
                        route.template().replaceAll("\\{[^}]*}", "1"),
                        caller.options());
                add(
                        script + ": @" + caller.user() + " " + route.method() + " " + route.template(),
                        step,
                        execute(step));
            }
        }
        member.called.retainAll(called);
    }

    private void add(String name, Step step, Result result) {
        String unique = name;
        for (int i = 2; recording.steps().containsKey(unique); i++) {
            unique = name + " #" + i;
        }
        recording.steps().put(unique, masks.apply(step, result));
    }

    private void save(String name, String value) {
        variables.put(name, value);
        masks.name(value, name);
    }

    private Result execute(Step step) {
        Result result = new Result(step);
        try {
            switch (step.verb()) {
                case "GET", "HEAD", "PUT", "POST", "PATCH", "DELETE" ->
                    http.send(step, step.verb(), step.target(), step.body(), result);
                case "metrics" -> http.scrape(step, result);
                case "grpc" -> grpc.call(step, result);
                case "grpc-fields" -> grpc.listFields(result);
                case "gateway" -> grpc.callGateway(step, http, result);
                case "nacos" -> grpc.callNacos(step, result);
                case "zk" -> zooKeeper.send(step, result);
                case "zk-snapshot" -> ZooKeeperSteps.writeSnapshot(Path.of(step.target()));
                case "zk-word" -> zooKeeper.sendFourLetterWord(step, result);
                case "dns" -> new DnsSteps(member).query(step, result);
                case "kvctl" -> kvctl.run(step, member, result);
                case "kvctl-options" -> kvctl.listOptions(result);
                case "read" -> result.putText("body", Files.readString(member.directory.resolve(step.target())));
                default -> throw new IllegalArgumentException("unknown verb " + step.verb());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        } catch (Exception e) {
            result.put("exception", e);
        }
        return result;
    }

    @Override
    public void close() throws IOException {
        grpc.close();
        zooKeeper.close();
    }
}
