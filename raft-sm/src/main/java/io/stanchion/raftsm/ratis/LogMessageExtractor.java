package io.stanchion.raftsm.ratis;

import com.google.protobuf.ByteString;
import io.stanchion.proto.LargeMessageUpload;
import io.stanchion.proto.RunRecordCursor;
import io.stanchion.proto.StreamRecordCursor;
import io.stanchion.proto.command.Batch;
import io.stanchion.proto.command.ChunkProto;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.stream.StreamCommand;
import io.stanchion.raftsm.cipher.Encryption;
import io.stanchion.raftsm.command.BatchApplier;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/** Reads the published messages out of log entries, without a state machine. So it does not know which of them were refused. Not thread-safe. */
public final class LogMessageExtractor {
    /** Large messages whose chunks are collected at a time. An upload that was given up never ends. */
    private static final int UPLOADS_MAX = 16;

    private final EntryCipher cipher;
    private final Map<Long, ByteString> uploads = new LinkedHashMap<>();

    /**
     * @param index of the log entry
     * @param account of the stream; empty for a channel, whose name includes it
     * @param name of the stream or the channel
     * @param isComplete false for a large message of which chunks are missing, and for the empty message that stands for such an atomic batch
     */
    public record Published(
            long index,
            long timeNanos,
            boolean isStream,
            String account,
            String name,
            StreamRecordCursor.Fields fields,
            boolean isComplete) {}

    public LogMessageExtractor(Encryption encryption) {
        this.cipher = new EntryCipher(encryption);
    }

    /** To be called in the order of the log. */
    public List<Published> read(LogEntryProto entry) throws IOException {
        if (!entry.hasStateMachineLogEntry()) {
            return List.of();
        }
        Batch content = ProposedBatchBuffer.parse(
                cipher.read(RatisBytes.fromRatis(entry.getStateMachineLogEntry().getLogData())));
        List<Published> found = new ArrayList<>();
        for (Batch batch : BatchApplier.batchesOf(content)) {
            for (CommandProto command : batch.getCommandsList()) {
                if (command.hasChunk()) {
                    collect(command.getChunk());
                } else if (command.hasAppend() || command.getStream().hasPublish()) {
                    found.addAll(messagesOf(command, entry.getIndex(), batch.getTimeNanos()));
                }
            }
        }
        return found;
    }

    private void collect(ChunkProto chunk) {
        ByteString before = uploads.getOrDefault(chunk.getUpload(), ByteString.EMPTY);
        if (chunk.getOffset() == before.size()) {
            uploads.put(chunk.getUpload(), before.concat(chunk.getData()));
        }
        if (uploads.size() > UPLOADS_MAX) {
            uploads.remove(uploads.keySet().iterator().next());
        }
    }

    private List<Published> messagesOf(CommandProto command, long index, long timeNanos) {
        StreamCommand stream = command.getStream();
        String name =
                command.hasStream() ? stream.getName() : command.getAppend().getChannel();
        ByteString run = command.hasStream()
                ? stream.getPublish().getRecords()
                : command.getAppend().getRecords();
        boolean isBatch = LargeMessageUpload.isOfBatch(command);
        ByteString uploaded = command.hasUpload()
                ? Objects.requireNonNullElse(uploads.remove(command.getUpload().getNumber()), ByteString.EMPTY)
                : ByteString.EMPTY;
        boolean isComplete = uploaded.size() == command.getUpload().getBytes();
        if (isBatch) {
            if (!isComplete || StreamRecordCursor.count(uploaded) <= 0) {
                StreamRecordCursor.Fields unknown = StreamRecordCursor.parse(ByteString.EMPTY);
                return List.of(new Published(index, timeNanos, true, stream.getAccount(), name, unknown, false));
            }
            run = uploaded;
        }
        List<Published> found = new ArrayList<>();
        RunRecordCursor records = new RunRecordCursor(run);
        while (records.next()) {
            StreamRecordCursor.Fields fields = StreamRecordCursor.parse(run.substring(records.start(), records.end()));
            if (command.hasUpload() && !isBatch) {
                fields = new StreamRecordCursor.Fields(fields.subject(), fields.headers(), uploaded);
            }
            found.add(new Published(
                    index, timeNanos, command.hasStream(), stream.getAccount(), name, fields, isComplete));
        }
        return found;
    }
}
