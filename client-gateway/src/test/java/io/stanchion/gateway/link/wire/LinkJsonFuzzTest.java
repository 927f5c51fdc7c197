package io.stanchion.gateway.link.wire;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.gateway.core.SubjectRules;
import io.stanchion.gateway.link.LinkUrl;
import io.stanchion.testkit.FuzzTarget;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Any text is refused as the JSON of INFO or CONNECT, or can be read in all the ways that the dialects read it. What a node passes on of it is one
 * line, and reads the same at the next server.
 */
class LinkJsonFuzzTest extends FuzzTarget {
    @Override
    protected void check(byte[] input, Path scratch) throws IOException {
        LinkJson json;
        try {
            json = LinkJson.parse(new String(input, UTF_8));
        } catch (IOException e) {
            assertThat(e.getMessage()).as("quotes no input").isIn("invalid JSON", "other text than one JSON object");
            return;
        }
        String encoded = json.encode();
        LinkJson again = LinkJson.parse(encoded);

        assertThat(encoded).doesNotContain("\r", "\n").isEqualTo(again.encode());
        assertThat(again.heapBytes()).isEqualTo(json.heapBytes());
        assertThat(again.credentials()).isEqualTo(json.credentials());
        checkRules(json.rules("export"));
        checkAddress(json.text("ip"));
        json.texts("gateway_urls").forEach(LinkJsonFuzzTest::checkAddress);
    }

    /** An empty allow list has another spelling. */
    private static void checkRules(SubjectRules rules) {
        if (!List.of().equals(rules.allow())) {
            assertThat(new LinkJson().putRules("import", rules).rules("import")).isEqualTo(rules);
        }
    }

    /** Addresses are stored as text, between blanks, and parsed again before they are dialled. */
    private static void checkAddress(String text) {
        LinkUrl.parse(text, 1).map(LinkUrl::address).ifPresent(address -> {
            assertThat(address).doesNotContainAnyWhitespaces().doesNotContain("@");
            assertThat(LinkUrl.parse(address, 2).map(LinkUrl::address)).contains(address);
        });
    }

    @Override
    protected List<byte[]> seeds() {
        return bytesOf(
                "{\"user\":\"u\",\"pass\":\"\\u003e\",\"jwt\":null,\"headers\":true,\"max_payload\":1048576,\"n\":-1.5e3}",
                "{\"export\":{\"allow\":[\"a.*\",\"work q\"],\"deny\":[\"a.>\",\"..\",7]}}",
                "{\"ip\":\"nats-route://u%40:p@host.example:6222/\"}",
                "{\"gateway_urls\":[\"10.0.0.1:7222\",\"[::1]:7222\",\"tls://h\"]}");
    }
}
