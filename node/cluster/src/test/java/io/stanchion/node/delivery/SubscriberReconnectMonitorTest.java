package io.stanchion.node.delivery;

import static io.stanchion.node.delivery.LeaderFixture.MILLI;
import static io.stanchion.node.delivery.LeaderFixture.SECOND;
import static io.stanchion.node.delivery.LeaderFixture.stored;
import static io.stanchion.node.delivery.LeaderFixture.subscribed;
import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MessagePage;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionHandle;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.router.IngressOrigin;
import io.stanchion.gateway.core.router.Peer;
import io.stanchion.proto.Login;
import io.stanchion.proto.stan.MsgProto;
import io.stanchion.raftsm.effect.Effect.TermBegun;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Subscribers that go away and come back, from the leader's point of view. */
class SubscriberReconnectMonitorTest {
    private static final long LOOK = 100 * MILLI;
    private static final long ACK_WAIT = 30 * SECOND;

    private final LeaderFixture leader = new LeaderFixture();

    @BeforeEach
    void passTheStartOfTheTerm() {
        leader.pass(SECOND);
        leader.answer();
        leader.answer();
        leader.perform(new TermBegun(0, List.of()));
        LongStream.rangeClosed(1, 100).forEach(sequence -> leader.store(sequence, "", "m" + sequence));
    }

    @Test
    void shouldKeepWhatNobodyListensForUntilSomebodyDoes() {
        leader.perform(subscribed(1, "inbox", 2), stored(5));
        leader.pass(LOOK);
        assertThat(leader.counters.messagesOut()).isZero();

        List<MsgProto> received = leader.subscribe("inbox");
        assertThat(received).isEmpty();
        leader.pass(LOOK);

        assertThat(sequences(received)).containsExactly(1L, 2L, 3L, 4L, 5L);
        assertThat(received).noneMatch(MsgProto::getRedelivered);
        leader.perform(stored(6));
        assertThat(sequences(received)).endsWith(5L, 6L);
    }

    @Test
    void shouldGiveEverythingPendingAgainWhenASubscriberReturnsToAnotherSocket() {
        SubscriptionHandle before = listen("inbox");
        leader.perform(subscribed(1, "inbox", 2));
        before.close();
        leader.pass(LOOK);
        leader.perform(stored(3));

        List<MsgProto> received = leader.subscribe("inbox");
        leader.perform(stored(4));
        assertThat(received).as("what is new waits behind it").isEmpty();
        leader.pass(LOOK);
        assertThat(sequences(received)).containsExactly(1L, 2L, 3L, 4L);
        assertThat(received).allMatch(MsgProto::getRedelivered);
        leader.pass(SECOND);
        assertThat(received).hasSize(4);
    }

    @Test
    void shouldGiveItAgainWhenTheSubscribersNodeDiedAndItReturnsToAnother() {
        CountingPeer b = new CountingPeer("b");
        CountingPeer c = new CountingPeer("c");
        leader.router.onPeerInterest(b, Subject.of("inbox"), null, Login.ANONYMOUS, 1);
        leader.perform(subscribed(1, "inbox", 4));
        leader.router.onPeerGone(b);
        leader.pass(LOOK);
        leader.pass(SECOND);
        assertThat(b.messages).isEqualTo(4);

        leader.router.onPeerInterest(c, Subject.of("inbox"), null, Login.ANONYMOUS, 1);
        leader.pass(LOOK);

        assertThat(b.messages).isEqualTo(4);
        assertThat(c.messages).isEqualTo(4);
    }

    @Test
    void shouldNoticeASubscriberThatMovedBetweenTwoLooks() {
        CountingPeer b = new CountingPeer("b");
        leader.router.onPeerInterest(b, Subject.of("inbox"), null, Login.ANONYMOUS, 1);
        leader.perform(subscribed(1, "inbox", 4));
        leader.router.onPeerGone(b);
        List<MsgProto> received = leader.subscribe("inbox");
        leader.perform(stored(5));
        assertThat(received).as("new messages come after what it missed").isEmpty();

        leader.pass(LOOK);
        assertThat(sequences(received)).containsExactly(1L, 2L, 3L, 4L, 5L);
        leader.pass(SECOND);
        assertThat(received).as("once for each move").hasSize(5);
    }

    @Test
    void shouldNoticeASubscriberThatReturnedToTheSameNodeBetweenTwoLooks() {
        CountingPeer b = new CountingPeer("b");
        leader.router.onPeerInterest(b, Subject.of("inbox"), null, Login.ANONYMOUS, 1);
        leader.perform(subscribed(1, "inbox", 4));

        leader.router.onPeerInterest(b, Subject.of("inbox"), null, Login.ANONYMOUS, 2);
        leader.pass(LOOK);
        assertThat(b.messages).isEqualTo(8);

        leader.router.onPeerInterest(b, Subject.of("inbox"), null, Login.ANONYMOUS, 1);
        leader.pass(LOOK);
        assertThat(b.messages).as("after the end of the old connection").isEqualTo(8);
    }

    @Test
    void shouldKeepTheDeadlineOfWhatTheSubscriberWasGivenWellBeforeItWentAway() {
        SubscriptionHandle before = listen("inbox");
        leader.perform(subscribed(1, "inbox", 2));
        leader.pass(10 * SECOND);
        leader.perform(stored(3));
        before.close();
        leader.pass(SECOND);
        List<MsgProto> received = leader.subscribe("inbox");
        leader.pass(LOOK);
        assertThat(sequences(received)).containsExactly(3L);

        leader.pass(ACK_WAIT - 11 * SECOND);
        assertThat(sequences(received)).containsExactly(3L, 1L, 2L);
    }

    @Test
    void shouldSendNothingTwiceToASubscriberThatNeverWentAway() {
        List<MsgProto> received = leader.subscribe("inbox");
        leader.perform(subscribed(1, "inbox", 10));
        SubscriptionHandle other = listen("another.inbox");
        leader.pass(LOOK);
        other.close();
        for (int i = 0; i < 50; i++) {
            leader.pass(LOOK);
        }

        assertThat(received).hasSize(10);
    }

    @Test
    void shouldNotTakeOneWhoListensToEverythingForTheSubscriber() {
        CountingPeer b = new CountingPeer("b");
        leader.router.onPeerInterest(b, Subject.of("inbox"), null, Login.ANONYMOUS, 1);
        leader.perform(subscribed(1, "inbox", 10));
        SubscriptionHandle all = listen(">");
        leader.pass(LOOK);
        leader.router.onPeerInterest(b, Subject.of(">"), null, Login.ANONYMOUS, 1);
        leader.pass(LOOK);
        all.close();
        leader.pass(LOOK);

        assertThat(b.messages).isEqualTo(10);
    }

    @Test
    void shouldSendWhatIsRedeliveredInsteadOfWhatWaited() {
        leader.perform(subscribed(1, "inbox", 4));
        leader.pass(ACK_WAIT);
        List<MsgProto> received = leader.subscribe("inbox");
        leader.pass(LOOK);

        assertThat(sequences(received)).containsExactly(1L, 2L, 3L, 4L);
        assertThat(received).allMatch(MsgProto::getRedelivered);
    }

    @Test
    void shouldSendToTheNewInboxOfADurableWhoseOldOneIsWaitedFor() {
        leader.perform(subscribed(1, "old.inbox", 2));
        leader.pass(LOOK);
        List<MsgProto> received = leader.subscribe("new.inbox");
        leader.perform(LeaderFixture.resumed(1, "new.inbox", 3));
        assertThat(sequences(received)).containsExactly(1L, 2L, 3L);

        List<MsgProto> late = leader.subscribe("old.inbox");
        leader.pass(SECOND);
        assertThat(late).isEmpty();
        assertThat(received).hasSize(3);
    }

    @Test
    void shouldSendToTheNewInboxOfADurableWhoseOldOneIsStillInLine() {
        List<MsgProto> received = leader.subscribe("new.inbox");
        leader.perform(subscribed(1, "old.inbox", 2), LeaderFixture.resumed(1, "new.inbox", 3));

        assertThat(sequences(received)).containsExactly(1L, 2L, 3L);
    }

    @Test
    void shouldForgetASubscriptionAtWhichNothingIsPendingAnyMore() {
        leader.perform(subscribed(1, "inbox", 2));
        leader.pass(LOOK);
        leader.answer();
        assertThat(leader.term.nanosToNextTimer()).as("somebody is waited for").isLessThanOrEqualTo(LOOK);

        leader.acknowledge(1, 1, 2, 1);
        leader.pass(ACK_WAIT);
        leader.answer();
        leader.pass(LOOK);
        assertThat(leader.term.nanosToNextTimer())
                .as("nobody is looked after")
                .isEqualTo(LeaderFixture.SLEEP_NANOS_MAX);

        List<MsgProto> received = leader.subscribe("inbox");
        leader.pass(SECOND);
        assertThat(received).as("nothing can be lost").isEmpty();
        leader.perform(stored(3));
        assertThat(sequences(received)).containsExactly(3L);
    }

    @Test
    void shouldGiveItAgainWhenTheConnectionToItsNodeBrokeAndReturnedBetweenTwoLooks() {
        CountingPeer node = new CountingPeer("b");
        leader.router.onPeerInterest(node, Subject.of("inbox"), null, Login.ANONYMOUS, 1);
        leader.perform(subscribed(1, "inbox", 2));
        leader.pass(LOOK);
        assertThat(node.messages).isEqualTo(2);

        node.reconnect();
        leader.pass(LOOK);
        assertThat(node.messages).isEqualTo(4);
    }

    @Test
    void shouldNotHoldUpOthersForThoseWhoAreAway() {
        List<MsgProto> received = leader.subscribe("inbox");
        for (int i = 0; i < 20_000; i++) {
            leader.perform(subscribed(1_000 + i, "away." + i, 1));
        }
        leader.perform(subscribed(1, "inbox", 3));

        assertThat(sequences(received)).containsExactly(1L, 2L, 3L);
    }

    private SubscriptionHandle listen(String pattern) {
        return leader.router.subscribe(Subject.of(pattern), null, SubscriptionScope.CLUSTER, message -> true);
    }

    private static List<Long> sequences(List<MsgProto> messages) {
        return messages.stream().map(MsgProto::getSequence).toList();
    }

    private static final class CountingPeer implements Peer {
        private final String nodeId;
        private Path path = new Path() {};
        private int messages;

        CountingPeer(String nodeId) {
            this.nodeId = nodeId;
        }

        @Override
        public String nodeId() {
            return nodeId;
        }

        @Override
        public Path path() {
            return path;
        }

        void reconnect() {
            path = new Path() {};
        }

        @Override
        public void forward(Message message, List<Subject> queueGroups, IngressOrigin origin) {
            messages++;
        }

        @Override
        public void forward(MessagePage page) {
            messages += page.count();
        }
    }
}
