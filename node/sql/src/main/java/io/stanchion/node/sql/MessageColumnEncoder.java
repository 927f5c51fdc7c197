package io.stanchion.node.sql;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.stanchion.node.oldstore.PayloadCipher;
import io.stanchion.proto.StreamRecordCursor;
import io.stanchion.proto.Varints;
import io.stanchion.proto.stan.MsgProto;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/** Makes the column {@code data} of Messages, a whole pb.MsgProto, from the stored records of one channel. */
final class MessageColumnEncoder {
    private final String channel;
    private final @Nullable PayloadCipher cipher;
    private final boolean isChaCha;

    MessageColumnEncoder(String channel, PayloadEncryption encryption) {
        this.channel = channel;
        cipher = encryption.isOn() ? PayloadCipher.ofChannel(encryption.passphrase(), channel) : null;
        isChaCha = encryption.isChaCha();
    }

    String channel() {
        return channel;
    }

    /** @param record the fields {@code reply} and {@code data} of the message. Unless it is encrypted, the result shares its memory */
    ByteString encode(long sequence, long timestampNanos, ByteString record) {
        MsgProto head =
                MsgProto.newBuilder().setSequence(sequence).setSubject(channel).build();
        MsgProto tail = MsgProto.newBuilder().setTimestamp(timestampNanos).build();
        try {
            ByteString plain = StreamRecordCursor.withoutStreamFields(record);
            ByteString fields = cipher == null ? plain : encrypt(plain, cipher);
            return head.toByteString().concat(fields).concat(tail.toByteString());
        } catch (IOException e) {
            throw new UncheckedIOException("message " + sequence + " of channel " + channel + " is malformed", e);
        }
    }

    /** Not with the generated parser, which copies the data, and refuses a reply subject that is not UTF-8. */
    private ByteString encrypt(ByteString record, PayloadCipher cipher) throws IOException {
        ByteString fields = ByteString.EMPTY;
        CodedInputStream in = record.newCodedInput();
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            int length = in.readRawVarint32();
            in.skipRawBytes(length);
            ByteString value = record.substring(in.getTotalBytesRead() - length, in.getTotalBytesRead());
            boolean isData = WireFormat.getTagFieldNumber(tag) == MsgProto.DATA_FIELD_NUMBER;
            fields = fields.concat(field(tag, isData ? cipher.encrypt(value, isChaCha) : value));
        }
        return fields;
    }

    private static ByteString field(int tag, ByteString value) {
        byte[] head = new byte[2 * Varints.BYTES_MAX];
        int length = Varints.write(value.size(), head, Varints.write(tag, head, 0));
        return ByteString.copyFrom(head, 0, length).concat(value);
    }
}
