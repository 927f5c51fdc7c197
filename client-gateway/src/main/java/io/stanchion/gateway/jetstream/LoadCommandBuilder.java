package io.stanchion.gateway.jetstream;

import com.google.protobuf.ByteString;
import io.stanchion.gateway.core.Subject;
import io.stanchion.proto.HeaderBlock;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.LargeMessageReference;
import io.stanchion.proto.LargeMessageUpload;
import io.stanchion.proto.LoadLimits;
import io.stanchion.proto.RunRecordCursor;
import io.stanchion.proto.StreamRecordCursor;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.proto.jetstream.ApiError;
import io.stanchion.proto.jetstream.SourcePosition;
import io.stanchion.proto.jetstream.StoredMessage;
import io.stanchion.proto.stream.DeleteStreamProto;
import io.stanchion.proto.stream.LoadProto;
import io.stanchion.proto.stream.StreamCommand;
import io.stanchion.proto.stream.StreamReply;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Builds the commands that load one staged stream, for a restore and for an import. It checks each message, so that an error can
 * name the message. The caller proposes the commands in order. Not thread-safe.
 */
public final class LoadCommandBuilder {
    /** A command ends with the message that reaches this size. */
    private static final int BYTES_MAX = 256 << 10;

    private final StreamCommand template;
    private final long streamId;
    private final SourceHeaders sources;
    private final Deque<CommandProto> ready = new ArrayDeque<>();

    // The next commands
    private final LoadProto.Messages.Builder messages = LoadProto.Messages.newBuilder();
    private final ByteString.Output records = ByteString.newOutput();
    private final Map<Integer, SourcePosition> positions = new TreeMap<>();
    private final LoadProto.Removal.Builder removal = LoadProto.Removal.newBuilder();

    private long last;
    private @Nullable LargeMessageUpload upload;
    private int uploadedBytes;

    /** @param begun the reply to {@code begin} */
    public LoadCommandBuilder(StreamCommand begin, StreamReply begun) {
        template = begin.toBuilder().clearLoad().build();
        sources = new SourceHeaders(begin.getLoad().getBegin().getConfig());
        streamId = begun.getStreamId();
        last = begun.getState().getLastSeq();
    }

    /** The last sequence that was added. */
    public long last() {
        return last;
    }

    /** Adds a message with all its data. */
    public void addMessage(StoredMessage message) throws IOException {
        ByteString data = message.getData();
        boolean isLarge = data.size() > LargeMessageReference.INLINE_BYTES_MAX;
        addMessage(isLarge ? message.toBuilder().clearData().build() : message, data.size());
        while (upload != null) {
            addChunk(data.substring(uploadedBytes, uploadedBytes + upload.chunkBytes(uploadedBytes)));
        }
    }

    /** @param dataBytes if the message has less data, all of it must follow with {@link #addChunk} */
    void addMessage(StoredMessage message, int dataBytes) throws IOException {
        check(message, dataBytes);
        if (dataBytes > message.getData().size()) {
            endMessages();
            upload = LargeMessageUpload.of(dataBytes);
            uploadedBytes = 0;
        }
        if (messages.getSequencesCount() == 0) {
            messages.setPrevious(last);
        }
        if (!message.getHeaders().isEmpty()) {
            readHeaders(message);
        }
        last = message.getSequence();
        messages.addSequences(last).addTimesNanos(message.getTimeNanos());
        RunRecordCursor.of(StreamRecordCursor.of(message.getSubject(), message.getHeaders(), message.getData()))
                .writeTo(records);
        if (upload == null
                && (records.size() >= BYTES_MAX || messages.getSequencesCount() == LoadLimits.MESSAGES_MAX)) {
            endMessages();
        }
    }

    private void check(StoredMessage message, int dataBytes) throws IOException {
        String problem = LoadLimits.checkMessage(last, message.getSequence(), message.getTimeNanos());
        if (!isSubject(message.getSubject().toByteArray())) {
            problem = "has an invalid subject";
        } else if (dataBytes > LargeMessageReference.DATA_BYTES_MAX) {
            problem = "has more than " + LargeMessageReference.DATA_BYTES_MAX + " bytes";
        }
        if (!problem.isEmpty()) {
            throw new IOException("message " + Long.toUnsignedString(message.getSequence()) + " " + problem);
        }
    }

    /** A blank or a line end would corrupt the control line of a delivery. */
    private static boolean isSubject(byte[] subject) {
        for (byte next : subject) {
            if (next == ' ' || next == '\t' || next == '\r' || next == '\n') {
                return false;
            }
        }
        return subject.length <= JetStreamFieldRules.SUBJECT_BYTES_MAX
                && !Subject.ofBytes(subject).hasEmptyToken();
    }

    private void readHeaders(StoredMessage message) {
        SourcePosition position = sources.positionOf(message);
        if (position != null) {
            positions.put(position.getIndex(), position);
        }
        ByteString id = HeaderBlock.of(message.getHeaders()).value("Nats-Msg-Id");
        if (!id.isEmpty()) {
            messages.getRunBuilder()
                    .addConditionsBuilder()
                    .setIndex(messages.getSequencesCount())
                    .setMessageId(id);
        }
    }

    void addChunk(ByteString data) {
        LargeMessageUpload begun = Objects.requireNonNull(upload);
        ready.add(begun.chunk(uploadedBytes, data));
        uploadedBytes += data.size();
        if (uploadedBytes == begun.bytes()) {
            endMessages();
        }
    }

    private void endMessages() {
        if (messages.getSequencesCount() > 0) {
            messages.addAllPositions(positions.values()).getRunBuilder().setRecords(records.toByteString());
            CommandProto command = commandOf(LoadProto.newBuilder().setMessages(messages));
            ready.add(
                    upload == null
                            ? command
                            : command.toBuilder().setUpload(upload.toProto()).build());
            messages.clear();
            records.reset();
            positions.clear();
            upload = null;
        }
    }

    /** Removes those of the messages so far that have these sequences. */
    public void remove(long first, long until) {
        long end = Math.min(until, last);
        int count = removal.getBoundsCount();
        if (first < 1 || first > end) {
            return;
        } else if (count > 0 && removal.getBounds(count - 1) + 1 == first) {
            removal.setBounds(count - 1, end);
        } else if (removal.addBounds(first).addBounds(end).getBoundsCount() == 2 * LoadLimits.RANGES_MAX) {
            flush();
        }
    }

    /** Adds a step after the messages and removals so far. */
    public void add(LoadProto.Builder step) {
        flush();
        ready.add(commandOf(step));
    }

    /** Ends the commands that are not full yet. */
    public void flush() {
        endMessages();
        if (removal.getBoundsCount() > 0) {
            ready.add(commandOf(LoadProto.newBuilder().setRemove(removal)));
            removal.clear();
        }
    }

    /** The next command to propose; null if none is complete. */
    public @Nullable CommandProto poll() {
        return ready.poll();
    }

    /** Takes the reply to a command, and returns its error or null. If the command has left work, {@link #poll} returns the rest next. */
    public @Nullable ApiError onReply(CommandProto command, ReplyProto reply) {
        ApiError error = errorOf(reply);
        List<Long> bounds = command.getStream().getLoad().getRemove().getBoundsList();
        int done = 2 * reply.getStream().getRemovedRanges();
        if (error == null && done < bounds.size()) {
            ready.addFirst(commandOf(LoadProto.newBuilder()
                    .setRemove(LoadProto.Removal.newBuilder().addAllBounds(bounds.subList(done, bounds.size())))));
        }
        return error;
    }

    public static @Nullable ApiError errorOf(ReplyProto reply) {
        if (reply.hasRefusal()) {
            return JetStreamError.ofRefusal(reply.getRefusal());
        }
        return reply.getStream().hasError() ? reply.getStream().getError() : null;
    }

    /** The command that deletes the staged stream. */
    public CommandProto discard() {
        return commandOf(LoadProto.newBuilder().setDiscard(DeleteStreamProto.getDefaultInstance()));
    }

    private CommandProto commandOf(LoadProto.Builder step) {
        return CommandProto.newBuilder()
                .setStream(template.toBuilder().setLoad(step.setStreamId(streamId)))
                .build();
    }
}
