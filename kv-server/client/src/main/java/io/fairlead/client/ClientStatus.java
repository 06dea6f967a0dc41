package io.fairlead.client;

import java.time.Instant;
import java.util.Optional;

/**
 * Whether a client's view is current.
 *
 * @param staleSince since when the view may lack changes; empty if it is current. For data from the disk cache, this is
 *     when it was saved.
 * @param problem why the view is stale; empty if it is current
 * @param member the URL of the member that the client follows; empty if there is none
 */
public record ClientStatus(Optional<Instant> staleSince, String problem, String member) {
    /** {@return whether the view may lack changes} */
    public boolean isStale() {
        return staleSince.isPresent();
    }
}
