/** Auto configuration: finds the other nodes through seeds or an external NATS server, and keeps track of their addresses. */
@NullMarked
package io.stanchion.node.cluster.discovery;

import org.jspecify.annotations.NullMarked;
