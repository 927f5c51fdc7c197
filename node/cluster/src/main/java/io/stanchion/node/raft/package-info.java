/**
 * The replicated log of one Raft group.
 *
 * <p>A publish takes this way: {@link io.stanchion.node.raft.BatchingProposer} collects the work of this node's gateway into numbered batches;
 * {@link io.stanchion.node.raft.RaftNode}, this node's Ratis server, submits each batch to the leader, on this node or another. The leader
 * stores a batch as one log entry. If the leader changes, {@code BatchSender} submits the unanswered batches again under their old numbers, and
 * the replicated machine applies each number once.
 */
@NullMarked
package io.stanchion.node.raft;

import org.jspecify.annotations.NullMarked;
