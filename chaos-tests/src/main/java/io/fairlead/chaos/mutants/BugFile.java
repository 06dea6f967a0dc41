package io.fairlead.chaos.mutants;

import io.fairlead.chaos.mutants.Bug.Edit;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Parses {@code .bugs} files. A bug starts with the lines {@code bug ID DESCRIPTION} and {@code breaks SECTIONS}. Each
 * edit is a line {@code in METHOD}, followed by removed ({@code -}) and added ({@code +}) lines as in a diff. An
 * optional line {@code hunt PROFILE} selects the simulation, for example {@code SESSIONS} for clients with sessions or
 * {@code DISASTERS} for quorum loss. Lines that begin with {@code #} are comments.
 */
public final class BugFile {
    private static final List<String> NAMES = List.of(
            "elections",
            "replication",
            "durability",
            "membership",
            "snapshots",
            "clients",
            "sessions",
            "quiet",
            "disasters");

    private final List<Bug> bugs = new ArrayList<>();
    private final List<Edit> edits = new ArrayList<>();
    private final StringBuilder original = new StringBuilder();
    private final StringBuilder replacement = new StringBuilder();
    private String id = "";
    private String description = "";
    private String violatedRules = "";
    private String method = "";
    private Optional<String> profile = Optional.empty();

    private BugFile() {}

    /** Reads all injected bugs of the Raft library. */
    static List<Bug> readAll() {
        return read(NAMES);
    }

    /** Reads the bugs in the given files, which are named without the {@code .bugs} extension. */
    public static List<Bug> read(List<String> names) {
        BugFile file = new BugFile();
        names.forEach(name -> file.parseResource("/mutants/" + name + ".bugs"));
        return List.copyOf(file.bugs);
    }

    private void parseResource(String resource) {
        try (InputStream in = BugFile.class.getResourceAsStream(resource)) {
            if (in == null) {
                throw new IllegalStateException("resource not found: " + resource);
            }
            new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().forEach(this::parseLine);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        finishBug();
    }

    private void parseLine(String line) {
        String[] words = line.split(" ", 2);
        String rest = words.length < 2 ? "" : words[1];
        switch (words[0]) {
            case "bug" -> {
                finishBug();
                id = rest.split(" ", 2)[0];
                description = rest.split(" ", 2)[1];
            }
            case "breaks" -> violatedRules = rest;
            case "hunt" -> profile = Optional.of(rest);
            case "in" -> {
                finishEdit();
                method = rest;
            }
            case "-" -> original.append(rest).append('\n');
            case "+" -> replacement.append(rest).append('\n');
            case "", "#" -> {}
            default -> throw new IllegalStateException("bug " + id + ": invalid line '" + line + "'");
        }
    }

    private void finishEdit() {
        if (!method.isEmpty()) {
            edits.add(new Edit(method, original.toString(), replacement.toString()));
        }
        method = "";
        original.setLength(0);
        replacement.setLength(0);
    }

    private void finishBug() {
        finishEdit();
        if (!id.isEmpty()) {
            bugs.add(new Bug(id, description, violatedRules, List.copyOf(edits), profile));
        }
        edits.clear();
        id = "";
        violatedRules = "";
        profile = Optional.empty();
    }
}
