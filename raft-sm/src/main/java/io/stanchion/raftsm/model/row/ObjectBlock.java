package io.stanchion.raftsm.model.row;

/**
 * A range of an object with whole runs of one channel. It is read with one request, and verified on its own.
 *
 * @param channelId or the ID of the chunks of a large message
 * @param first the first sequence of the first run. In a stream, runs between {@code first} and {@code last} may be missing
 * @param checksum CRC32C of the range
 */
public record ObjectBlock(
        ObjectId object, long channelId, long first, long last, int offset, int length, int checksum) {}
