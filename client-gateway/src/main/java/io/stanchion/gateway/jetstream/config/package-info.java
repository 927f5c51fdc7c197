/** The defaults and the rules of JetStream configurations that need no replicated state. Thread-safe. */
package io.stanchion.gateway.jetstream.config;
