/**
 * Messages, subjects, interest and permissions of core NATS, and the pages in which deliveries travel. This package
 * depends on neither sockets nor the streaming service.
 */
@NullMarked
package io.stanchion.gateway.core;

import org.jspecify.annotations.NullMarked;
