/**
 * Membership and leadership: which nodes are members, which may vote, which should lead, and which serves a link. A
 * node that has lost data must not vote, or it could help to elect a leader that lacks acknowledged messages. Start
 * with {@code Membership}, which decides at each start whether this node may vote.
 */
@NullMarked
package io.stanchion.node.cluster;

import org.jspecify.annotations.NullMarked;
