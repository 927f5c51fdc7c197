/**
 * Client connections: their sockets, logins, permissions, subscriptions, limits and pending output, and the publish
 * order across a reconnect. Start with {@code Connection} and {@code ClientProtocolHandler}.
 */
@NullMarked
package io.stanchion.gateway.connection;

import org.jspecify.annotations.NullMarked;
