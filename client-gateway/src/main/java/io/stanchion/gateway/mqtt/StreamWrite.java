package io.stanchion.gateway.mqtt;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.service.StreamLog;
import io.stanchion.gateway.service.StreamPublication;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.jetstream.ApiError;
import io.stanchion.proto.stream.PublishConditions;
import io.stanchion.proto.stream.PublishProto;
import io.stanchion.proto.stream.StreamCommand;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** One record, or one atomic batch, on its way into a stream. Owned by the log. */
final class StreamWrite implements StreamPublication {
    /** This object, its future, and what waits for the future. */
    private static final int OVERHEAD_BYTES = 128;

    private final Target target;
    private final String publisher;
    private final int bytes;
    private final @Nullable PublishProto batch;
    private final CompletableFuture<Long> stored = new CompletableFuture<>();
    private ByteString record;
    private long linkEpoch;
    private PublishConditions.@Nullable Builder conditions;
    private @Nullable ByteBuf largeData;

    record Target(StreamCommand command, String fullName) {
        Target(String account, String stream) {
            this(StreamCommand.newBuilder().setAccount(account).setName(stream).build(), account + "/" + stream);
        }

        /** For a large message, whose memory is charged to its publisher. */
        Target chargedTo(PublishingClient client) {
            return new Target(
                    command.toBuilder()
                            .setUser(client.user())
                            .setSource(client.source())
                            .build(),
                    fullName);
        }
    }

    /** @param batch if not null, it is stored in place of the record */
    StreamWrite(Target target, String publisher, ByteString record, @Nullable PublishProto batch) {
        this.target = target;
        this.publisher = publisher;
        this.record = record;
        this.batch = batch;
        this.bytes = batch == null ? record.size() : batch.getSerializedSize();
    }

    /** @param messageId lets the stream drop a repeat; empty for none */
    StreamWrite(Target target, String publisher, long linkEpoch, ApplicationMessage message, String messageId) {
        this(target, publisher, message.toRecord(), null);
        this.linkEpoch = linkEpoch;
        this.conditions = messageId.isEmpty()
                ? null
                : PublishConditions.newBuilder().setMessageId(ByteString.copyFromUtf8(messageId));
        ByteBuf large = message.largePayload();
        this.largeData = large == null ? null : large.retainedSlice();
    }

    /** The result is the sequence of the first record. */
    CompletableFuture<Long> submitTo(StreamLog log) {
        log.publish(this);
        return stored;
    }

    @Override
    public StreamCommand command() {
        return target.command;
    }

    @Override
    public PublishConditions.@Nullable Builder conditions() {
        return conditions;
    }

    @Override
    public @Nullable PublishProto atomicBatch() {
        return batch;
    }

    @Override
    public String channel() {
        return target.fullName;
    }

    @Override
    public String publisher() {
        return publisher;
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
        return bytes;
    }

    @Override
    public int overheadBytes() {
        return OVERHEAD_BYTES
                + target.fullName.length()
                + (conditions == null ? 0 : conditions.getMessageId().size());
    }

    @Override
    public void writeRecord(byte[] entry, int offset) {
        record.copyTo(entry, offset);
        releaseContent();
    }

    private void releaseContent() {
        record = ByteString.EMPTY;
        if (largeData != null) {
            largeData.release();
            largeData = null;
        }
    }

    @Override
    public void onStored(long sequence) {
        stored.complete(sequence);
    }

    @Override
    public void onCounted(long sequence, String value) {
        onStored(sequence);
    }

    @Override
    public void onDuplicate(long sequence) {
        onStored(sequence);
    }

    @Override
    public void onError(ApiError error) {
        stored.completeExceptionally(SessionException.of(error));
    }

    @Override
    public void onRefused(Refusal reason) {
        releaseContent();
        onError(JetStreamError.ofRefusal(reason));
    }
}
