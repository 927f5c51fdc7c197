/**
 * Membership and leadership: who is a member of the cluster, which member may vote, and which one should lead.
 *
 * <p>Raft is safe only if no voter forgets what it has written or voted for. So this package is mostly about nodes that have lost
 * something: an empty disk, an old copy of the data directory, a corrupt file. Such a node must not vote, or it could help to elect a
 * leader that lacks acknowledged messages.
 *
 * <ul>
 *   <li>{@link io.stanchion.node.cluster.VoterAdmission} decides at each start whether this node may vote. A node that may not vote asks the
 *       leader to remove it from the group, and then to add it again without data. {@code MembershipMonitor} exchanges reports with the other
 *       members while this node runs.
 *   <li>{@code DataLossDetector} and {@code PeerWatermarks} detect lost data: each node regularly reports to the others how far its log is, and
 *       compares its log with what they remember when it starts.
 *   <li>{@link io.stanchion.node.cluster.Quarantine} quarantines the data of a running node when corruption is found.
 *   <li>{@link io.stanchion.node.cluster.RaftAdmin} changes the members and transfers leadership. It works on the leader only.
 *   <li>{@code SlowLeaderDetector}, {@code TransfereeSelector} and {@code DiskAlarm} find a better leader when this one is slow or short of disk space.
 * </ul>
 */
@NullMarked
package io.stanchion.node.cluster;

import org.jspecify.annotations.NullMarked;
