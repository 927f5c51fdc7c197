package io.stanchion.systemtests.history;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.stanchion.systemtests.fixture.JetStreamFrame;
import io.stanchion.systemtests.fixture.JsonReply;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HistoryToolsTest {
    private static List<Step> history(String... lines) {
        return Stream.of(lines).map(Step::parse).toList();
    }

    private static boolean isExcused(String step, String name, String expected, String actual) {
        Map<String, String> reference =
                new TreeMap<>(Map.of("stream/state/first_seq", "3", "stream/state/last_seq", "5"));
        Map<String, String> ours = new TreeMap<>(reference);
        reference.put(name, expected);
        ours.put(name, actual);
        List<Mismatch> mismatches =
                Mismatch.between(history("create S {}", "create A {}", step), reference, reference, ours);
        return Excuses.ofValue(mismatches.get(0)).isPresent()
                || !Excuses.ofStates(mismatches).isEmpty();
    }

    @Test
    void shouldMakeTheSameHistoryFromTheSameSeed() {
        assertThat(HistoryGenerator.historyOf(1))
                .isEqualTo(HistoryGenerator.historyOf(1))
                .isNotEqualTo(HistoryGenerator.historyOf(2));
    }

    @Test
    void shouldRemoveTheStepsSettingsAndHeadersThatAFailureDoesNotNeed() {
        List<Step> failing = history(
                "create S {'max_msgs':1,'sealed':true}",
                "join A",
                "publish s.a x | A: 1 | B: 2",
                "leave A",
                "pull A {}");

        assertThat(Shrinker.shrink(failing, steps -> steps.toString().matches(".*max_msgs.*B: 2.*")))
                .isEqualTo(history("create S {'max_msgs':1}", "publish s.a x | B: 2", "pull A {}"));
    }

    @Test
    void shouldExcuseAnAckFloorOnlyOverRemovedMessages() {
        assertThat(isExcused("pull A {}", "consumer/A/ack_floor/stream_seq", "0", "2"))
                .isTrue();
        assertThat(isExcused("pull A {}", "consumer/A/ack_floor/stream_seq", "0", "3"))
                .isFalse();
    }

    @Test
    void shouldNotExcuseTheFaultsNearestToIntendedDifferences() {
        assertThat(isExcused("api STREAM.PURGE.S {'seq':4}", "stream/state/first_seq", "4", "5"))
                .isFalse();
        assertThat(isExcused("api STREAM.PURGE.S {}", "consumer/A/num_ack_pending", "0", "1"))
                .isFalse();
        assertThat(isExcused("ack A.0 -NAK", "consumer/A/num_ack_pending", "1", "0"))
                .isFalse();
        assertThat(isExcused("ack A.0 -NAK", "advisory/CONSUMER.MAX_DELIVERIES/A/3/0", "ok", Mismatch.ABSENT))
                .isFalse();
        assertThat(isExcused("pull A {}", "delivery/A/1/0", "message 3", "message 4"))
                .isFalse();
        assertThat(isExcused("pull A {}", "delivery/A/1/0", "message 3", "404 No Messages"))
                .isFalse();
        assertThat(isExcused("update A {'filter_subject':'s.a'}", "consumer/A/num_pending", "2", "1"))
                .isFalse();
        assertThat(isExcused("publish s.a x | Nats-Expected-Last-Sequence: 1", "reply/0", "error 10071", "ok"))
                .isFalse();
        assertThat(isExcused("publish s.a x | Nats-TTL: 2h", "reply/0", "ok", "error 10165"))
                .isFalse();
    }

    @Test
    void shouldNotExcuseALostMessageOrAnotherConsumerWithTheDifferenceOfOneConsumer() {
        List<Step> history = history("create S {}", "api STREAM.PURGE.S {'keep':1}");
        Map<String, String> reference =
                Map.of("consumer/A/num_pending", "1", "consumer/B/num_waiting", "1", "stream/state/messages", "1");
        for (String other : reference.keySet()) {
            Map<String, String> ours = new TreeMap<>(reference);
            ours.put("consumer/A/num_pending", "0");
            ours.put(other, "0");

            assertThat(Excuses.ofStates(Mismatch.between(history, reference, reference, ours)))
                    .as(other)
                    .hasSize(other.contains("A") ? 1 : 0);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "stream/state/first_seq, 1, 1",
        "stream/state/first_seq, 2, 0",
        "stream/state/messages, 0, 0",
        "consumer/B/num_pending, 0, 0"
    })
    void shouldExcuseAnEarlierFirstMessageOnlyIfItIsUnacknowledgedAndNoneIsMissing(
            String name, String actual, int excuses) {
        List<Step> history = history("publish s.a x | Nats-Rollup: sub", "update S {'retention':'interest'}");
        Map<String, String> reference = Map.of(
                "stream/state/first_seq", "5",
                "stream/state/messages", "1",
                "consumer/A/ack_floor/stream_seq", "3",
                "consumer/A/num_ack_pending", "1",
                "consumer/B/num_pending", "1");
        Map<String, String> ours = new TreeMap<>(reference);
        ours.putAll(Map.of("stream/state/first_seq", "1", "consumer/A/ack_floor/stream_seq", "0"));
        ours.put(name, actual);

        assertThat(Excuses.ofStates(Mismatch.between(history, reference, reference, ours)))
                .hasSize(excuses);
    }

    @Test
    void shouldFindForgottenAndSkippedMessagesWithoutTheReference() {
        JsonNode info = JsonReply.parse(JsonReply.quoted(
                        "{'name':'A','num_ack_pending':1,'num_pending':0,'ack_floor':{'stream_seq':2}}"))
                .json();
        DeliveryLedger ledger = new DeliveryLedger();
        ledger.onObserved(info, 0);
        ledger.onDelivery(new JetStreamFrame("s.a", "$JS.ACK.S.A.1.1.1.0.0", "", ""));
        ledger.onDelivery(new JetStreamFrame("s.a", "$JS.ACK.S.A.1.3.2.0.0", "", ""));

        assertThat(ledger.audit(info, Map.of(3L, "s.a"))).isEmpty();
        assertThat(ledger.audit(info, Map.of(1L, "s.a", 2L, "s.a", 3L, "s.a", 4L, "s.a")))
                .containsOnlyKeys(
                        "audit/A/num_ack_pending", "audit/A/ack_floor", "audit/A/skipped", "audit/A/num_pending");
    }
}
