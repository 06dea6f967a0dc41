/** Text and HTML reports of experiments, failed simulations and invalid histories. */
@NullMarked
package io.fairlead.chaos.report;

import org.jspecify.annotations.NullMarked;
