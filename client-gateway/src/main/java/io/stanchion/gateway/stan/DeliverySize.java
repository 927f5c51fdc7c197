package io.stanchion.gateway.stan;

/** How large a stored message becomes when it is delivered. */
public final class DeliverySize {
    /** Overhead besides the record and the channel name: sequence, timestamp, redelivery fields, and the field header of the name. */
    private static final int METADATA_BYTES_MAX = 11 + 10 + 8 + 6;

    private static final int FIELD_HEAD_BYTES_MAX = 6;

    private DeliverySize() {}

    /** The maximum size in bytes, which a redelivery needs. The arguments are encoded lengths. */
    public static long max(int replyLength, int dataLength, int channelLength) {
        return (long) replyLength + dataLength + channelLength + 2 * FIELD_HEAD_BYTES_MAX + METADATA_BYTES_MAX;
    }
}
