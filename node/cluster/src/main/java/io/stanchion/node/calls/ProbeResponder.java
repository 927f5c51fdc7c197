package io.stanchion.node.calls;

import io.stanchion.proto.jetstream.LeaderFrame;
import java.util.function.BooleanSupplier;

/** Answers the questions of a leader: {@link ReadIndexProbes} and {@link FollowerApplyBarriers}. Nodes without JetStream answer too. Thread-safe. */
public final class ProbeResponder {
    private static final long POLL_MILLIS = 2;

    private final LeaderCallContext context;
    private final BooleanSupplier hasClients;

    /** @param hasClients whether this node serves JetStream clients. If not, no leader has to wait for it */
    public ProbeResponder(LeaderCallContext context, BooleanSupplier hasClients) {
        this.context = context;
        this.hasClients = hasClients;
    }

    public void onFrame(String leader, LeaderFrame frame) {
        if (frame.getProbe() != 0) {
            context.mesh()
                    .send(
                            leader,
                            LeaderFrame.newBuilder()
                                    .setProbeAnswered(frame.getProbe())
                                    .setTerm(context.term().getAsLong())
                                    .build());
        } else if (frame.getAwaitIndex() != 0) {
            answerWhenApplied(leader, frame.getAwaitIndex(), FollowerApplyBarriers.WAIT_MILLIS_MAX);
        }
    }

    private void answerWhenApplied(String leader, long index, long leftMillis) {
        if (context.appliedIndex().getAsLong() >= index || !hasClients.getAsBoolean()) {
            context.mesh()
                    .send(
                            leader,
                            LeaderFrame.newBuilder().setIndexApplied(index).build());
        } else if (leftMillis > 0) {
            context.timers().schedule(POLL_MILLIS, () -> answerWhenApplied(leader, index, leftMillis - POLL_MILLIS));
        }
    }
}
