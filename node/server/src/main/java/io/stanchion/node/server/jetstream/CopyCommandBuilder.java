package io.stanchion.node.server.jetstream;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.memory.ChunkedBuffer;
import io.stanchion.gateway.jetstream.OriginReader;
import io.stanchion.gateway.jetstream.StoredHeaders;
import io.stanchion.gateway.jetstream.StreamSubjectTransform;
import io.stanchion.proto.HeaderBlock;
import io.stanchion.proto.LargeMessageReference;
import io.stanchion.proto.LargeMessageUpload;
import io.stanchion.proto.RunRecordCursor;
import io.stanchion.proto.SourceNames;
import io.stanchion.proto.StreamRecordCursor;
import io.stanchion.proto.StreamSources;
import io.stanchion.proto.TimerHeaders;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.jetstream.StoredMessage;
import io.stanchion.proto.stream.CopyProto;
import io.stanchion.proto.stream.PublishConditions;
import io.stanchion.proto.stream.PublishProto;
import io.stanchion.proto.stream.StreamCommand;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.model.CopyStep;
import io.stanchion.raftsm.store.MessageReader;
import io.stanchion.raftsm.store.NotFetchedException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the messages of one {@link CopyStep}, as many as fit into one command, and builds that command. Owned by {@code jetstream-copy}. */
final class CopyCommandBuilder implements MessageReader.ReferenceSink {
    /** A batch ends with the message that reaches this size. */
    private static final int BYTES_MAX = 256 << 10;

    private final CopyStep step;
    private final MessageReader messages;
    private final String originName;
    private final String transformNames;
    private final List<StreamSubjectTransform> transforms;
    private final StreamSubjectTransform ofStream;
    private final CopyProto.Builder copy;
    private final PublishProto.Builder run = PublishProto.newBuilder();
    private final List<ByteString> records = new ArrayList<>();
    private int bytes;
    private boolean isFull;

    /** The only message of this batch, if it is large. */
    private @Nullable LargeData large;

    CopyCommandBuilder(CopyStep step, MessageReader messages) {
        this.messages = messages;
        this.step = step;
        originName = SourceNames.ofOrigin(step.source());
        transformNames = SourceNames.ofTransformsInCopy(step.source());
        transforms = StreamSources.transformsOf(step.source()).stream()
                .map(StreamSubjectTransform::of)
                .toList();
        ofStream = StreamSubjectTransform.of(step.config().getSubjectTransform());
        copy = step.command().toBuilder();
    }

    /** @throws NotFetchedException for the first message. The batch ends before a later one that must be fetched */
    void read() {
        try {
            readPages();
        } catch (NotFetchedException miss) {
            if (records.isEmpty()) {
                throw miss;
            } else if (!isFull) {
                endAt(copy.getSequences(records.size() - 1));
            }
        }
    }

    /** Reads the disk one page at a time, so it reads little more than the batch can take. */
    private void readPages() {
        long origin = copy.getOriginId();
        SequenceRanges ranges = step.ranges();
        for (int i = 0; i < ranges.ranges() && !isFull; i++) {
            long last = ranges.last(i);
            for (long next = ranges.first(i); next <= last && !isFull; ) {
                if (messages.lastInMemory(origin, next, next) < next) {
                    messages.preload(origin, next, last);
                }
                long end = Math.max(next, messages.lastInMemory(origin, next, last));
                messages.read(origin, next, end, this);
                next = end + 1;
            }
        }
    }

    @Override
    public void onMessage(long sequence, long timestampNanos, ByteString record) {
        if (!isFull) {
            add(sequence, timestampNanos, StreamRecordCursor.parse(record));
            if (bytes >= BYTES_MAX) {
                endAt(sequence);
            }
        }
    }

    @Override
    public void onLargeMessage(long sequence, long timestampNanos, LargeMessageReference record) {
        if (isFull) {
            return;
        }
        if (records.isEmpty()) {
            large = LargeData.of(record, messages);
            add(sequence, timestampNanos, StreamRecordCursor.parse(record.reply()));
            endAt(sequence);
        } else {
            endAt(sequence - 1);
        }
    }

    /** Takes the messages that a remote origin has delivered. */
    void read(OriginReader reader, int messagesMax) {
        copy.setOriginIdentity(reader.identity());
        for (StoredMessage message : reader.messages(messagesMax)) {
            ByteString data = message.getData();
            boolean isLarge = message.getHeaders().size() + data.size() > ChunkedBuffer.SMALL_BYTES_MAX;
            if (bytes >= BYTES_MAX || large != null || (isLarge && !records.isEmpty())) {
                break;
            } else if (isLarge) {
                large = new LargeData(
                        data.size(),
                        offset ->
                                data.substring(offset, Math.min(data.size(), offset + LargeMessageUpload.CHUNK_BYTES)));
            }
            add(
                    message.getSequence(),
                    message.getTimeNanos(),
                    new StreamRecordCursor.Fields(
                            message.getSubject(), message.getHeaders(), isLarge ? ByteString.EMPTY : data));
            copy.setLast(message.getSequence());
        }
        copy.setLag(Math.max(0, reader.lag() - records.size()));
    }

    private void endAt(long sequence) {
        copy.setLast(sequence);
        isFull = true;
    }

    private void add(long sequence, long timestampNanos, StreamRecordCursor.Fields message) {
        ByteString original =
                message.subject().isEmpty() ? ByteString.copyFromUtf8(step.defaultSubject()) : message.subject();
        Subject subject = Subject.ofBytes(original.toByteArray());
        int match = 0;
        while (match < transforms.size() - 1 && !transforms.get(match).matches(subject)) {
            match++;
        }
        Subject stored = ofStream.applyToCopy(transforms.get(match).applyToCopy(subject));
        ByteString headers = message.headers();
        if (!headers.isEmpty()) {
            addConditions(HeaderBlock.of(headers));
        }
        if (step.config().hasMirror()) {
            headers = StoredHeaders.ofMirror(headers);
        } else {
            headers = StoredHeaders.withSource(
                    headers, originName + " " + sequence + " " + transformNames, original, copy.getOriginIdentity());
        }
        ByteString record = RunRecordCursor.of(
                StreamRecordCursor.of(UnsafeByteOperations.unsafeWrap(stored.array()), headers, message.data()));
        records.add(record);
        bytes += record.size();
        copy.addSequences(sequence).addTimesNanos(timestampNanos);
    }

    /** The origin has checked the expectations. A mirror takes duplicates too, because it must not differ from its origin. */
    private void addConditions(HeaderBlock headers) {
        PublishConditions.Builder conditions = PublishConditions.newBuilder();
        if (!step.config().hasMirror()) {
            conditions.setMessageId(headers.value("Nats-Msg-Id"));
        }
        String rollup = step.config().getAllowRollup() ? headers.text(TimerHeaders.ROLLUP) : "";
        if (rollup.equalsIgnoreCase("sub")) {
            conditions.setRollup(PublishConditions.Rollup.SUBJECT);
        } else if (rollup.equalsIgnoreCase("all")) {
            conditions.setRollup(PublishConditions.Rollup.ALL);
        }
        if (!conditions.getMessageId().isEmpty() || conditions.getRollup() != PublishConditions.Rollup.NONE) {
            run.addConditions(conditions.setIndex(records.size()));
            bytes += conditions.getMessageId().size();
        }
    }

    /** The message whose data must be uploaded before the command; null if there is none. */
    @Nullable
    LargeData large() {
        return large;
    }

    CommandProto.Builder command() {
        return CommandProto.newBuilder()
                .setStream(StreamCommand.newBuilder()
                        .setAccount(step.account())
                        .setName(step.config().getName())
                        .setPublish(run.setRecords(ByteString.copyFrom(records)).setCopy(copy)));
    }
}
