package io.fairlead.server.service.configcenter;

import org.jspecify.annotations.Nullable;

/**
 * The result of a committed change.
 *
 * @param id the document
 * @param version the resulting version
 * @param revision the store revision of the change
 * @param gray the canary (gray) release that is active after the change; null if there is none
 */
public record ChangeResult(
        DocumentId id,
        DocumentVersion version,
        long revision,
        @Nullable DocumentVersion gray) {}
