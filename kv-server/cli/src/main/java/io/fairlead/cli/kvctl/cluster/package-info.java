/** Generates the certificates and settings of a cluster on hosts. Objects belong to the command's thread. */
@NullMarked
package io.fairlead.cli.kvctl.cluster;

import org.jspecify.annotations.NullMarked;
