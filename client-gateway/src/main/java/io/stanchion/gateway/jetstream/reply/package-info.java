/** Reads the headers of JetStream requests, and sends responses and statuses to their reply subjects. Thread-safe. */
@NullMarked
package io.stanchion.gateway.jetstream.reply;

import org.jspecify.annotations.NullMarked;
