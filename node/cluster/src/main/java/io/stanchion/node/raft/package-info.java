/**
 * The replicated log of one Raft group. {@code BatchingProposer} collects the gateway's work into numbered batches, and
 * resubmits unanswered batches after a leader change. {@code RaftNode}, this node's Ratis server, passes each batch to
 * the leader. {@code LogGuard} refuses votes and leaders that contradict the log marks.
 */
@NullMarked
package io.stanchion.node.raft;

import org.jspecify.annotations.NullMarked;
