package io.stanchion.gateway.link.wire;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each input is parsed in pieces of every size, and written again. In the tables, {@code ~} is a line end. */
class LinkParserTest {
    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            LEAF;          LS+ foo.*~LS+ work q 2~LS- work q~LS- foo.*~
            LEAF;          LMSG a 2~hi~LMSG a r 0~~LMSG a | q1 q2 1~x~LMSG a + r q 1~x~LMSG a + 1~x~
            LEAF;          HMSG a 12 14~NATS/1.0~~hi~HMSG a + r q 12 12~NATS/1.0~~~
            SUPER_CLUSTER; RS+ $G foo~RS+ $G work q 1~RS- $G work q~RS- $G foo~
            SUPER_CLUSTER; RMSG $G a 2~hi~RMSG A a r 2~hi~HMSG $G a | q 12 14~NATS/1.0~~hi~
            ROUTE;         LS+ EDGE $G e~LS+ EDGE $G e q 3~LS- $G e q~LS- $G e~
            ROUTE;         LMSG EDGE $G a r 0 2~hi~LMSG EDGE $G a | q 12 14~NATS/1.0~~hi~RMSG $G a 0~~
            ROUTE;         CONNECT {"name":"A","n":1,"x":1.5e9,"o":{"l":["a",true]}}~INFO {}~PING~PONG~
            """)
    void shouldWriteWhatItHasRead(LinkProtocol protocol, String input) {
        assertThat(String.join("", parse(protocol, input))).isEqualTo(lines(input));
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
            ROUTE;         LS-  $G   e ~;                 LS- $G e~
            LEAF;          lmsg a 1~x~ping~;              LMSG a 1~x~PING~
            LEAF;          LMSG a | q q 1~x~;             LMSG a | q 1~x~
            LEAF;          LS+ work q 0~;                 LS- work q~
            LEAF;          LS+ work q 999999999~;         LS+ work q 65536~
            LEAF;          LS+ a..b~LS+ >.a~PING~;        PING~
            SUPER_CLUSTER; A+ $G~A- $G~+OK~PING~;         PING~
            LEAF;          -ERR 'Stale Connection'~;      <error Stale Connection>
            LEAF;          INFO{"a":"\\u003e","b":null} ~; INFO {"a":">"}~
            """)
    void shouldAcceptOtherSpellings(LinkProtocol protocol, String input, String expected) {
        assertThat(String.join("", parse(protocol, input))).isEqualTo(lines(expected));
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            LEAF;          PUB a 1~x~;                   UNKNOWN_OPERATION
            LEAF;          RMSG $G a 1~x~;               UNKNOWN_OPERATION
            SUPER_CLUSTER; LS+ $G a~;                    UNKNOWN_OPERATION
            LEAF;          LMSGa 1~x~;                   UNKNOWN_OPERATION
            LEAF;          ~;                            UNKNOWN_OPERATION
            LEAF;          LS+ work q~;                  BAD_ARGUMENTS
            LEAF;          LS+ work q -1~;               BAD_ARGUMENTS
            ROUTE;         RS+ $G~;                      BAD_ARGUMENTS
            LEAF;          LMSG 1~x~;                    BAD_ARGUMENTS
            LEAF;          LMSG a -1~;                   BAD_ARGUMENTS
            LEAF;          LMSG a 4294967297~x~;         BAD_ARGUMENTS
            LEAF;          LMSG a r q 1~x~;              BAD_ARGUMENTS
            LEAF;          HMSG a 3 2~hi~;               BAD_ARGUMENTS
            LEAF;          LMSG a 1~xy~;                 BAD_ARGUMENTS
            ROUTE;         LMSG EDGE $G a 2~hi~;         BAD_ARGUMENTS
            LEAF;          INFO []~;                     BAD_ARGUMENTS
            LEAF;          INFO {} {}~;                  BAD_ARGUMENTS
            """)
    void shouldStopAtAViolation(LinkProtocol protocol, String input, String violation) {
        assertThat(parse(protocol, input + "PING~")).containsExactly("<" + violation + ">");
    }

    @Test
    void shouldReadTheSpokeClusterOfAnUnsubscribeIfBothSidesHaveAgreed() {
        String input = "LS- EDGE $G e~LS- EDGE $G e q~";
        List<String> read = parse(
                () -> new RecordedOperations(LinkProtocol.ROUTE).loggedIn().withClusterInUnsubscribe(), input);
        assertThat(String.join("", read)).isEqualTo(lines(input));
    }

    @Test
    void shouldSkipAnOversizedMessageWithoutKeepingIt() {
        String input = "LMSG a 5000~" + "x".repeat(5000) + "~LMSG a 1~x~";
        RecordedOperations read =
                new RecordedOperations(LinkProtocol.LEAF).loggedIn().read(bytes(input), 7);
        assertThat(read.operations).containsExactly("<oversized 5000>", lines("LMSG a 1~x~"));
        assertThat(read.carriedBytesMax).isLessThan(20);
    }

    @Test
    void shouldSkipOnlyTheMessagesOfAnAccountThatIsNotAdmitted() {
        String skipped = "RMSG DROPPED a r 6~PING~~HMSG DROPPED a 12 12~NATS/1.0~~~LMSG EDGE DROPPED a 0 0~~";
        assertThat(parse(LinkProtocol.ROUTE, skipped + "RS+ DROPPED a~RMSG A b 1~x~"))
                .containsExactly(lines("RS+ DROPPED a~"), lines("RMSG A b 1~x~"));
    }

    @Test
    void shouldTakeTheSenderFromTheLastRequestInfoHeader() {
        String kept = requestFrom("DROPPED", "SHOP");
        assertThat(parse(LinkProtocol.ROUTE, requestFrom("DROPPED") + requestFrom("SHOP", "DROPPED") + kept))
                .containsExactly(lines(kept));
    }

    private static String requestFrom(String... importers) {
        StringBuilder headers = new StringBuilder("NATS/1.0~");
        for (String importer : importers) {
            headers.append("Nats-Request-Info: {\"id\":7,\"acc\":\"%s\"}~".formatted(importer));
        }
        int headerBytes = lines(headers + "~").length();
        return "HMSG A a %d %d~%s~x~".formatted(headerBytes, headerBytes + 1, headers);
    }

    @Test
    void shouldReadLongLinesUpToTheLimit() {
        String longest = "LMSG " + "a".repeat(RecordedOperations.LINE_MAX_BYTES - 9) + " 1~x~";
        assertThat(parse(LinkProtocol.LEAF, longest)).containsExactly(lines(longest));
        assertThat(parse(LinkProtocol.LEAF, longest.replace("LMSG ", "LMSG a"))).containsExactly("<LINE_TOO_LONG>");
        assertThat(parse(LinkProtocol.LEAF, "INFO " + " ".repeat(RecordedOperations.LINE_MAX_BYTES)))
                .containsExactly("<LINE_TOO_LONG>");
    }

    @ParameterizedTest
    @ValueSource(strings = {"RS+ $G a~", "RMSG $G a 1~", "A+ $G~"})
    void shouldRefuseTrafficBeforeTheLogin(String input) {
        assertThat(parse(() -> new RecordedOperations(LinkProtocol.SUPER_CLUSTER), input))
                .containsExactly("<NOT_LOGGED_IN>");
    }

    @ParameterizedTest
    @ValueSource(strings = {"CONNECT {\"pass\":secret}~", "CONECT {\"pass\":\"secret\"}~"})
    void shouldNotQuoteAPassword(String input) {
        assertThat(new RecordedOperations(LinkProtocol.LEAF).read(bytes(input), 100).violationDetails)
                .isNotEmpty()
                .doesNotContain("secret");
    }

    private static List<String> parse(LinkProtocol protocol, String input) {
        return parse(() -> new RecordedOperations(protocol).loggedIn(), input);
    }

    private static List<String> parse(Supplier<RecordedOperations> parsers, String input) {
        byte[] bytes = bytes(input);
        List<String> whole = parsers.get().read(bytes, bytes.length).operations;
        for (int size = 1; size < bytes.length; size++) {
            assertThat(parsers.get().read(bytes, size).operations)
                    .as("in pieces of %d", size)
                    .isEqualTo(whole);
        }
        return whole;
    }

    private static String lines(String text) {
        return text.replace("~", "\r\n");
    }

    private static byte[] bytes(String text) {
        return lines(text).getBytes(ISO_8859_1);
    }
}
