/**
 * Simulates disaster recovery after permanent quorum loss. An operator runs the real recovery tool on a survivor's
 * simulated disk, and the cluster continues under a new ID while members of the old cluster come back.
 */
@NullMarked
package io.fairlead.chaos.disaster;

import org.jspecify.annotations.NullMarked;
