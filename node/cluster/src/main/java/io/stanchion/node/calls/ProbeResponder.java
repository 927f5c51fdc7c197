package io.stanchion.node.calls;

import io.stanchion.proto.jetstream.LeaderFrame;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;

/** Answers the questions of a leader: {@link ReadIndexProbes} and {@link FollowerApplyBarriers}. Nodes without JetStream answer too. Thread-safe. */
public final class ProbeResponder {
    private final LeaderCallContext context;
    private final BooleanSupplier hasClients;

    /** Oldest first. A question is dropped when its leader has stopped waiting. */
    private final Queue<Question> unanswered = new ConcurrentLinkedQueue<>();

    private record Question(String leader, long index) {}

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
            answerWhenApplied(new Question(leader, frame.getAwaitIndex()));
        }
    }

    private void answerWhenApplied(Question question) {
        unanswered.add(question);
        context.timers().schedule(FollowerApplyBarriers.WAIT_MILLIS_MAX, () -> unanswered.remove(question));
        onApplied();
    }

    /** Call this after the applied index has grown. Does not block. */
    public void onApplied() {
        for (Question next = unanswered.peek(); next != null && isDue(next); next = unanswered.peek()) {
            if (unanswered.remove(next)) {
                context.mesh()
                        .send(
                                next.leader,
                                LeaderFrame.newBuilder()
                                        .setIndexApplied(next.index)
                                        .build());
            }
        }
    }

    private boolean isDue(Question question) {
        return context.appliedIndex().getAsLong() >= question.index || !hasClients.getAsBoolean();
    }
}
