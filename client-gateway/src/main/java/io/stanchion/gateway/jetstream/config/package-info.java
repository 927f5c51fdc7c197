/** The defaults and the rules of JetStream configurations that need no replicated state. Thread-safe. */
@NullMarked
package io.stanchion.gateway.jetstream.config;

import org.jspecify.annotations.NullMarked;
