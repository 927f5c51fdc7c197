package io.stanchion.raftsm.command;

import com.google.protobuf.ByteString;
import io.stanchion.proto.LargeMessageReference;
import io.stanchion.proto.command.ChunkProto;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.row.ChunkedData;

/** Stores the next chunk of a large message. A chunk after a gap is ignored, and {@link AppendLarge} then refuses the message. */
record AppendChunk(long upload, int offset, ByteString data) implements Command {
    static AppendChunk from(ChunkProto proto) {
        return new AppendChunk(proto.getUpload(), proto.getOffset(), proto.getData());
    }

    static String check(ChunkProto proto) {
        int bytes = proto.getData().size();
        boolean isInRange = bytes > 0
                && proto.getOffset() >= 0
                && proto.getOffset() <= LargeMessageReference.DATA_BYTES_MAX - bytes;
        return isInRange ? "" : "a chunk of " + bytes + " bytes at " + proto.getOffset();
    }

    @Override
    public CommandResult apply(EntryMetadata context, MachineState state) {
        ChunkedData target = offset == 0
                ? state.largeMessages().beginUpload(upload, state.newDataId(), context.timeNanos())
                : state.largeMessages().upload(upload);
        if (target != null && target.bytes() == offset) {
            target.append(data, context.timeNanos());
        }
        return CommandResult.NOTHING;
    }
}
