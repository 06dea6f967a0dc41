package io.fairlead.cli.compatibility;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** One request or command of a script: {@code [!] [@USER] VERB ARGUMENTS [| OPTION VALUE]...}. */
record Step(boolean fails, String user, String verb, String arguments, List<String> options) {
    private static final Pattern SYNTAX = Pattern.compile("(! )?(?:@(\\w+) )?(\\S+) ?(.*)", Pattern.DOTALL);
    private static final Pattern WORD = Pattern.compile("'([^']*)'|\\S+");
    private static final Set<String> OPTIONS =
            Set.of("header", "ignore", "input", "mask", "messages", "save", "stop", "unordered", "until");

    static Step parse(String line) {
        List<String> parts = List.of(line.replace("\\n", "\n").split(" \\| ", -1));
        List<String> options = parts.subList(1, parts.size());
        Matcher step = SYNTAX.matcher(parts.get(0));
        if (!step.matches() || !options.stream().allMatch(option -> OPTIONS.contains(option.split(" ", 2)[0]))) {
            throw new IllegalArgumentException("invalid step: " + line);
        }
        return new Step(
                step.group(1) != null,
                Objects.requireNonNullElse(step.group(2), "root"),
                step.group(3),
                step.group(4),
                options);
    }

    /** The first argument, such as a path or a method. */
    String target() {
        return arguments.split(" ", 2)[0];
    }

    /** What follows the target. Single quotes stand for double quotes. */
    String body() {
        return arguments.substring(target().length()).stripLeading().replace('\'', '"');
    }

    /** The arguments, which single quotes group as in a shell. */
    List<String> words() {
        return WORD.matcher(arguments)
                .results()
                .map(word -> Objects.requireNonNullElse(word.group(1), word.group()))
                .toList();
    }

    List<String> values(String option) {
        return options.stream()
                .filter(one -> (one + " ").startsWith(option + " "))
                .map(one -> one.substring(option.length()).stripLeading())
                .toList();
    }

    Optional<String> value(String option) {
        return values(option).stream().findFirst();
    }

    /** The API token that {@code setup.txt} gives the user; empty for an anonymous caller. */
    String token() {
        return user.equals("anonymous") ? "" : "the-api-token-of-" + user;
    }
}
