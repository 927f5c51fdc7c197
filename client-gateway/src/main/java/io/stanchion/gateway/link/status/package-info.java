/** What monitoring reports about links to other NATS servers. */
@NullMarked
package io.stanchion.gateway.link.status;

import org.jspecify.annotations.NullMarked;
