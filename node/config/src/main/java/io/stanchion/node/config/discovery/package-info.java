/** Auto configuration: the identity, the address and the seeds of a cluster node that has no list of peers. */
@NullMarked
package io.stanchion.node.config.discovery;

import org.jspecify.annotations.NullMarked;
