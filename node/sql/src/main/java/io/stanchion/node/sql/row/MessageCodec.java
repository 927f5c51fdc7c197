package io.stanchion.node.sql.row;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import io.stanchion.node.oldstore.PayloadCipher;
import io.stanchion.proto.stan.MsgProto;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/** Makes the column {@code data} of Messages, a whole pb.MsgProto, from the stored records of one channel. */
final class MessageCodec {
    private final String channel;
    private final @Nullable PayloadCipher cipher;
    private final boolean isChaCha;

    MessageCodec(String channel, PayloadEncryption encryption) {
        this.channel = channel;
        cipher = encryption.isOn() ? PayloadCipher.ofChannel(encryption.passphrase(), channel) : null;
        isChaCha = encryption.isChaCha();
    }

    String channel() {
        return channel;
    }

    /** @param record the fields {@code reply} and {@code data} of the message */
    byte[] encode(long sequence, long timestampNanos, ByteString record) {
        try {
            ByteString fields = cipher == null ? record : encrypt(record, cipher);
            int length = CodedOutputStream.computeUInt64Size(MsgProto.SEQUENCE_FIELD_NUMBER, sequence)
                    + CodedOutputStream.computeStringSize(MsgProto.SUBJECT_FIELD_NUMBER, channel)
                    + fields.size()
                    + CodedOutputStream.computeInt64Size(MsgProto.TIMESTAMP_FIELD_NUMBER, timestampNanos);
            byte[] encoded = new byte[length];
            CodedOutputStream out = CodedOutputStream.newInstance(encoded);
            out.writeUInt64(MsgProto.SEQUENCE_FIELD_NUMBER, sequence);
            out.writeString(MsgProto.SUBJECT_FIELD_NUMBER, channel);
            out.writeRawBytes(fields);
            out.writeInt64(MsgProto.TIMESTAMP_FIELD_NUMBER, timestampNanos);
            return encoded;
        } catch (IOException e) {
            throw new UncheckedIOException("message " + sequence + " of channel " + channel + " is malformed", e);
        }
    }

    /** Not with the generated parser, which refuses a reply subject that is not UTF-8. */
    private ByteString encrypt(ByteString record, PayloadCipher cipher) throws IOException {
        ByteString.Output fields = ByteString.newOutput(record.size() + 2 * PayloadCipher.OVERHEAD);
        CodedOutputStream out = CodedOutputStream.newInstance(fields, 64);
        CodedInputStream in = record.newCodedInput();
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            int field = WireFormat.getTagFieldNumber(tag);
            byte[] value = in.readByteArray();
            out.writeByteArray(field, field == MsgProto.DATA_FIELD_NUMBER ? cipher.encrypt(value, isChaCha) : value);
        }
        out.flush();
        return fields.toByteString();
    }
}
