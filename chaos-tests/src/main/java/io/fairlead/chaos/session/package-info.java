/**
 * Simulates client sessions. Clients retry, move between members and go idle, while a checker records every command
 * that takes effect.
 */
@NullMarked
package io.fairlead.chaos.session;

import org.jspecify.annotations.NullMarked;
