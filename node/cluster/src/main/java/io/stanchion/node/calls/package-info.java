/** Carries the acks, pulls and queries that bypass the log from any gateway to the leader, and answers queries there. */
@NullMarked
package io.stanchion.node.calls;

import org.jspecify.annotations.NullMarked;
