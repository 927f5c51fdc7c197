package io.stanchion.gateway.link.status;

/**
 * The messages that have crossed links, and the bytes of their headers and payloads.
 *
 * @param inOversized skipped because they exceed this node's {@code max_payload}, or have waited too long for memory
 * @param inDropped skipped because their account has delayed the other accounts on a route or gateway
 * @param outOversized skipped because they exceed {@code max_payload} of the other server, or the limit for a line
 */
public record LinkTraffic(
        long inMessages,
        long inBytes,
        long inOversized,
        long inDropped,
        long outMessages,
        long outBytes,
        long outOversized) {
    public static final LinkTraffic NONE = new LinkTraffic(0, 0, 0, 0, 0, 0, 0);

    public LinkTraffic plus(LinkTraffic other) {
        return new LinkTraffic(
                inMessages + other.inMessages,
                inBytes + other.inBytes,
                inOversized + other.inOversized,
                inDropped + other.inDropped,
                outMessages + other.outMessages,
                outBytes + other.outBytes,
                outOversized + other.outOversized);
    }
}
