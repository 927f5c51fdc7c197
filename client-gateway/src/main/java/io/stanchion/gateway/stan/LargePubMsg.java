package io.stanchion.gateway.stan;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufInputStream;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.service.ProtobufFieldReader;
import io.stanchion.proto.LargeMessageReference;
import io.stanchion.proto.stan.PubMsg;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * A PubMsg of more than a megabyte, separated from its data so that the data is not copied.
 *
 * @param fields a PubMsg with all other fields, or only its beginning if it {@code isTooLarge}
 * @param data a slice of the request; null if the data is not large, and therefore in {@code fields}
 * @param isTooLarge whether the other fields are too large to be read
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record LargePubMsg(byte[] fields, @Nullable ByteBuf data, boolean isTooLarge) {
    private static final int DATA_TAG = PubMsg.DATA_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;

    /** Libraries write four fields before the data. */
    private static final int FIELDS_MAX = 16;

    static LargePubMsg of(Message request) {
        ByteBuf content = request.content();
        ByteBuf payload = content.slice(
                content.readerIndex() + request.headerBytes(), content.readableBytes() - request.headerBytes());
        CodedInputStream in = CodedInputStream.newInstance(new ByteBufInputStream(payload.slice()));
        try {
            for (int i = 0; i < FIELDS_MAX && !in.isAtEnd(); i++) {
                int fieldStart = in.getTotalBytesRead();
                int tag = in.readTag();
                int length = WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED
                        ? in.readRawVarint32()
                        : -1;
                int start = in.getTotalBytesRead();
                if (length < 0 || length > payload.readableBytes() - start) {
                    break;
                } else if (tag == DATA_TAG && length > LargeMessageReference.INLINE_BYTES_MAX) {
                    int end = start + length;
                    ByteBuf others = Unpooled.wrappedUnmodifiableBuffer(
                            payload.slice(0, fieldStart), payload.slice(end, payload.readableBytes() - end));
                    return of(others, payload.slice(start, length));
                }
                in.skipRawBytes(length);
            }
        } catch (IOException e) {
            return of(payload, null); // the reader of the fields refuses it
        }
        return of(payload, null);
    }

    private static LargePubMsg of(ByteBuf fields, @Nullable ByteBuf data) {
        int bytes = fields.readableBytes();
        return new LargePubMsg(
                ByteBufUtil.getBytes(fields, 0, Math.min(bytes, ProtobufFieldReader.BYTES_MAX)),
                data,
                bytes > ProtobufFieldReader.BYTES_MAX);
    }
}
