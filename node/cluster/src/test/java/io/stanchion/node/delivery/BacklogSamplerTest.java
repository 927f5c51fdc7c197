package io.stanchion.node.delivery;

import static io.stanchion.node.delivery.LeaderFixture.MILLI;
import static io.stanchion.node.delivery.LeaderFixture.SECOND;
import static io.stanchion.node.delivery.LeaderFixture.TERM;
import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.stan.MsgProto;
import io.stanchion.raftsm.delivery.Delivery;
import io.stanchion.raftsm.delivery.state.RangeCodec;
import io.stanchion.raftsm.effect.Effect;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A subscriber has message 1 and does not acknowledge it. Message 2 is assigned to it, and waits for the disk. */
class BacklogSamplerTest {
    private static final long UNSENT = 0;

    private final LeaderFixture leader = new LeaderFixture();
    private final List<MsgProto> received = leader.subscribe("inbox");

    @BeforeEach
    void delaySecondMessage() {
        leader.store(1, "", "a");
        leader.store(2, "", "b");
        passSeconds(1);
        leader.perform(new Effect.TermBegun(0, List.of()), LeaderFixture.subscribed(1, "inbox", 1));
        passSeconds(1);
        leader.disk.holds(2, 2);
        leader.perform(LeaderFixture.stored(2));
    }

    @AfterEach
    void releaseLoads() {
        leader.disk.release();
    }

    @Test
    void shouldReportADelayedMessageAsUnsentUntilItMustHaveArrived() {
        passSeconds(4);
        assertThat(reportedTerms()).containsExactly(TERM, UNSENT);
        passSeconds(10);
        assertThat(reportedTerms()).containsExactly(TERM, UNSENT);

        sendSecondMessage();
        passSeconds(5);
        assertThat(reportedTerms()).containsExactly(TERM, UNSENT);
        passSeconds(2);
        assertThat(reportedTerms()).containsExactly(TERM, TERM);
        assertThat(received).hasSize(2).noneMatch(MsgProto::getRedelivered);
        assertThat(leader.term.deliveries().nextMemberTimer()).isGreaterThan(leader.now() + SECOND);
    }

    @Test
    void shouldNotReportAShortDelay() {
        passSeconds(1);
        sendSecondMessage();
        passSeconds(3);

        assertThat(reportedTerms()).containsExactly(TERM, TERM);
    }

    @Test
    void shouldNotReportASentMessageBehindADelayedRedelivery() {
        leader.store(3, "", "c");
        passSeconds(10);
        leader.perform(LeaderFixture.stored(3));
        leader.disk.release();
        leader.runUntil(() -> received.size() == 3);
        leader.disk.holds(1, 1);
        passSeconds(24); // the ack wait of 1 and 2 is over

        assertThat(reportedTerms()).containsExactly(UNSENT, UNSENT, TERM);
    }

    @Test
    void shouldDropQueuedDeliveriesThatWereAcknowledgedAlthoughNoOtherFollows() {
        leader.store(3, "", "c");
        leader.store(4, "", "d");
        leader.perform(LeaderFixture.stored(4));
        leader.deliver(new Delivery(1, "inbox", 9, "orders", 3, 3, 0, 1, null, null, null));
        leader.acknowledge(1, 3, 3, 1);
        passSeconds(2);

        leader.disk.release();
        leader.runUntil(() -> received.size() >= 3);
        assertThat(received).extracting(MsgProto::getSequence).containsExactly(1L, 2L, 4L);
    }

    @Test
    void shouldForgetADelayedMessageOnceItIsAcknowledged() {
        passSeconds(4);
        sendSecondMessage();
        leader.acknowledge(1, 2, 2, 1);
        passSeconds(2);

        assertThat(leader.term.deliveries().nextMemberTimer()).isGreaterThan(leader.now() + SECOND);
    }

    private void sendSecondMessage() {
        leader.disk.release();
        leader.runUntil(() -> received.size() == 2);
    }

    private void passSeconds(int seconds) {
        for (int i = 0; i < 10 * seconds; i++) {
            leader.pass(100 * MILLI);
            while (!leader.unanswered.isEmpty()) {
                leader.answer();
            }
        }
    }

    /** The term that was last reported for each range, in sequence order. */
    private Collection<Long> reportedTerms() {
        Map<Long, Long> terms = new TreeMap<>();
        leader.proposed.stream()
                .map(CommandProto::getProgress)
                .flatMap(report -> report.getConsumersList().stream())
                .flatMap(consumer -> consumer.getMembersList().stream())
                .flatMap(member -> RangeCodec.decode(member.getPendingList()).stream())
                .forEach(range -> terms.put(range.first(), range.term()));
        return terms.values();
    }
}
