/**
 * Conformance tests of the etcd API, which can run against any server: {@code ./mvnw verify -Pconformance
 * -Dendpoints=host:port}. The regular build runs them against a Fairlead member, and also against etcd if it is
 * installed.
 *
 * <p>Each run writes under its own key prefix and leaves existing data alone. Tests that affect the whole cluster
 * require {@code -Ddestructive=true}. The tests run sequentially.
 */
@NullMarked
package io.fairlead.server.adapter.etcd.conformance;

import org.jspecify.annotations.NullMarked;
