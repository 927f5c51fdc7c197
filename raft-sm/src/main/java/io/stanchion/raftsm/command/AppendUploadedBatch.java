package io.stanchion.raftsm.command;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.stanchion.proto.LargeMessageReference;
import io.stanchion.proto.LargeMessageUpload;
import io.stanchion.proto.StreamRecordCursor;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.command.UploadProto;
import io.stanchion.raftsm.budget.MemoryCost;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.row.ChunkedData;
import java.util.ArrayList;
import java.util.List;

/**
 * Ends an upload that has the records of an atomic batch, and stores all of them or none.
 *
 * @param batch has the conditions, but no records
 */
record AppendUploadedBatch(UploadProto upload, StreamAppend batch) implements Command {

    @Override
    public CommandResult apply(EntryMetadata context, MachineState state) {
        ChunkedData data = state.largeMessages().upload(upload.getNumber());
        ByteString records = data == null || data.bytes() != upload.getBytes() ? null : state.readUpload(data);
        state.largeMessages().endUpload(upload.getNumber());
        if (records == null) {
            return CommandResult.refused(Refusal.Code.OVERLOADED); // as in AppendLarge
        }
        // The leader has seen only single chunks, so it could not validate the records.
        String problem =
                StreamAppend.check(batch.run().toBuilder().setRecords(records).build());
        if (!problem.isEmpty()) {
            return new Invalid(problem).apply(context, state);
        }
        int large = 0;
        for (StreamRecordCursor record = new StreamRecordCursor(records); record.next(); ) {
            large += record.isLarge() ? 1 : 0;
        }
        return large == 0 ? batch.with(records).apply(context, state) : storeWithLarge(records, large, context, state);
    }

    /** Readers expect the data of a large message in chunks. So each one becomes an upload of its own, which begins and ends here. */
    private CommandResult storeWithLarge(ByteString records, int large, EntryMetadata context, MachineState state) {
        Refusal refusal = state.budget()
                .refusal(
                        batch.publisher(),
                        large * MemoryCost.ofLargeMessage(batch.publisher().user()));
        if (refusal != null) {
            return CommandResult.refused(refusal);
        }
        List<ByteString> parts = new ArrayList<>();
        long number = upload.getNumber();
        StreamRecordCursor record = new StreamRecordCursor(records);
        for (int start = 0; record.next(); start = record.end()) {
            parts.add(
                    record.isLarge()
                            ? moveToChunks(record, number++, context, state).toRun()
                            : records.substring(start, record.end()));
        }
        CommandResult result = batch.with(copyOf(ByteString.copyFrom(parts))).apply(context, state);
        for (int i = 0; i < large; i++) {
            state.largeMessages().endUpload(upload.getNumber() + i);
        }
        return result;
    }

    private LargeMessageReference moveToChunks(
            StreamRecordCursor record, long number, EntryMetadata context, MachineState state) {
        ByteString data = record.inlineData();
        ChunkedData chunks = state.largeMessages().beginUpload(number, state.newDataId(), context.timeNanos());
        for (int offset = 0; offset < data.size(); offset += LargeMessageUpload.CHUNK_BYTES) {
            int end = Math.min(data.size(), offset + LargeMessageUpload.CHUNK_BYTES);
            chunks.append(copyOf(data.substring(offset, end)), context.timeNanos());
        }
        chunks.chargeTo(batch.publisher());
        return new LargeMessageReference(
                chunks.id(), data.size(), StreamRecordCursor.of(record.subject(), record.headers(), ByteString.EMPTY));
    }

    /** A slice would keep the whole upload in memory. */
    private static ByteString copyOf(ByteString slice) {
        return UnsafeByteOperations.unsafeWrap(slice.toByteArray());
    }
}
