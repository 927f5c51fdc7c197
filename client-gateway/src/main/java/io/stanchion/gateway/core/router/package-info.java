/** Matches subjects against subscriptions, and passes messages to local subscribers, to peers and to links. */
@NullMarked
package io.stanchion.gateway.core.router;

import org.jspecify.annotations.NullMarked;
