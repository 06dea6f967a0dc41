/**
 * Optional client sessions, which make a command take effect exactly once even if it is proposed several times (Raft
 * dissertation, §6.3). A client holds a {@link io.fairlead.raft.session.Session}. Every member wraps its state machine
 * in a {@link io.fairlead.raft.session.SessionMachine}.
 *
 * <h2>Rules that tests cite</h2>
 *
 * <ul>
 *   <li>X-5: A session command is executed once, and every retry gets the same result.
 *   <li>X-6: A result is kept until the client acknowledges it; its number is then invalid.
 *   <li>X-7: The session table is in every snapshot, and as durable as the commands' effects.
 *   <li>X-8: Sessions expire by log time.
 *   <li>X-9: No command of an expired session is executed, and its client is notified.
 *   <li>X-10: The limits for sessions and results are in the log.
 *   <li>X-11: Session IDs are random and never reused.
 *   <li>X-12: A session can be resumed through any member.
 * </ul>
 */
@NullMarked
package io.fairlead.raft.session;

import org.jspecify.annotations.NullMarked;
