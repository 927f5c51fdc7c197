package io.stanchion.gateway.link.wire;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.testkit.FuzzTarget;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/**
 * For any input and each protocol, the parser throws nothing, buffers a bounded number of bytes, and does not depend on how the input is
 * split. What the writer makes of its messages and interest parses to the same again, so no input can inject a line on another link.
 */
class LinkParserFuzzTest extends FuzzTarget {
    @Override
    protected void check(byte[] input, Path scratch) {
        for (LinkProtocol protocol : LinkProtocol.values()) {
            List<String> whole = read(protocol, input, Math.max(1, input.length)).operations;
            RecordedOperations split = read(protocol, input, 1 + input.length % 7);
            assertThat(split.operations).isEqualTo(whole);
            assertThat(split.carriedBytesMax).isLessThanOrEqualTo(RecordedOperations.LINE_MAX_BYTES);

            // Escapes may make JSON longer than the limit.
            List<String> lines = whole.stream()
                    .filter(line -> !line.startsWith("<") && line.length() <= RecordedOperations.LINE_MAX_BYTES)
                    .toList();
            byte[] written = lines.stream().collect(Collectors.joining()).getBytes(ISO_8859_1);
            assertThat(read(protocol, written, Math.max(1, written.length)).operations)
                    .hasSameSizeAs(lines)
                    .filteredOn(line -> !isJson(line))
                    .isEqualTo(lines.stream().filter(line -> !isJson(line)).toList());
        }
    }

    /** A lone surrogate in JSON does not survive UTF-8. */
    private static boolean isJson(String line) {
        return line.startsWith("INFO") || line.startsWith("CONNECT");
    }

    private static RecordedOperations read(LinkProtocol protocol, byte[] input, int pieceBytes) {
        return new RecordedOperations(protocol).loggedIn().read(input, pieceBytes);
    }

    @Override
    protected List<byte[]> seeds() {
        return bytesOf(
                "LS+ foo.*\r\nLS+ work q 2\r\nLS- work q\r\nLMSG a + r q 2\r\nhi\r\nHMSG a | q 1 2\r\nhi\r\n",
                "RS+ $G foo\r\nRS- $G w q\r\nA+ $G\r\nRMSG $G a r 2\r\nhi\r\nHMSG $G a 1 2\r\nhi\r\n",
                "LS+ EDGE $G e q 1\r\nLS-  $G e\r\nLMSG EDGE $G a r 0 2\r\nhi\r\n",
                "LMSG a 41\r\n" + "x".repeat(41) + "\r\nPING\r\nPONG\r\n+OK\r\n-ERR 'x'\r\n",
                "CONNECT {\"user\":\"u\",\"n\":-1.5e3}\r\nINFO {\"import\":{\"allow\":[\"\\u003e\",null]}}\r\n");
    }
}
