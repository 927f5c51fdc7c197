package io.stanchion.proto;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.stanchion.testkit.FuzzTarget;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Any block reads like its bytes split at CRLF. An edit changes only the lines that it names, and its result is well-formed. */
class HeaderBlockFuzzTest extends FuzzTarget {
    private static final Predicate<String> HAS_ANY_SPELLING =
            Pattern.compile("(?i)(\\A|[\r\n])Id:").asPredicate();

    @Override
    protected List<byte[]> seeds() {
        return bytesOf(
                "",
                "\r\n\r\n",
                "NATS/1.0\r\n\r\n",
                "NATS/1.0 503\r\nId: 1\r\n\r\n",
                "NATS/1.0\r\nIds: 0\r\nId:  1 \r\nid: 2\r\nId:\u00ff\r\n\r\n",
                "NATS/1.0\r\nId:\r\n\r\nId: 2\r\n\r\n",
                "NATS/1.0\r\nX: a\nId: 1\r\nY: b\rID: 2\r\nZ: Id: 3\r\n\r\n",
                "NATS/1.0\r\nX: a\r\r\nId: 1\nY: b\r\n\nZ: c\r",
                "NATS/1.0\nId: 1\r\nX: a\r\n",
                "Id: 1\r\nno colon\r\nId: ");
    }

    @Override
    protected void check(byte[] input, Path scratch) {
        HeaderBlock block = HeaderBlock.of(ByteString.copyFrom(input));
        List<String> lines = linesOf(block);
        List<String> values = lines.stream()
                .filter(line -> line.startsWith("Id:"))
                .map(line -> line.replaceFirst("Id: *", ""))
                .toList();

        assertThat(block.toByteArray()).isEqualTo(input);
        assertThat(block.lines()).isEqualTo(lines);
        assertThat(block.has("Id")).isEqualTo(!values.isEmpty());
        assertThat(block.value("Id").toString(ISO_8859_1)).isEqualTo(values.isEmpty() ? "" : values.get(0));
        assertThat(block.lastValue("Id").toString(ISO_8859_1))
                .isEqualTo(values.isEmpty() ? "" : values.get(values.size() - 1));

        if (values.isEmpty()) {
            assertThat(block.without("Id:").toByteArray()).isEqualTo(input);
        } else {
            assertEdited(block.without("Id:"), lines.stream().filter(line -> !line.startsWith("Id:")));
        }
        if (HAS_ANY_SPELLING.test(block.toString())) {
            assertEdited(block.withoutAnySpellingOf("Id"), lines.stream().filter(HAS_ANY_SPELLING.negate()));
        } else {
            assertThat(block.withoutAnySpellingOf("Id").toByteArray()).isEqualTo(input);
        }
        assertThat(HAS_ANY_SPELLING).rejects(block.withoutAnySpellingOf("Id").toString());
        assertEdited(block.with("Id: new"), Stream.concat(lines.stream(), Stream.of("Id: new")));
        assertEdited(block.withOnly(List.of("Id: new")), Stream.of("Id: new"));
        assertThat(linesOf(HeaderBlock.EMPTY.with(HeaderBlock.line("Id", block.toByteString()))))
                .hasSize(1);
        if (block.toString().startsWith("NATS/1.0 503")) {
            assertThat(block.without("Id:").with("X: a").toString()).startsWith("NATS/1.0 503");
        }
    }

    private static List<String> linesOf(HeaderBlock block) {
        return Stream.of(block.toString().split("\r\n", -1))
                .skip(1)
                .filter(line -> !line.isEmpty())
                .toList();
    }

    private static void assertEdited(HeaderBlock edited, Stream<String> expected) {
        assertThat(linesOf(edited)).isEqualTo(expected.toList());
        String text = edited.toString();
        if (!text.isEmpty()) {
            assertThat(text).startsWith("NATS/1.0").isNotEqualTo("NATS/1.0\r\n\r\n");
            assertThat(text.indexOf("\r\n\r\n")).isEqualTo(text.length() - 4);
        }
    }
}
