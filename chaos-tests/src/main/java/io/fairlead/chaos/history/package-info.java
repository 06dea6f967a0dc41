/**
 * Parses history files, recorded from any system, and checks them against consistency models. Values are JSON. Classes
 * are immutable, except for {@link io.fairlead.chaos.history.HistoryParser}, which is confined to the reading thread.
 */
@NullMarked
package io.fairlead.chaos.history;

import org.jspecify.annotations.NullMarked;
