/**
 * Mutation testing with injected bugs. Each bug is a small edit of a method's source, compiled for one run only. The
 * simulator must detect the library's bugs, and runs with real clusters the server's. Classes are immutable, except for
 * the file parsers, which are confined to one thread.
 */
@NullMarked
package io.fairlead.chaos.mutants;

import org.jspecify.annotations.NullMarked;
