/** What the router knows about links to other NATS servers: origins, the forwarding table, and the interfaces that a link implements. */
@NullMarked
package io.stanchion.gateway.core.forwarding;

import org.jspecify.annotations.NullMarked;
