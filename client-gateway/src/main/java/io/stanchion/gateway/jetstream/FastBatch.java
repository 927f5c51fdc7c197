package io.stanchion.gateway.jetstream;

import io.stanchion.gateway.jetstream.FastBatchControl.Operation;
import io.stanchion.proto.jetstream.ApiError;
import io.stanchion.proto.stream.BatchPosition;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** The progress of one fast batch. It decides which responses are due, and its caller sends them. Guarded by its {@link OpenBatches}. */
final class FastBatch extends OpenBatches.Batch {
    /** As in nats-server. */
    private static final int FLOW_MAX = 500;

    /** Keeps the messages in order in the log, also if the client reconnects. */
    final String publisher;

    /** Names the batch in the log. */
    private final long number = ThreadLocalRandom.current().nextLong();

    private final boolean allowsGaps;
    private final long flow;

    // Sequences in the batch: the last message that has arrived, the last one with an outcome, and the last one in a
    // flow ack.
    private long received;
    private long settled;
    private long acknowledged;

    /** The messages without an outcome. */
    private int pending;

    /** The sequence in the stream of the last stored message. */
    private long stored;

    private long duplicateOf;

    /** The batch takes no more messages, and ends when all have an outcome. */
    private boolean isEnding;

    /** The gap that has ended the batch. */
    private byte @Nullable [] gap;

    /** The error that has ended the batch. It belongs to the message after {@link #received}. */
    private @Nullable ApiError error;

    /** The error that replaces the PubAck. */
    private @Nullable ApiError abortReason;

    private boolean hasSentErrors;

    FastBatch(OpenBatches.Key key, FastBatchControl first, String publisher) {
        super(key);
        this.publisher = publisher;
        allowsGaps = first.allowsGaps();
        flow = Math.min(FLOW_MAX, first.flow());
    }

    @Override
    boolean isWaitingForLog() {
        return pending > 0;
    }

    @Override
    void onTimeout() {} // its messages are stored, and nats-server sends no advisory either

    /** Returns whether the message is to be stored. Then {@link #onSettled} must follow. */
    boolean onMessage(FastBatchControl control, List<byte[]> responses) {
        Operation operation = control.operation();
        if (operation == Operation.PING) {
            onPing(control.sequence(), responses);
            return false;
        } else if (isEnding || !tryContinueAt(control.sequence(), responses)) {
            return false;
        }
        isEnding = operation == Operation.COMMIT || operation == Operation.END;
        if (operation == Operation.END) {
            return false;
        } else if (operation == Operation.START) {
            responses.add(flowAck());
        }
        received++;
        pending++;
        return true;
    }

    /** A ping has the sequence of the last message that the client has sent, and asks for the last flow ack again. */
    private void onPing(long sequence, List<byte[]> responses) {
        if (!isEnding && sequence > received && tryContinueAt(sequence + 1, responses)) {
            tryAdvance();
        }
        if (!isFinished()) {
            responses.add(flowAck());
        }
    }

    private boolean tryContinueAt(long sequence, List<byte[]> responses) {
        if (sequence == received + 1) {
            return true;
        }
        byte[] response = response("gap", "\"last_seq\":" + (received + 1) + ",\"seq\":" + sequence);
        if (allowsGaps && sequence > received) {
            responses.add(response);
            received = sequence - 1;
        } else {
            gap = response;
            isEnding = true;
        }
        return !isEnding;
    }

    /** What the log must know about the message that has just arrived; null if it may be stored after a refused one. */
    @Nullable
    BatchPosition position() {
        return allowsGaps
                ? null
                : BatchPosition.newBuilder()
                        .setBatch(number)
                        .setSequence(received)
                        .setFollowsUnanswered(pending > 1)
                        .build();
    }

    void onStored(long sequence, long streamSequence) {
        settled = sequence;
        stored = streamSequence;
    }

    void onDuplicate(long sequence, long streamSequence) {
        settled = sequence;
        duplicateOf = streamSequence;
    }

    /** A refusal can overtake the outcomes of earlier messages. So it settles nothing, and the lowest sequence decides. */
    void onError(FastBatchControl control, ApiError reason, List<byte[]> responses) {
        if (allowsGaps && control.operation() != Operation.COMMIT) {
            hasSentErrors = true;
            responses.add(errorResponse(control.sequence(), reason));
        } else if (control.sequence() <= received) {
            received = control.sequence() - 1;
            error = reason;
            isEnding = true;
        }
    }

    /** Ends the batch with an error, even if it allows gaps. The earlier messages stay stored. */
    void abort(ApiError reason) {
        if (!isEnding) {
            abortReason = reason;
            isEnding = true;
        }
    }

    /** A message has its outcome. */
    void onSettled(List<byte[]> responses) {
        pending--;
        if (!isFinished() && tryAdvance()) {
            responses.add(flowAck());
        }
    }

    private boolean tryAdvance() {
        long last = pending == 0 ? received : settled;
        if (last - acknowledged < flow) {
            return false;
        }
        acknowledged = last - last % flow;
        return true;
    }

    boolean isFinished() {
        return isEnding && pending == 0;
    }

    boolean hasSentErrors() {
        return hasSentErrors;
    }

    /** Adds the PubAck of a finished batch, after the reason if it has ended early. */
    void addResult(List<byte[]> responses) {
        JetStreamPubAckEncoder acks = key.stream().acks();
        if (error != null && !allowsGaps && received == 0) {
            responses.add(acks.refused(error));
            return;
        } else if (error != null) {
            responses.add(errorResponse(received + 1, error));
        } else if (abortReason != null) {
            responses.add(acks.refused(abortReason));
            return;
        } else if (gap != null) {
            responses.add(gap);
        } else if (!allowsGaps && received == 1 && duplicateOf != 0) {
            responses.add(acks.batchDuplicate(duplicateOf, key.id()));
            return;
        }
        responses.add(acks.batchStored(stored, "", key.id(), received));
    }

    private byte[] flowAck() {
        return response("ack", "\"seq\":" + acknowledged + ",\"msgs\":" + flow);
    }

    private static byte[] errorResponse(long sequence, ApiError reason) {
        return response(
                "err",
                "\"seq\":" + sequence + ",\"error\":" + ErrorJson.of(reason).toJson());
    }

    private static byte[] response(String type, String fields) {
        return ("{\"type\":\"" + type + "\"," + fields + "}").getBytes(StandardCharsets.UTF_8);
    }
}
