/**
 * The {@code force-new-cluster} command, which recovers a cluster from one surviving member after permanent quorum
 * loss.
 */
@NullMarked
package io.fairlead.cli.recovery;

import org.jspecify.annotations.NullMarked;
