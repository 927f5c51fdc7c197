package io.stanchion.gateway.jetstream;

import io.netty.buffer.ByteBuf;
import io.stanchion.gateway.core.LinkAsSender;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.PublishOrderBarrier;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.account.ExportingClient;
import io.stanchion.gateway.service.Caller;
import io.stanchion.gateway.service.LinkRequestAdmission;
import io.stanchion.gateway.service.StreamLog;
import io.stanchion.gateway.service.StreamPublication;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.LargeMessageReference;
import io.stanchion.proto.StreamRecordCursor;
import io.stanchion.proto.Varints;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.jetstream.ApiError;
import io.stanchion.proto.stream.PublishConditions;
import io.stanchion.proto.stream.PublishProto;
import io.stanchion.proto.stream.StreamCommand;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A message that waits for its PubAck. Tens of thousands may wait, so its bytes are released as soon as the record is written. Owned by the log,
 * one thread at a time. The messages of batches are subclasses, which answer differently.
 */
class PendingStreamPublication implements StreamPublication, Runnable {
    private static final byte[] NOTHING = {};

    /** The tags and lengths of the conditions in the log entry, and their numbers. */
    private static final int CONDITIONS_BYTES = 48;

    private final StreamPublishHandler stream;
    private final Subject subject;
    private final @Nullable ReplyAddress ackTo;
    private final PublishConditions.@Nullable Builder conditions;
    private final PublisherIds.Publisher publisher;
    private final PublishOrderBarrier order;
    private final @Nullable LinkAsSender link;
    private final long linkEpoch;
    private final StreamCommand command;
    private final int recordBytes;
    private final int overheadBytes;
    private final long arrivedNanos = System.nanoTime();
    private byte[] record;

    /** Gets the error, or an empty text; null unless the message is traced. */
    private @Nullable Consumer<String> trace;

    /** A retained slice of the message, which keeps its memory reserved. */
    private @Nullable ByteBuf largeData;

    /** Must be called during the delivery of the message, on the same thread. */
    PendingStreamPublication(
            StreamPublishHandler stream,
            Message message,
            @Nullable ReplyAddress ackTo,
            PublishConditions.@Nullable Builder conditions) {
        PublishingClient sender = Objects.requireNonNull(message.sender());
        ByteBuf content = message.content();
        int dataBytes = content.readableBytes() - message.headerBytes();
        boolean isLarge = dataBytes > LargeMessageReference.INLINE_BYTES_MAX;
        this.stream = stream;
        this.subject = message.subject();
        this.ackTo = ackTo;
        this.conditions = conditions;
        this.publisher = stream.context().publishers().of(sender);
        this.order = sender.publishOrder();
        this.link = sender instanceof ExportingClient exporting && exporting.client() instanceof LinkAsSender ofExporter
                ? ofExporter
                : Caller.linkOf(message);
        this.linkEpoch = link == null ? 0 : link.epoch();
        this.command = isLarge ? stream.commandChargedTo(sender) : stream.command();
        this.largeData =
                isLarge ? content.retainedSlice(content.readerIndex() + message.headerBytes(), dataBytes) : null;
        this.record = recordOf(message, stream.transform(subject), isLarge ? 0 : dataBytes);
        this.recordBytes = record.length;
        this.overheadBytes = stream.fullName().length()
                + (ackTo == null ? 0 : ackTo.subject().length())
                + (conditions == null ? 0 : CONDITIONS_BYTES + message.headerBytes());
    }

    /** The only copy of the payload before the one into the log entry. */
    static byte[] recordOf(Message message, Subject subject, int dataBytes) {
        ByteBuf content = message.content();
        int headerBytes = message.headerBytes();
        byte[] record = new byte[StreamRecordCursor.length(subject.length(), headerBytes, dataBytes)];
        int position = 0;
        if (dataBytes > 0) {
            position = writeHead(StreamRecordCursor.DATA_TAG, dataBytes, record, position);
            content.getBytes(content.readerIndex() + headerBytes, record, position, dataBytes);
        }
        position = writeHead(StreamRecordCursor.SUBJECT_TAG, subject.length(), record, position + dataBytes);
        subject.writeTo(record, position);
        if (headerBytes > 0) {
            position = writeHead(StreamRecordCursor.HEADERS_TAG, headerBytes, record, position + subject.length());
            content.getBytes(content.readerIndex(), record, position, headerBytes);
        }
        return record;
    }

    private static int writeHead(byte tag, int length, byte[] target, int offset) {
        target[offset] = tag;
        return Varints.write(length, target, offset + 1);
    }

    /** To be called before {@link #submit}. */
    void reportTo(Consumer<String> awaiting) {
        trace = awaiting;
    }

    private void report(String error) {
        if (trace != null) {
            trace.accept(error);
            trace = null;
        }
    }

    private void report(ApiError error) {
        if (trace != null) {
            report(JetStreamError.describe(error));
        }
    }

    /** Appends the message as soon as it cannot overtake those of an earlier connection. */
    void submit() {
        if (ackTo == null) {
            publisher.onSilentPublishBegun();
        }
        order.submit(this);
    }

    @Override
    public void run() {
        StreamLog log = stream.context().log();
        if (link == null
                || LinkRequestAdmission.admit(
                        link, linkBytes(), log, stream.context().memory().limitCounters())) {
            log.publish(this);
        } else {
            onRefused(LinkRequestAdmission.OVERLOADED);
        }
    }

    private int linkBytes() {
        return recordBytes() + overheadBytes + LinkRequestAdmission.REQUEST_BYTES;
    }

    @Override
    public StreamCommand command() {
        return command;
    }

    @Override
    public PublishConditions.@Nullable Builder conditions() {
        return conditions;
    }

    @Override
    public @Nullable PublishProto atomicBatch() {
        return null;
    }

    @Override
    public String channel() {
        return stream.fullName();
    }

    @Override
    public String publisher() {
        return publisher.name();
    }

    @Override
    public long linkEpoch() {
        return linkEpoch;
    }

    @Override
    public @Nullable ByteBuf largeData() {
        return largeData;
    }

    @Override
    public int recordBytes() {
        return recordBytes;
    }

    @Override
    public int overheadBytes() {
        return overheadBytes;
    }

    @Override
    public void writeRecord(byte[] target, int offset) {
        System.arraycopy(record, 0, target, offset, recordBytes);
        releaseContent();
    }

    final void releaseContent() {
        record = NOTHING;
        if (largeData != null) {
            largeData.release();
            largeData = null;
        }
    }

    @Override
    public void onStored(long sequence) {
        onCounted(sequence, "");
    }

    @Override
    public void onCounted(long sequence, String value) {
        stream.context().traffic().onStored(System.nanoTime() - arrivedNanos);
        answerStored(sequence, value);
        end();
    }

    /** @param counterValue empty unless the stream has counters */
    void answerStored(long sequence, String counterValue) {
        if (ackTo != null) {
            answer(stream.acks().stored(sequence, counterValue));
        }
    }

    final void answer(byte[] pubAck) {
        if (ackTo != null) {
            stream.context().responses().send(ackTo, pubAck);
        }
    }

    final @Nullable ReplyAddress ackTo() {
        return ackTo;
    }

    @Override
    public void onDuplicate(long sequence) {
        report("msgid is duplicate");
        if (ackTo != null) {
            stream.context().responses().send(ackTo, stream.acks().duplicate(sequence));
        }
        end();
    }

    @Override
    public void onError(ApiError error) {
        report(error);
        sendError(error);
        end();
    }

    @Override
    public void onRefused(Refusal reason) {
        releaseContent();
        ApiError error = JetStreamError.ofRefusal(reason);
        report(error);
        if (link == null) {
            sendError(error);
        } else if (ackTo != null) {
            stream.context()
                    .refusals()
                    .send(
                            link,
                            linkEpoch,
                            reason,
                            overheadBytes + LinkRequestAdmission.REQUEST_BYTES,
                            () -> sendError(error));
        }
        end();
    }

    /** A replica that is behind still listens for a deleted stream. */
    private void sendError(ApiError error) {
        if (ackTo == null) {
            return;
        }
        ApiResponseSender responses = stream.context().responses();
        if (JetStreamError.of(error) == JetStreamError.STREAM_NOT_FOUND) {
            responses.sendNoResponders(ackTo, subject);
        } else {
            responses.send(ackTo, stream.acks().refused(error));
        }
    }

    /** Called once, after the outcome. */
    void end() {
        report("");
        if (link != null) {
            link.addPendingBytes(-linkBytes());
        }
        if (ackTo == null) {
            publisher.onSilentPublishEnded();
        }
        order.onAnswered();
    }
}
