package io.stanchion.gateway.jetstream;

import io.stanchion.gateway.wire.Json;
import io.stanchion.proto.jetstream.ApiError;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Encodes the PubAcks of one stream. Immutable. */
final class JetStreamPubAckEncoder {
    private final String stream;
    private final String domainField;
    private final byte[] head;
    private final byte[] storedTail;
    private final byte[] duplicateTail;

    /** @param domain empty for none */
    JetStreamPubAckEncoder(String stream, String domain) {
        this.domainField = domain.isEmpty() ? "" : ",\"domain\":" + Json.quote(domain);
        this.stream = "\"stream\":" + Json.quote(stream) + ",\"seq\":";
        this.head = bytes("{" + this.stream);
        this.storedTail = bytes(domainField + "}");
        this.duplicateTail = bytes(domainField + ",\"duplicate\":true}");
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** @param counterValue empty for none */
    byte[] stored(long sequence, String counterValue) {
        return encode(
                sequence, counterValue.isEmpty() ? storedTail : bytes(domainField + valueField(counterValue) + "}"));
    }

    byte[] batchStored(long lastSequence, String counterValue, String batch, long count) {
        return encode(lastSequence, batchTail(valueField(counterValue), batch, count));
    }

    /** For a batch of one message. */
    byte[] batchDuplicate(long sequence, String batch) {
        return encode(sequence, batchTail(",\"duplicate\":true", batch, 1));
    }

    private byte[] batchTail(String fields, String batch, long count) {
        return bytes(domainField + fields + ",\"batch\":" + Json.quote(batch) + ",\"count\":" + count + "}");
    }

    private static String valueField(String counterValue) {
        return counterValue.isEmpty() ? "" : ",\"val\":\"" + counterValue + "\"";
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
