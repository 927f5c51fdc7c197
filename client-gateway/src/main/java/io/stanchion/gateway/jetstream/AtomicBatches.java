package io.stanchion.gateway.jetstream;

import static io.stanchion.gateway.jetstream.ApiException.refuseIf;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Subject;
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
import io.stanchion.proto.stream.StreamCommand;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Stages the atomic batches of one account in memory, and passes each to the log when its client commits it. Thread-safe. */
final class AtomicBatches {
    private static final int OPEN_PER_STREAM_DEFAULT = 50;
    private static final int OPEN_DEFAULT = 1_000;

    /** Apply stores a batch in one step. This is a little below the limit of an upload, because an end marker adds a header. */
    private static final int BYTES_MAX = 64_000_000;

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
        private int conditionsBytes;
        private int count;
        private boolean hasLargeMessage;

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
            new Commit(batch, message, ackTo, recordsOf(batch, headers)).submit();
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
        Subject subject = stream.transform(message.subject());
        int bytes = FRAMING_BYTES + StreamRecordCursor.length(subject.length(), message.headerBytes(), dataBytes);
        PublishConditions.Builder conditions = stream.check(message);
        if (conditions != null) {
            refuseIf(
                    !conditions.getExpectedLastMessageId().isEmpty(),
                    JetStreamError.ATOMIC_HEADER_UNSUPPORTED,
                    "Nats-Expected-Last-Msg-Id");
            PublishConditions built = conditions.setIndex(batch.records.size()).build();
            bytes += built.getSerializedSize();
            batch.conditionsBytes += FRAMING_BYTES + built.getSerializedSize();
            batch.run.addConditions(built);
        }
        batch.bytes += bytes;
        batch.hasLargeMessage |= dataBytes > LargeMessageReference.INLINE_BYTES_MAX;
        refuseIf(
                batch.bytes > BYTES_MAX,
                JetStreamError.ATOMIC_TOO_LARGE,
                "more than " + BYTES_MAX + " bytes; send smaller batches");
        refuseIf(
                batch.conditionsBytes > StreamPublication.ATOMIC_COMMAND_BYTES_MAX,
                JetStreamError.ATOMIC_TOO_LARGE,
                "more than " + StreamPublication.ATOMIC_COMMAND_BYTES_MAX
                        + " bytes of message IDs and expectations; send smaller batches");
        refuseIf(!open.tryCharge(batch, (long) MESSAGE_HEAP_BYTES + bytes), JetStreamError.ATOMIC_NO_MEMORY);
        batch.records.add(
                UnsafeByteOperations.unsafeWrap(PendingStreamPublication.recordOf(message, subject, dataBytes)));
    }

    /** Consumers recognize the end of a batch by a header, so the last stored message gets it in place of an end marker. */
    private static ByteString recordsOf(Staged batch, Headers commit) {
        List<ByteString> records = batch.records;
        if (commit.isEndMarker()) {
            StreamRecordCursor.Fields last = StreamRecordCursor.parse(records.remove(records.size() - 1));
            records.add(StreamRecordCursor.of(last.subject(), StoredHeaders.withCommit(last.headers()), last.data()));
        }
        records.replaceAll(RunRecordCursor::of);
        return ByteString.copyFrom(records);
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
        private final StreamCommand command;
        private PublishProto run;

        /** The records, if they enter the log in chunks. */
        private @Nullable ByteBuf upload;

        private Commit(Staged batch, Message message, @Nullable ReplyAddress ackTo, ByteString records) {
            super(batch.key.stream(), message, ackTo, null);
            this.batch = batch;
            this.command = batch.hasLargeMessage
                    ? batch.key.stream().commandChargedTo(Objects.requireNonNull(message.sender()))
                    : batch.key.stream().command();
            if (batch.hasLargeMessage || batch.bytes > ATOMIC_COMMAND_BYTES_MAX) {
                upload = Unpooled.wrappedBuffer(
                        records.asReadOnlyByteBufferList().toArray(ByteBuffer[]::new));
            } else {
                batch.run.setRecords(records);
            }
            this.run = batch.run.build();
            releaseContent(); // the records have the message
        }

        @Override
        public StreamCommand command() {
            return command;
        }

        @Override
        public @Nullable ByteBuf largeData() {
            return upload;
        }

        @Override
        public PublishProto atomicBatch() {
            return run;
        }

        /** Uploaded records count too, so that no log entry commits several large batches. */
        @Override
        public int recordBytes() {
            return Math.min(batch.bytes, ATOMIC_COMMAND_BYTES_MAX);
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
            upload = null;
            batch.dropMessages();
            open.release(batch);
            super.end();
        }
    }
}
