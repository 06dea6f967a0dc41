package io.fairlead.server.service.environment;

import io.fairlead.server.service.configcenter.DocumentId;
import io.fairlead.server.service.release.Release;
import java.util.List;
import java.util.Map;

/**
 * What an import or a clone did, or would do.
 *
 * @param steps one for each document of the source
 * @param ignored the files of an archive that are not imported, each with the reason
 * @param plan a digest of the source and of what happens to the target
 * @param diffs the unified diffs, with secrets masked, if they were requested
 * @param changes the documents that would be written, if they were requested
 */
public record TransferReport(
        List<Step> steps,
        List<String> ignored,
        String plan,
        Map<DocumentId, String> diffs,
        List<Release.DocumentUpdate> changes) {
    /** What happens to a document. */
    public enum Outcome {
        /** The target does not have it. */
        NEW,
        /** It gets a new version. */
        CHANGED,
        /** The target has it in the same state. */
        UNCHANGED,
        /** The target keeps another state of it. */
        SKIPPED,
        /** The target has another state of it, which stops the whole transfer. */
        CONFLICT
    }

    /**
     * A document.
     *
     * @param id its name in the target
     * @param outcome what happens to it
     * @param differences content, type or the names of details
     * @param targetVersion the version that the target had; 0 if none
     * @param notes what the user should know about it
     */
    public record Step(
            DocumentId id, Outcome outcome, List<String> differences, long targetVersion, List<String> notes) {
        boolean writes() {
            return outcome == Outcome.NEW || outcome == Outcome.CHANGED;
        }
    }

    /** {@return the documents with an outcome} */
    public List<Step> with(Outcome outcome) {
        return steps.stream().filter(step -> step.outcome == outcome).toList();
    }

    /** {@return whether a conflict keeps everything from being written} */
    public boolean isAborted() {
        return !with(Outcome.CONFLICT).isEmpty();
    }
}
