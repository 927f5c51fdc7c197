package io.stanchion.node.raft;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import io.stanchion.gateway.service.LoggedMessage;
import io.stanchion.proto.Varints;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.command.ReplyProto;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

/** A part of a batch that becomes one command, and receives the reply to it. */
interface BatchPart {
    /** Length of the command in protobuf, which is complete now. Called once, before {@link #writeTo}. */
    int seal();

    /** Writes the CommandProto, and returns the index after it. */
    int writeTo(byte[] target, int offset);

    /** Writes a protobuf message, and returns the index after it. The array must be large enough. */
    static int write(MessageLite message, byte[] target, int offset) {
        CodedOutputStream out = CodedOutputStream.newInstance(target, offset, target.length - offset);
        try {
            message.writeTo(out);
        } catch (IOException e) {
            throw new UncheckedIOException(e); // the array was too small
        }
        return offset + out.getTotalBytesWritten();
    }

    /** Writes the records of a run, each behind its length, and returns the index after them. */
    static int writeRecords(List<? extends LoggedMessage> messages, byte[] target, int offset) {
        int position = offset;
        for (LoggedMessage message : messages) {
            int bytes = message.recordBytes();
            position = Varints.write(bytes, target, position);
            message.writeRecord(target, position);
            position += bytes;
        }
        return position;
    }

    void onReply(ReplyProto reply);

    /** The command was not applied, and never will be. */
    void refuse(Refusal reason);

    /** A chunk of a large message. It is copied into the batch, and not kept. */
    final class OfChunk implements BatchPart {
        private CommandProto command;

        OfChunk(ProposalItem.Chunk chunk) {
            command = chunk.toCommand();
        }

        @Override
        public int seal() {
            return command.getSerializedSize();
        }

        @Override
        public int writeTo(byte[] target, int offset) {
            int end = BatchPart.write(command, target, offset);
            command = CommandProto.getDefaultInstance();
            return end;
        }

        @Override
        public void onReply(ReplyProto reply) {}

        @Override
        public void refuse(Refusal reason) {}
    }

    /** A command that arrived complete. */
    record Whole(ProposalItem.Command item) implements BatchPart {
        @Override
        public int seal() {
            return item.proto().getSerializedSize();
        }

        @Override
        public int writeTo(byte[] target, int offset) {
            return BatchPart.write(item.proto(), target, offset);
        }

        @Override
        public void onReply(ReplyProto reply) {
            item.onReply().accept(reply);
        }

        @Override
        public void refuse(Refusal reason) {
            item.refuse(reason);
        }
    }
}
