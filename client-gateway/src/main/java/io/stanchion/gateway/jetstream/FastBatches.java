package io.stanchion.gateway.jetstream;

import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.wire.ApiLevel;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.jetstream.ApiError;
import io.stanchion.proto.stream.BatchPosition;
import io.stanchion.proto.stream.PublishConditions;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The fast batches of one account. Their messages go to the log at once, like any others, but share their acks. Thread-safe. */
final class FastBatches {
    private static final int OPEN_PER_STREAM_DEFAULT = 1_000;
    private static final int OPEN_DEFAULT = 50_000;

    private final JetStreamContext context;
    private final ApiResponseSender sender;
    private final OpenBatches<FastBatch> open;

    FastBatches(JetStreamContext context, ApiResponseSender sender) {
        this.context = context;
        this.sender = sender;
        this.open = new OpenBatches<>(
                context, context.resources().batchLimits().withDefaults(OPEN_PER_STREAM_DEFAULT, OPEN_DEFAULT));
    }

    /** Must be called during the delivery of the message, on the same thread. */
    void onMessage(
            StreamPublishHandler stream,
            Message message,
            FastBatchControl control,
            long requiredLevel,
            @Nullable ReplyAddress ackTo)
            throws ApiException {
        List<byte[]> responses = new ArrayList<>();
        FastBatch batch;
        boolean isToStore;
        BatchPosition position;
        synchronized (open) {
            batch = findOrOpen(OpenBatches.Key.of(stream, message, control.id()), message, control);
            if (requiredLevel > ApiLevel.NUMBER) {
                batch.abort(JetStreamError.API_LEVEL_REQUIRED.toProto());
            }
            isToStore = batch.onMessage(control, responses);
            position = batch.position();
            finishIfDue(batch, ackTo, responses);
        }
        send(ackTo, responses);
        if (!isToStore) {
            return;
        }
        try {
            PublishConditions.Builder conditions = stream.check(message);
            if (position != null) {
                conditions =
                        (conditions == null ? PublishConditions.newBuilder() : conditions).setBatchPosition(position);
            }
            new Part(batch, control, message, ackTo, conditions).submit();
        } catch (ApiException e) {
            onError(batch, control, e.error(), ackTo);
            onSettled(batch, ackTo);
        }
    }

    private FastBatch findOrOpen(OpenBatches.Key key, Message message, FastBatchControl control) throws ApiException {
        FastBatch batch = open.find(key);
        if (batch == null) {
            ApiException.refuseIf(
                    control.sequence() != 1 || control.operation() == FastBatchControl.Operation.PING,
                    JetStreamError.FAST_ID_UNKNOWN);
            batch = new FastBatch(
                    key,
                    control,
                    context.publishers()
                            .of(Objects.requireNonNull(message.sender()))
                            .name());
            ApiException.refuseIf(!open.tryOpen(batch), JetStreamError.FAST_TOO_MANY_OPEN);
        }
        return batch;
    }

    /** Sends the error while its message is still pending, so that no other thread can finish the batch before that. */
    private void onError(FastBatch batch, FastBatchControl control, ApiError error, @Nullable ReplyAddress ackTo) {
        List<byte[]> responses = new ArrayList<>();
        synchronized (open) {
            batch.onError(control, error, responses);
        }
        send(ackTo, responses);
    }

    private void onSettled(FastBatch batch, @Nullable ReplyAddress ackTo) {
        List<byte[]> responses = new ArrayList<>();
        synchronized (open) {
            batch.onSettled(responses);
            finishIfDue(batch, ackTo, responses);
        }
        send(ackTo, responses);
    }

    private void finishIfDue(FastBatch batch, @Nullable ReplyAddress ackTo, List<byte[]> responses) {
        if (!batch.isFinished()) {
            return;
        }
        open.closeAndRelease(batch);
        batch.addResult(responses);
        if (batch.hasSentErrors()) {
            // On the event loop of the client, the PubAck would overtake the errors that other threads have queued
            // there.
            List<byte[]> last = List.copyOf(responses);
            responses.clear();
            context.timers().schedule(0, () -> send(ackTo, last));
        }
    }

    private void send(@Nullable ReplyAddress ackTo, List<byte[]> responses) {
        for (int i = 0; ackTo != null && i < responses.size(); i++) {
            sender.send(ackTo, responses.get(i));
        }
    }

    /** A message that reports its outcome to its batch. */
    private final class Part extends PendingStreamPublication {
        private final FastBatch batch;
        private final FastBatchControl control;

        private Part(
                FastBatch batch,
                FastBatchControl control,
                Message message,
                @Nullable ReplyAddress ackTo,
                PublishConditions.@Nullable Builder conditions) {
            super(batch.key.stream(), message, ackTo, conditions);
            this.batch = batch;
            this.control = control;
        }

        @Override
        public String publisher() {
            return batch.publisher;
        }

        @Override
        void answerStored(long sequence, String counterValue) {
            synchronized (open) {
                batch.onStored(control.sequence(), sequence);
            }
        }

        @Override
        public void onDuplicate(long sequence) {
            synchronized (open) {
                batch.onDuplicate(control.sequence(), sequence);
            }
            end();
        }

        @Override
        public void onError(ApiError error) {
            FastBatches.this.onError(batch, control, error, ackTo());
            end();
        }

        @Override
        public void onRefused(Refusal reason) {
            releaseContent();
            onError(JetStreamError.ofRefusal(reason));
        }

        @Override
        void end() {
            onSettled(batch, ackTo());
            super.end();
        }
    }
}
