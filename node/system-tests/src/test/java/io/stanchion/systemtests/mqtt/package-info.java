/** MQTT sessions and messages, compared with nats-server and across failovers. */
@NullMarked
package io.stanchion.systemtests.mqtt;

import org.jspecify.annotations.NullMarked;
