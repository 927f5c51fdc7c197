package io.stanchion.gateway.mqtt;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import java.io.IOException;

/**
 * Checks a packet of a {@link Tunnel}. A packet may be as large as a message, but 40 MB of empty list elements would become a gigabyte of objects.
 * So the fields are counted first.
 */
final class PacketCost {
    /** The largest session record has about 400 000. */
    private static final int FIELDS_MAX = 500_000;

    /** The heap that a parsed field takes at most, besides its data. */
    private static final int FIELD_BYTES = 64;

    private PacketCost() {}

    /**
     * Returns the heap that the objects of a packet take beyond its size. To be called before the packet is parsed.
     *
     * @throws IOException if the packet is malformed, or has too many fields
     */
    static long heapBytes(ByteString packet, Descriptor type) throws IOException {
        return (long) FIELD_BYTES * (FIELDS_MAX - countDown(packet.newCodedInput(), type, FIELDS_MAX));
    }

    /** Returns how many fields may still follow. */
    private static int countDown(CodedInputStream in, Descriptor type, int fieldsMax) throws IOException {
        int left = fieldsMax;
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            int wireType = WireFormat.getTagWireType(tag);
            boolean isDelimited = field != null && wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED;
            if (isDelimited && field.getType() == FieldDescriptor.Type.MESSAGE) {
                int outerLimit = in.pushLimit(in.readRawVarint32());
                left = countDown(in, field.getMessageType(), left);
                in.popLimit(outerLimit);
            } else if (isDelimited && field.isPackable()) {
                int length = in.readRawVarint32();
                in.skipRawBytes(length);
                left -= length / 2;
            } else if (wireType == WireFormat.WIRETYPE_START_GROUP || !in.skipField(tag)) {
                throw new InvalidProtocolBufferException("a packet has a group");
            }
            if (--left < 0) {
                throw new InvalidProtocolBufferException("a packet has too many fields");
            }
        }
        return left;
    }
}
