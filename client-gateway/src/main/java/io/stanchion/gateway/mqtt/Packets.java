package io.stanchion.gateway.mqtt;

import com.google.protobuf.CodedOutputStream;
import io.stanchion.proto.Varints;
import java.nio.ByteBuffer;

/** Encodes the packets that a server sends. Unlike Netty's encoder, it needs no pipeline and does not copy payloads. */
@SuppressWarnings("ByteBufferBackingArray") // each buffer wraps a whole array
public final class Packets {
    static final int PUBACK = 0x40;
    static final int PUBREC = 0x50;
    static final int PUBREL = 0x62;
    static final int PUBCOMP = 0x70;
    static final int UNSUBACK = 0xb0;

    // The flags of PUBLISH besides its QoS
    static final int RETAIN = 1;
    static final int DUP = 8;

    static final byte SUBSCRIPTION_REFUSED = (byte) 0x80;

    private static final int CONNACK = 0x20;
    private static final int PUBLISH = 0x30;
    private static final int SUBACK = 0x90;
    private static final int PINGRESP = 0xd0;

    private Packets() {}

    public static byte[] refusal(int returnCode) {
        return ack(CONNACK, returnCode);
    }

    static byte[] accepted(boolean isSessionPresent) {
        return ack(CONNACK, isSessionPresent ? 0x100 : 0);
    }

    public static byte[] pingResponse() {
        return begin(PINGRESP, 0, 0).array();
    }

    static byte[] ack(int type, int packetId) {
        return new byte[] {(byte) type, 2, (byte) (packetId >> 8), (byte) packetId};
    }

    static byte[] subAck(int packetId, byte[] results) {
        return begin(SUBACK, 2 + results.length, 0)
                .putShort((short) packetId)
                .put(results)
                .array();
    }

    /** All of a PUBLISH before its payload. */
    static byte[] publishHead(byte[] topic, int qos, int flags, int packetId, int payloadBytes) {
        ByteBuffer head = begin(PUBLISH | qos << 1 | flags, topic.length + (qos == 0 ? 2 : 4), payloadBytes);
        head.putShort((short) topic.length).put(topic);
        return (qos == 0 ? head : head.putShort((short) packetId)).array();
    }

    /** The remaining length has the format of a varint of protobuf. */
    private static ByteBuffer begin(int type, int headBytes, int payloadBytes) {
        int remaining = headBytes + payloadBytes;
        byte[] packet = new byte[1 + CodedOutputStream.computeUInt32SizeNoTag(remaining) + headBytes];
        packet[0] = (byte) type;
        return ByteBuffer.wrap(packet).position(Varints.write(remaining, packet, 1));
    }
}
