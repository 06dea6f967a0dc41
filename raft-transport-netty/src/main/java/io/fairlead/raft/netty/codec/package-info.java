/**
 * Encodes and decodes frames and messages. The codec for {@code raft.proto} is hand-written, so that log entries are
 * not re-encoded. Each object in this package is confined to the event loop of its connection.
 */
@NullMarked
package io.fairlead.raft.netty.codec;

import org.jspecify.annotations.NullMarked;
