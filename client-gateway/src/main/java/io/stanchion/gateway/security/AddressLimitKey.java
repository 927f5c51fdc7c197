package io.stanchion.gateway.security;

import io.netty.util.NetUtil;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The key for per-address limits. With IPv6, a single machine can have practically unlimited addresses, so its whole /64 network counts as
 * one address.
 */
public final class AddressLimitKey {
    private static final int BYTES = 8;

    private AddressLimitKey() {}

    /** A number for the network: all of an IPv4 address, or the first half of an IPv6 address. */
    public static long of(byte[] address) {
        return ByteBuffer.wrap(Arrays.copyOf(address, BYTES)).getLong();
    }

    /** The key for an address in text form; 0 if the text is not an address. */
    public static long of(String ip) {
        byte[] address = NetUtil.createByteArrayFromIpAddressString(ip);
        return address == null ? 0 : of(address);
    }
}
