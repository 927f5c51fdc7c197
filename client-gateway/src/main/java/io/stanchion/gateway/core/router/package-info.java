/**
 * Matches subjects against subscriptions, and passes messages to local subscribers, to peers and to links. The
 * forwarding rules for links and the send windows of accounts are here too. Start with {@code Router}.
 */
@NullMarked
package io.stanchion.gateway.core.router;

import org.jspecify.annotations.NullMarked;
