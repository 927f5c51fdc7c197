package io.stanchion.gateway.jetstream;

import static io.stanchion.gateway.jetstream.ApiException.refuseIf;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.service.StreamPublication;
import io.stanchion.gateway.wire.ApiLevel;
import io.stanchion.proto.HeaderBlock;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.LargeMessageReference;
import io.stanchion.proto.RunRecordCursor;
import io.stanchion.proto.StreamRecordCursor;
import io.stanchion.proto.jetstream.Advisory;
import io.stanchion.proto.jetstream.ApiError;
import io.stanchion.proto.stream.PublishConditions;
import io.stanchion.proto.stream.PublishProto;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Stages the atomic batches of one account in memory, and passes each to the log as one command when its client commits it. Thread-safe. */
final class AtomicBatches {
    private static final int OPEN_PER_STREAM_DEFAULT = 50;
    private static final int OPEN_DEFAULT = 1_000;

    /** The heap that a staged message takes besides its bytes. */
    private static final int MESSAGE_HEAP_BYTES = 256;

    /** The length of a record, and the tag and length of its conditions. */
    private static final int FRAMING_BYTES = 8;

    /** The value of {@code Nats-Batch-Commit} in a message that ends its batch, and is not stored. */
    private static final String END_OF_BATCH = "eob";

    private static final byte[] EMPTY = {};

    private final OpenBatches<Staged> open;
    private final AdvisoryPublisher advisories;
    private final int messagesMax;

    /**
     * @param sequence -1 if it is missing
     * @param commit null if it is missing
     */
    record Headers(String id, long sequence, @Nullable String commit) {
        static final String COMMIT = "Nats-Batch-Commit";

        /** Returns null if the message is in no atomic batch. */
        static @Nullable Headers read(Message message) {
            HeaderBlock headers = message.headers();
            String id = headers.text("Nats-Batch-Id");
            return id.isEmpty()
                    ? null
                    : new Headers(
                            id,
                            RequestFields.parseNumber(headers.text("Nats-Batch-Sequence")),
                            headers.has(COMMIT) ? headers.text(COMMIT) : null);
        }

        boolean isEndMarker() {
            return END_OF_BATCH.equals(commit);
        }

        long messages() {
            return isEndMarker() ? sequence - 1 : sequence;
        }
    }

    private final class Staged extends OpenBatches.Batch {
        private List<ByteString> records = new ArrayList<>();
        private final PublishProto.Builder run = PublishProto.newBuilder().setAtomic(true);
        private int bytes;
        private int count;

        /** Of the first message that could not be staged. The commit gets it, because clients ask for no reply to most messages. */
        private @Nullable ApiError error;

        private Staged(OpenBatches.Key key) {
            super(key);
        }

        private void dropMessages() {
            run.clear();
            records = List.of();
        }

        @Override
        boolean isWaitingForLog() {
            return false;
        }

        @Override
        void onTimeout() {
            advise(key, "timeout");
        }
    }

    AtomicBatches(JetStreamContext context, AdvisoryPublisher advisories) {
        PublishBatchLimits limits = context.resources().batchLimits();
        this.open = new OpenBatches<>(context, limits.withDefaults(OPEN_PER_STREAM_DEFAULT, OPEN_DEFAULT));
        this.advisories = advisories;
        this.messagesMax = limits.messagesMax();
    }

    /** Must be called during the delivery of the message, on the same thread. */
    void onMessage(
            StreamPublishHandler stream,
            Message message,
            Headers headers,
            long requiredLevel,
            @Nullable ReplyAddress ackTo)
            throws ApiException {
        refuseIf(JetStreamFieldRules.bytes(headers.id) > OpenBatches.ID_BYTES_MAX, JetStreamError.ATOMIC_ID_INVALID);
        refuseIf(headers.sequence < 0, JetStreamError.ATOMIC_SEQUENCE_MISSING);
        Staged batch;
        ApiError error;
        synchronized (open) {
            batch = findOrOpen(OpenBatches.Key.of(stream, message, headers.id), headers);
            error = addOrAbandon(batch, message, headers, requiredLevel);
        }
        if (error != null) {
            adviseOf(batch.key, error);
            throw new ApiException(error);
        } else if (headers.commit != null) {
            new Commit(batch, message, ackTo, runOf(batch, headers)).submit();
        } else if (ackTo != null) {
            stream.context().responses().send(ackTo, EMPTY);
        }
    }

    private Staged findOrOpen(OpenBatches.Key key, Headers headers) throws ApiException {
        Staged batch = open.find(key);
        if (batch == null) {
            checkCount(headers);
            refuseIf(headers.sequence != 1, JetStreamError.ATOMIC_INCOMPLETE);
            batch = new Staged(key);
            refuseIf(!open.tryOpen(batch), JetStreamError.ATOMIC_TOO_MANY_OPEN);
        }
        return batch;
    }

    private void checkCount(Headers headers) throws ApiException {
        if (headers.messages() > messagesMax) {
            throw new ApiException(JetStreamError.ATOMIC_TOO_LARGE.with(messagesMax));
        }
    }

    /** Returns why the batch was abandoned, or null. */
    private @Nullable ApiError addOrAbandon(Staged batch, Message message, Headers headers, long requiredLevel) {
        try {
            add(batch, message, headers, requiredLevel);
            return null;
        } catch (ApiException e) {
            open.closeAndRelease(batch);
            return e.error();
        }
    }

    private void add(Staged batch, Message message, Headers headers, long requiredLevel) throws ApiException {
        refuseIf(
                headers.commit != null && !headers.commit.equals("1") && !headers.isEndMarker(),
                JetStreamError.ATOMIC_COMMIT_INVALID);
        refuseIf(requiredLevel > ApiLevel.NUMBER, JetStreamError.API_LEVEL_REQUIRED);
        refuseIf(headers.sequence != batch.count + 1L || headers.messages() == 0, JetStreamError.ATOMIC_INCOMPLETE);
        checkCount(headers);
        int dataBytes = message.content().readableBytes() - message.headerBytes();
        refuseIf(
                dataBytes > LargeMessageReference.INLINE_BYTES_MAX,
                JetStreamError.ATOMIC_TOO_LARGE,
                "a message has more than " + LargeMessageReference.INLINE_BYTES_MAX
                        + " bytes; publish it without a batch");
        if (!headers.isEndMarker()) {
            batch.count++;
            stageUnlessFailed(batch, message, dataBytes);
        }
        if (headers.commit != null) {
            if (batch.error != null) {
                throw new ApiException(batch.error);
            }
            open.close(batch);
        }
    }

    private void stageUnlessFailed(Staged batch, Message message, int dataBytes) throws ApiException {
        try {
            if (batch.error == null) {
                stage(batch, message, dataBytes);
            }
        } catch (ApiException e) {
            batch.error = e.error();
            batch.dropMessages();
            open.resetCharge(batch);
            refuseIf(!open.tryCharge(batch, 2L * e.error().getArgument().length()), JetStreamError.ATOMIC_NO_MEMORY);
        }
    }

    private void stage(Staged batch, Message message, int dataBytes) throws ApiException {
        StreamPublishHandler stream = batch.key.stream();
        byte[] record = PendingStreamPublication.recordOf(message, stream.transform(message.subject()), dataBytes);
        int bytes = FRAMING_BYTES + record.length;
        PublishConditions.Builder conditions = stream.check(message);
        if (conditions != null) {
            refuseIf(
                    !conditions.getExpectedLastMessageId().isEmpty(),
                    JetStreamError.ATOMIC_HEADER_UNSUPPORTED,
                    "Nats-Expected-Last-Msg-Id");
            PublishConditions built = conditions.setIndex(batch.records.size()).build();
            bytes += built.getSerializedSize();
            batch.run.addConditions(built);
        }
        batch.bytes += bytes;
        refuseIf(
                batch.bytes > StreamPublication.ATOMIC_BYTES_MAX,
                JetStreamError.ATOMIC_TOO_LARGE,
                "more than " + StreamPublication.ATOMIC_BYTES_MAX + " bytes; send smaller batches");
        refuseIf(!open.tryCharge(batch, (long) MESSAGE_HEAP_BYTES + bytes), JetStreamError.ATOMIC_NO_MEMORY);
        batch.records.add(UnsafeByteOperations.unsafeWrap(record));
    }

    /** Consumers recognize the end of a batch by a header, so the last stored message gets it in place of an end marker. */
    private static PublishProto runOf(Staged batch, Headers commit) {
        List<ByteString> records = batch.records;
        if (commit.isEndMarker()) {
            StreamRecordCursor.Fields last = StreamRecordCursor.parse(records.remove(records.size() - 1));
            records.add(StreamRecordCursor.of(last.subject(), StoredHeaders.withCommit(last.headers()), last.data()));
        }
        records.replaceAll(RunRecordCursor::of);
        return batch.run.setRecords(ByteString.copyFrom(records)).build();
    }

    private void adviseOf(OpenBatches.Key key, ApiError error) {
        switch (JetStreamError.of(error)) {
            case ATOMIC_INCOMPLETE -> advise(key, "incomplete");
            case ATOMIC_TOO_LARGE, ATOMIC_NO_MEMORY -> advise(key, "large");
            case API_LEVEL_REQUIRED -> advise(key, "unsupported");
            default -> {}
        }
    }

    private void advise(OpenBatches.Key key, String reason) {
        advisories.publish(Advisory.newBuilder()
                .setKind(Advisory.Kind.BATCH_ABANDONED)
                .setStream(key.stream().command().getName())
                .setBatch(key.id())
                .setReason(reason)
                .build());
    }

    /** Keeps the memory of its batch until the answer, because back pressure only sees the size of the last message. */
    private final class Commit extends PendingStreamPublication {
        private final Staged batch;
        private PublishProto run;

        private Commit(Staged batch, Message message, @Nullable ReplyAddress ackTo, PublishProto run) {
            super(batch.key.stream(), message, ackTo, null);
            this.batch = batch;
            this.run = run;
            releaseContent(); // the run has the message
        }

        @Override
        public PublishProto atomicBatch() {
            return run;
        }

        @Override
        public int recordBytes() {
            return batch.bytes;
        }

        @Override
        void answerStored(long firstSequence, String counterValue) {
            int count = batch.count;
            answer(batch.key.stream()
                    .acks()
                    .batchStored(firstSequence + count - 1, counterValue, batch.key.id(), count));
        }

        @Override
        void end() {
            // A refusal that waits for its link keeps this object.
            run = PublishProto.getDefaultInstance();
            batch.dropMessages();
            open.release(batch);
            super.end();
        }
    }
}
