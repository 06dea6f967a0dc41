package io.fairlead.chaos.mutants;

import java.util.List;
import java.util.Optional;

/**
 * A bug that is injected to verify that the tests detect it.
 *
 * @param id a short, stable identifier
 * @param description a one-sentence description in the terms of the Raft paper
 * @param violatedRules the sections of the paper that the bug violates
 * @param edits the source changes
 * @param profile the kind of run in which to look for the bug, or empty for all kinds
 */
public record Bug(String id, String description, String violatedRules, List<Edit> edits, Optional<String> profile) {
    /**
     * One replacement in the source code.
     *
     * @param method the method or constructor whose body is edited
     * @param original the original code, matched regardless of whitespace
     * @param replacement the replacement code
     */
    public record Edit(String method, String original, String replacement) {}

    @Override
    public String toString() {
        return id + ": " + description;
    }
}
