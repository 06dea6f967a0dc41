package io.fairlead.server.service.configcenter;

import io.fairlead.server.replica.Caller;
import java.util.Map;
import java.util.OptionalLong;

/**
 * A request to change a document.
 *
 * @param caller the client that makes the request
 * @param id the document
 * @param comment the reason, stored in the history
 * @param expectedVersion the expected version of the document or gray release that is replaced, or 0 if none should exist. On a
 *     mismatch nothing is changed. Empty to accept any version
 * @param details the fields of {@link DocumentDetails} that a publication changes; an empty value removes its field
 * @param otherVersion like {@code expectedVersion}, for the published version if the request changes the gray release, and
 *     for the gray release otherwise
 */
public record EditRequest(
        Caller caller,
        DocumentId id,
        String comment,
        OptionalLong expectedVersion,
        Map<String, String> details,
        OptionalLong otherVersion) {
    /** Checks the length of the details. */
    public EditRequest {
        details.values().forEach(value -> ConfigLimits.DETAIL.check(value.length()));
    }

    /** A request with one expected version. */
    public EditRequest(
            Caller caller, DocumentId id, String comment, OptionalLong expectedVersion, Map<String, String> details) {
        this(caller, id, comment, expectedVersion, details, OptionalLong.empty());
    }

    /** A request that keeps the details of the document. */
    public EditRequest(Caller caller, DocumentId id, String comment, OptionalLong expectedVersion) {
        this(caller, id, comment, expectedVersion, Map.of());
    }

    /** {@return a copy that changes these details} */
    public EditRequest withDetails(Map<String, String> changes) {
        return new EditRequest(caller, id, comment, expectedVersion, changes, otherVersion);
    }

    /** {@return a copy that also expects this version} */
    public EditRequest withOtherVersion(OptionalLong version) {
        return new EditRequest(caller, id, comment, expectedVersion, details, version);
    }
}
