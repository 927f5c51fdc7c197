package io.stanchion.systemtests.matrix;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MatrixRulesTest {
    private static final Case PULL = new Case(Producer.MQTT_QOS_1, Sharing.SAME_ACCOUNT, Hop.SAME_NODE, Receiver.PULL);

    private static Observation received(String label, String... details) {
        return new Observation("received", label, List.of(details));
    }

    private static Stream<String> unexcused(List<Observation> reference, List<Observation> ours) {
        return Finding.between(reference, ours).stream()
                .filter(finding -> !Excuse.covers(PULL, finding))
                .map(Finding::toString);
    }

    @Test
    void shouldExcuseAMessageThatOnlyNatsServerLosesButNoLossOrRepeat() {
        Observation message = received("overheard");

        assertThat(unexcused(List.of(), List.of(message))).isEmpty();
        assertThat(unexcused(List.of(message), List.of())).containsExactly("LOST (received): overheard");
        assertThat(unexcused(List.of(message), List.of(message, message)))
                .containsExactly("REPEATED (received): overheard");
    }

    @Test
    void shouldReportOtherDetailsBesideAnExcusedHeader() {
        assertThat(unexcused(
                        List.of(received("first", "delivery 1")),
                        List.of(received("first", "delivery 2", "Nmqtt-Stored: 7"))))
                .containsExactly("LACKS delivery 1 (received): first", "ADDS delivery 2 (received): first");
    }

    @Test
    void shouldReportALostAck() {
        assertThat(unexcused(
                        List.of(new Observation("consumer", "S.C", List.of("num_ack_pending 0"))),
                        List.of(new Observation("consumer", "S.C", List.of("num_ack_pending 1")))))
                .isNotEmpty();
    }

    @Test
    void shouldSelectEachPairOfProducerAndReceiver() {
        assertThat(Case.select(new Random(1), 0).stream()
                        .map(each -> each.producer() + "/" + each.receiver())
                        .distinct())
                .hasSize(Producer.values().length * Receiver.values().length);
    }
}
