/** The sessions of MQTT 3.1.1, kept in streams and consumers. The package {@code connection} reads the packets. */
@NullMarked
package io.stanchion.gateway.mqtt;

import org.jspecify.annotations.NullMarked;
