package io.stanchion.gateway.jetstream;

import io.stanchion.gateway.wire.Json;
import io.stanchion.proto.jetstream.ApiError;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Encodes the PubAcks of one stream. Immutable. */
final class JetStreamPubAckEncoder {
    private final String stream;
    private final byte[] head;
    private final byte[] storedTail;
    private final byte[] duplicateTail;

    /** @param domain empty for none */
    JetStreamPubAckEncoder(String stream, String domain) {
        String domainField = domain.isEmpty() ? "" : ",\"domain\":" + Json.quote(domain);
        this.stream = "\"stream\":" + Json.quote(stream) + ",\"seq\":";
        this.head = bytes("{" + this.stream);
        this.storedTail = bytes(domainField + "}");
        this.duplicateTail = bytes(domainField + ",\"duplicate\":true}");
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    byte[] stored(long sequence) {
        return encode(sequence, storedTail);
    }

    byte[] duplicate(long sequence) {
        return encode(sequence, duplicateTail);
    }

    byte[] refused(ApiError error) {
        return bytes("{\"error\":" + ErrorJson.of(error).toJson() + "," + stream + "0}");
    }

    private byte[] encode(long sequence, byte[] tail) {
        int end = head.length + 1;
        for (long rest = sequence / 10; rest > 0; rest /= 10) {
            end++;
        }
        byte[] ack = Arrays.copyOf(head, end + tail.length);
        long rest = sequence;
        for (int i = end - 1; i >= head.length; i--) {
            ack[i] = (byte) ('0' + rest % 10);
            rest /= 10;
        }
        System.arraycopy(tail, 0, ack, end, tail.length);
        return ack;
    }
}
