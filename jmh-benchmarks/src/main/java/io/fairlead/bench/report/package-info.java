/**
 * Writes results as JSON, HdrHistogram files, and self-contained HTML pages with charts.
 *
 * <p>The classes are not thread-safe.
 */
@NullMarked
package io.fairlead.bench.report;

import org.jspecify.annotations.NullMarked;
