/** The protocol between NATS servers: its parser, its writer, and the JSON of INFO and CONNECT. */
@NullMarked
package io.stanchion.gateway.link.wire;

import org.jspecify.annotations.NullMarked;
