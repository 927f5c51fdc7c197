package io.stanchion.node.raft;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import com.google.protobuf.WireFormat;
import io.stanchion.proto.Varints;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.command.ReplyProto;
import java.io.IOException;
import java.io.UncheckedIOException;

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

    /** The size of a length-delimited protobuf field, with its tag and length. */
    static int fieldBytes(int field, int length) {
        return Varints.size(field << 3) + Varints.size(length) + length;
    }

    /** Writes the tag and the length of such a field, and returns the index of its content. */
    static int writeFieldHeader(int field, int length, byte[] target, int offset) {
        int position = Varints.write(field << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED, target, offset);
        return Varints.write(length, target, position);
    }

    void onReply(ReplyProto reply);

    /** The command was not applied, and never will be. */
    void refuse(Refusal reason);

    /** The messages and requests that clients lose if this part is refused. A chunk does not count, because its message is refused too. */
    default int clientRequests() {
        return 1;
    }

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

        @Override
        public int clientRequests() {
            return 0;
        }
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

        @Override
        public int clientRequests() {
            return item.isClientRequest() ? 1 : 0;
        }
    }
}
