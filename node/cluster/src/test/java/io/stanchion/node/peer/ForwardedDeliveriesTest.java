package io.stanchion.node.peer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.gateway.core.JetStreamPageFormat;
import io.stanchion.gateway.core.MessagePage;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.Term;
import io.stanchion.proto.AuthorizedRecipient;
import io.stanchion.proto.jetstream.Requester;
import java.util.List;
import org.junit.jupiter.api.Test;

class ForwardedDeliveriesTest {
    private final ForwardedDeliveries forwarded = new ForwardedDeliveries("a", () -> 0);

    /** @param numbers for each message: deliveries, stream sequence and consumer sequence */
    static MessagePage page(long term, String... numbers) {
        byte[] bytes = new byte[256];
        int[] ends = new int[numbers.length];
        for (int i = 0; i < ends.length; i++) {
            byte[] subjects = ("s.a$JS.ACK.S.C." + numbers[i] + ".99.0").getBytes(UTF_8);
            int at = JetStreamPageFormat.writeLengths(bytes, i == 0 ? 0 : ends[i - 1], 3, subjects.length - 3, 0);
            System.arraycopy(subjects, 0, bytes, at, subjects.length);
            ends[i] = at + subjects.length;
        }
        return new MessagePage(
                Subject.of("i"),
                bytes,
                ends,
                Term.of(term),
                AuthorizedRecipient.ofJetStream(Requester.getDefaultInstance()).tracked(7, List.of("a")));
    }

    private List<String> runs() {
        return forwarded.toProto(2).getMembersOrThrow(7).getRunsList().stream()
                .map(run -> run.getFirst() + ".." + run.getLast() + " x" + run.getDeliveries() + " #"
                        + run.getLastConsumerSeq())
                .toList();
    }

    @Test
    void shouldListExactlyTheDeliveriesThatWereTaken() {
        forwarded.forward(page(1, "1.9.1", "1.10.2", "1.11.3"), () -> true);
        forwarded.forward(page(1, "2.11.4", "1.12.5"), () -> true);
        forwarded.forward(page(1, "1.13.6", "1.15.7"), () -> true);
        forwarded.forward(page(1, "1.16.8").message(0), () -> true);
        forwarded.forward(page(1, "1.17.9"), () -> false);

        assertThat(runs())
                .containsExactly(
                        "9..11 x1 #3", "11..11 x2 #4", "12..12 x1 #5", "13..13 x1 #6", "15..15 x1 #7", "16..16 x1 #8");
    }

    @Test
    void shouldForgetTheOldestDeliveries() {
        for (int i = 1; i <= 15_000; i++) {
            forwarded.forward(page(1, "1." + i + ".1"), () -> true);
        }

        assertThat(runs()).hasSizeBetween(10_000, 14_000).endsWith("15000..15000 x1 #1");
        assertThat(forwarded.toProto(2).getCompleteNanos()).isNegative();
    }

    @Test
    void shouldIgnoreADeliveryWhoseWorkerIsOnAnotherNode() {
        ForwardedDeliveries ofMonitor = new ForwardedDeliveries("b", () -> 0);

        assertThat(ofMonitor.forward(page(1, "1.1.1"), () -> true)).isTrue();
        assertThat(ofMonitor.toProto(2).getMembersMap()).isEmpty();
    }
}
