package io.stanchion.gateway.security.jwt;

import io.netty.util.NetUtil;
import io.stanchion.gateway.security.JwtException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The networks from which a user may connect.
 *
 * @param ranges empty for every address
 */
record AllowedNetworks(List<Range> ranges) {
    static final AllowedNetworks ALL = new AllowedNetworks(List.of());

    /**
     * A CIDR block.
     *
     * @param first the first address of the block, with all host bits zero
     */
    record Range(List<Byte> first, int bits) {
        boolean contains(byte[] address) {
            return address.length == first.size() && first.equals(firstOf(address, bits));
        }
    }

    /** Reads a list or, in old JWTs, a comma-separated string. */
    static AllowedNetworks read(ClaimFields fields) throws JwtException {
        List<Range> ranges = new ArrayList<>();
        for (String text : fields.textsOrLine("src")) {
            ranges.add(parse(text.strip()));
        }
        return ranges.isEmpty() ? ALL : new AllowedNetworks(List.copyOf(ranges));
    }

    private static Range parse(String text) throws JwtException {
        int slash = text.indexOf('/');
        byte[] address = slash < 0 ? null : NetUtil.createByteArrayFromIpAddressString(text.substring(0, slash));
        int bits = slash < 0 ? -1 : number(text.substring(slash + 1));
        if (address == null || bits < 0 || bits > address.length * Byte.SIZE) {
            throw new JwtException("has a source address that is not like 10.0.0.0/8");
        }
        return new Range(firstOf(address, bits), bits);
    }

    private static int number(String digits) {
        return digits.matches("\\d{1,3}") ? Integer.parseInt(digits) : -1;
    }

    private static List<Byte> firstOf(byte[] address, int bits) {
        List<Byte> first = new ArrayList<>();
        for (int i = 0; i < address.length; i++) {
            int kept = Math.max(0, Math.min(Byte.SIZE, bits - i * Byte.SIZE));
            first.add((byte) (address[i] & (0xff00 >> kept)));
        }
        return List.copyOf(first);
    }

    /** @param ip as text, without a port */
    boolean contain(String ip) {
        if (ranges.isEmpty()) {
            return true;
        }
        byte[] address = shortened(NetUtil.createByteArrayFromIpAddressString(ip));
        return address != null && ranges.stream().anyMatch(range -> range.contains(address));
    }

    /** Unwraps an IPv4-mapped IPv6 address ({@code ::ffff:}). */
    private static byte @Nullable [] shortened(byte @Nullable [] address) {
        boolean isMapped = address != null
                && address.length == 16
                && address[10] == -1
                && address[11] == -1
                && Arrays.equals(address, 0, 10, new byte[10], 0, 10);
        return isMapped ? Arrays.copyOfRange(address, 12, 16) : address;
    }
}
