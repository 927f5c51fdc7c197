package io.stanchion.chaos.mutant;

import java.io.IOException;
import java.util.List;

/**
 * The planted bugs: where each is woven in, under which fault it shows, and the checkers of which at least one must
 * find it.
 */
enum Mutant {
    REDELIVERED_FLAG_DROPPED(
            "io.stanchion.node.delivery.DeliveryPage",
            "onMessage",
            DeliveryMutations.DropFlag.class,
            "kill-leader",
            4,
            300,
            "redelivered-flag"),
    FLAG_ALWAYS_SET(
            "io.stanchion.node.delivery.DeliveryPage",
            "onMessage",
            DeliveryMutations.SetFlag.class,
            "kill-leader",
            4,
            300,
            "redelivered-flag"),
    MESSAGES_REORDERED(
            "io.stanchion.node.delivery.DeliveryPage",
            "to",
            DeliveryMutations.ReversePage.class,
            "kill-leader",
            4,
            300,
            "redelivered-flag"),
    PREFETCH_REORDERED(
            "io.stanchion.node.delivery.DeliveryPage",
            "message",
            DeliveryMutations.Reorder.class,
            "kill-leader",
            4,
            300,
            "redelivered-flag"),
    ACK_APPLIED_TWICE(
            "io.stanchion.raftsm.delivery.PushMember",
            "settle",
            DeliveryMutations.AckNextToo.class,
            "kill-leader",
            4,
            600,
            "skipped-deliveries|in-flight-bound"),
    DOUBT_IGNORED(
            "io.stanchion.raftsm.delivery.Dispatcher",
            "markMaybeDeliveredUntil",
            DeliveryMutations.NoDoubt.class,
            "kill-leader",
            20,
            600,
            "redelivered-flag"),
    DEAD_LETTER_LOST(
            "io.stanchion.node.delivery.DeadLetters",
            "letter",
            DeliveryMutations.SettleOnly.class,
            "kill-leader",
            4,
            300,
            "dead-letters"),
    ACK_BEFORE_COMMIT(
            "io.stanchion.gateway.stan.PendingChannelPublication",
            "recordBytes",
            LogMutations.AckAtOnce.class,
            "kill-leader",
            4,
            300,
            "lost-messages|real-time-order"),
    BATCH_RECORD_FORGOTTEN(
            "io.stanchion.raftsm.command.BatchApplier",
            "applyBatch",
            LogMutations.ForgetBatch.class,
            "partition-leader-deaf",
            20,
            600,
            "duplicate-messages|node"),
    LINK_FENCE_IGNORED(
            "io.stanchion.raftsm.model.ServingNodeAssignments",
            "admits",
            LogMutations.AdmitAnyEpoch.class,
            "link-spoke-node",
            1,
            150,
            "duplicate-messages|publisher-order"),
    POSITION_BEFORE_DATA(
            "io.stanchion.raftsm.store.StoreWriter",
            "writeNow",
            LogMutations.WriteLate.class,
            "rolling-restart",
            1,
            600,
            "lost-messages|replicas-agree|channel-shape|digests-equal|node"),
    NO_FSYNC(
            "org.apache.ratis.server.raftlog.segmented.BufferedWriteChannel",
            "flushBuffer",
            LogMutations.SkipSync.class,
            "power-cut-all",
            1,
            300,
            "lost-messages|replicas-agree|node"),
    BLANK_VOTER(
            "io.stanchion.node.cluster.VoterAdmission",
            "mayVote",
            LogMutations.VoteAnyway.class,
            "emptied-voter",
            1,
            300,
            "lost-messages|replicas-agree|node"),
    ROLLED_BACK_VOTER(
            "io.stanchion.node.cluster.DataLossDetector",
            "compare",
            LogMutations.ForgetPromises.class,
            "rolled-back-voter",
            1,
            300,
            "lost-messages|replicas-agree|node"),
    TRUNCATED_VOTER(
            "io.stanchion.node.storage.RaftLogWatermarks",
            "write",
            LogMutations.SkipMarks.class,
            "lagging-and-short-log",
            1,
            300,
            "lost-messages|replicas-agree"),
    READ_FROM_REPLICA(
            "io.stanchion.node.calls.LeaderCallForwarder",
            "call",
            JetStreamMutations.ReadOwnReplica.class,
            "pause-follower",
            1,
            300,
            "kv-linearizability"),
    EXPECTATION_IGNORED(
            "io.stanchion.raftsm.model.StreamAppender",
            "checkExpectations",
            JetStreamMutations.MeetAnyExpectation.class,
            "kill-leader",
            1,
            300,
            "kv-linearizability"),
    MESSAGE_ID_FORGOTTEN(
            "io.stanchion.raftsm.model.MessageDeduplicationIndex",
            "find",
            JetStreamMutations.ForgetIds.class,
            "kill-leader",
            1,
            300,
            "stream-deduplication"),
    KEYS_IGNORED(
            "io.stanchion.raftsm.delivery.jetstream.KeyScan",
            "keyOf",
            JetStreamMutations.MakeKeysUnique.class,
            "kill-leader",
            20,
            300,
            "consumer-key-order"),
    VIEW_STORES_TWICE(
            "io.stanchion.proto.StreamRecordCursor",
            "withSubject",
            JetStreamMutations.RepeatRun.class,
            "kill-leader",
            1,
            300,
            "bridge-sequences");

    final String className;
    final String method;
    final Class<?> advice;
    final String nemesis;
    final int seconds;
    final int rate;
    final String checkers;

    /**
     * @param nemesis the fault under which it is found, in a round of {@code seconds}, or of one injection if that
     *     takes longer. A bug that needs a request in flight at the moment of the fault gets time for a second injection
     * @param rate publishes per second while the CPUs keep up
     * @param checkers a pattern of their names
     */
    Mutant(String className, String method, Class<?> advice, String nemesis, int seconds, int rate, String checkers) {
        this.className = className;
        this.method = method;
        this.advice = advice;
        this.nemesis = nemesis;
        this.seconds = seconds;
        this.rate = rate;
        this.checkers = checkers;
    }

    /**
     * How long the suite waits for a node. Some mutants are found because a node never comes back, which costs all of this time. A healthy
     * node may need longer on a busy machine.
     */
    int timeoutSeconds() {
        return List.of(checkers.split("\\|", -1)).contains("node") ? 40 : 150;
    }

    byte[] classFile() throws IOException {
        return Weaver.weave(className, method, advice);
    }
}
