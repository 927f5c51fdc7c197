package io.stanchion.node.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.stanchion.gateway.core.JetStreamPageFormat;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MessagePage;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionHandle;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.Term;
import io.stanchion.gateway.core.router.IngressOrigin;
import io.stanchion.gateway.core.router.NextHop;
import io.stanchion.gateway.core.router.Peer;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.gateway.service.PrefetchedDeliveries.Release;
import io.stanchion.node.peer.ForwardedDeliveries;
import io.stanchion.proto.AuthorizedRecipient;
import io.stanchion.proto.Login;
import io.stanchion.proto.peer.PrefetchFrame;
import io.stanchion.proto.peer.PrefetchedMessage;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PrefetchBuffersTest {
    private static final String ACKS = "_INBOX.stan-ack-c.s1";

    private long now;
    private final Router home = new Router();
    private final Router billing = new Router();
    private final List<String> received = new ArrayList<>();
    private final PrefetchBuffers prefetchBuffers = new PrefetchBuffers(
            account -> account.isEmpty() ? home : billing, new ForwardedDeliveries("a", () -> 0), this::readClock);

    /** Stands for another thread that runs at the next reading of the clock. */
    private Runnable interruption = () -> {};

    private long readClock() {
        Runnable once = interruption;
        interruption = () -> {};
        once.run();
        return now;
    }

    private SubscriptionHandle subscribe(Router router) {
        return router.subscribe(
                Subject.of("inbox"),
                null,
                SubscriptionScope.CLUSTER,
                message -> received.add(message.content().toString(StandardCharsets.UTF_8)));
    }

    private static PrefetchFrame.Builder frame(long number, long giveUntil, int... sequences) {
        PrefetchFrame.Builder frame = PrefetchFrame.newBuilder()
                .setNumber(number)
                .setTerm(3)
                .setAckInbox(ACKS)
                .setInbox("inbox")
                .setWindow(1)
                .setDeliverUntil(giveUntil);
        for (int sequence : sequences) {
            frame.addMessages(PrefetchedMessage.newBuilder()
                    .setSequence(sequence)
                    .setContent(ByteString.copyFromUtf8("m" + sequence)));
        }
        return frame;
    }

    @Test
    void shouldAnswerAnAckWithTheNextMessageAndSaySo() {
        subscribe(home);
        prefetchBuffers.onFrame(frame(7, 1, 1, 2).build());

        assertThat(prefetchBuffers.acknowledge("another inbox", 1)).isNull();
        assertThat(prefetchBuffers.acknowledge(ACKS, 1)).isEqualTo(new PrefetchBuffers.Delivered(7, 2, true, false));
        assertThat(prefetchBuffers.acknowledge(ACKS, 2)).as("nothing is left").isNull();
        assertThat(received).containsExactly("m1", "m2");
    }

    @Test
    void shouldReleaseAMessageOfJetStreamWithItsAckSubject() {
        home.subscribe(
                Subject.of("inbox"),
                null,
                SubscriptionScope.CLUSTER,
                message -> received.add(String.valueOf(message.reply())));
        AuthorizedRecipient recipient = AuthorizedRecipient.ofJetStream(Login.ANONYMOUS, false);
        PrefetchFrame.Builder frame = frame(7, 1).setRecipient(recipient.toProto());
        byte[] lengths = new byte[JetStreamPageFormat.LENGTHS_BYTES];
        JetStreamPageFormat.writeLengths(lengths, 0, 1, 3, 0);
        for (int i = 1; i <= 18; i++) {
            ByteString content = ByteString.copyFrom(lengths).concat(ByteString.copyFromUtf8("sack" + i));
            frame.addMessages(PrefetchedMessage.newBuilder().setSequence(i).setContent(content));
        }
        prefetchBuffers.onFrame(frame.build());

        assertThat(prefetchBuffers.releaseNext(ACKS, 1)).isEqualTo(new Release(7, 2, false));
        assertThat(prefetchBuffers.releaseNext(ACKS, 2)).as("a refill is due").isEqualTo(new Release(7, 3, true));
        assertThat(received).containsExactly("ack@s", "ack@s", "ack@s");
    }

    @Test
    void shouldNotExpireABufferWhileItsFirstFrameIsHandled() {
        subscribe(home);
        now = 2 * PrefetchBuffers.RETENTION_NANOS;
        interruption = prefetchBuffers::expireIdle;

        prefetchBuffers.onFrame(frame(7, 1, 1, 2).build());
        prefetchBuffers.onFrame(frame(7, 2).build());

        assertThat(received).containsExactly("m1", "m2");
    }

    @Test
    void shouldGiveInTheAccountOfTheSubscriber() {
        subscribe(billing);
        prefetchBuffers.onFrame(frame(7, 1, 1).setAccount("BILLING").build());

        assertThat(received).containsExactly("m1");
    }

    @Test
    void shouldForgetABufferThatHasEndedOrWasReplaced() {
        subscribe(home);
        prefetchBuffers.onFrame(frame(7, 1, 1, 2, 3).build());
        prefetchBuffers.onFrame(frame(8, 4, 4, 5).build());
        assertThat(prefetchBuffers.acknowledge(ACKS, 1))
                .as("an ack of the former buffer")
                .isNull();

        assertThat(prefetchBuffers.onFrame(frame(8, 0).setEnd(true).build()))
                .isEqualTo(new PrefetchBuffers.Delivered(8, 4, true, true));
        assertThat(prefetchBuffers.acknowledge(ACKS, 4)).isNull();
        prefetchBuffers.onFrame(frame(8, 5).build());
        assertThat(received).containsExactly("m1", "m4");
    }

    @Test
    void shouldIgnoreFramesOfAFormerLeaderThatCameLate() {
        subscribe(home);
        prefetchBuffers.onFrame(frame(9, 1, 1, 2, 3).setTerm(4).build());
        prefetchBuffers.onFrame(frame(7, 5, 5, 6).setTerm(3).build());
        prefetchBuffers.acknowledge(ACKS, 1);

        assertThat(received).containsExactly("m1", "m2");
    }

    /** The leader may have lost the other nodes, and messages may have been deleted. */
    @Test
    void shouldLeaveItToTheLeaderWhenNothingWasHeardOfIt() {
        subscribe(home);
        prefetchBuffers.onFrame(frame(7, 1, 1, 2).build());
        now += PrefetchBuffers.LEADER_HEARD_NANOS + 1;
        assertThat(prefetchBuffers.acknowledge(ACKS, 1)).isNull();

        prefetchBuffers.onFrame(frame(7, 2).build());
        assertThat(received).containsExactly("m1", "m2");
        now += PrefetchBuffers.IDLE_TIMEOUT_NANOS + 1;
        prefetchBuffers.expireIdle();
        prefetchBuffers.onFrame(frame(7, 3).build());
        assertThat(received).hasSize(2);
    }

    @Test
    void shouldRememberWhatItHasGivenWhenTheLeaderSendsTheMessagesOfAnEmptiedBufferAgain() {
        subscribe(home);
        prefetchBuffers.onFrame(frame(7, 1, 1, 2, 3).build());
        prefetchBuffers.acknowledge(ACKS, 1);
        now += PrefetchBuffers.IDLE_TIMEOUT_NANOS + 1;
        prefetchBuffers.expireIdle();

        prefetchBuffers.onFrame(frame(7, 3, 2, 3).build());

        assertThat(received).containsExactly("m1", "m2", "m3");
    }

    @Test
    void shouldNotGiveWhatTheLeaderHasGivenInAnotherWay() {
        subscribe(home);
        prefetchBuffers.onFrame(frame(7, 1, 1, 2, 3).build());
        prefetchBuffers.onFrame(frame(7, 3).setFirst(3).build());

        assertThat(received).containsExactly("m1", "m3");
    }

    @Test
    void shouldGiveNothingOfAnEarlierLeader() {
        subscribe(home);
        prefetchBuffers.onFrame(frame(7, 1, 1, 2, 3).build());
        home.onNewTerm(Term.of(4));
        assertThat(prefetchBuffers.acknowledge(ACKS, 1))
                .as("before the buffer is dropped")
                .isNull();
        prefetchBuffers.onNewTerm(4);

        assertThat(prefetchBuffers.acknowledge(ACKS, 1)).isNull();
        assertThat(received).containsExactly("m1");
    }

    @Test
    void shouldNotForwardMessagesToASubscriberThatHasMovedToAnotherNode() {
        home.onPeerInterest(new OtherNode(), Subject.of("inbox"), null, Login.ANONYMOUS, 1);

        prefetchBuffers.onFrame(frame(7, 1, 1, 2).build());

        assertThat(prefetchBuffers.acknowledge(ACKS, 1)).isNull();
        assertThat(received).isEmpty();
    }

    @Test
    void shouldNotForwardMessagesWhileTheSubscriberIsAlsoConnectedHere() {
        subscribe(home);
        home.onPeerInterest(new OtherNode(), Subject.of("inbox"), null, Login.ANONYMOUS, 1);

        prefetchBuffers.onFrame(frame(7, 1, 1, 2).build());

        assertThat(received).containsExactly("m1");
    }

    @Test
    void shouldNotCountAMessageThatOnlyAnotherUserListensTo() {
        home.onPeerInterest(new OtherNode(), Subject.of("inbox"), null, new Login("spy", true), 1);
        AuthorizedRecipient ann = new AuthorizedRecipient(new Login("ann", true));

        prefetchBuffers.onFrame(frame(7, 1, 1, 2).setRecipient(ann.toProto()).build());

        assertThat(prefetchBuffers.acknowledge(ACKS, 1)).isNull();
        assertThat(received).isEmpty();
    }

    private final class OtherNode implements Peer, NextHop.Path {
        @Override
        public String nodeId() {
            return "b";
        }

        @Override
        public Path path() {
            return this;
        }

        @Override
        public void forward(Message message, List<Subject> queueGroups, IngressOrigin origin) {
            received.add(message.content().toString(StandardCharsets.UTF_8));
        }

        @Override
        public void forward(MessagePage page) {
            page.forEach(message -> forward(message, List.of(), IngressOrigin.LOCAL));
        }
    }

    @Test
    void shouldTakeNoMessagesAfterALostFrame() {
        subscribe(home);
        prefetchBuffers.onFrame(frame(7, 1, 1).build());
        prefetchBuffers.onFrame(frame(7, 1, 2).setPrevious(1).build());
        prefetchBuffers.onFrame(frame(7, 2, 4).setPrevious(3).build());

        assertThat(prefetchBuffers.acknowledge(ACKS, 2)).isNull();
        assertThat(received).containsExactly("m1", "m2");
    }

    @Test
    void shouldNotSayThatAMessageWasGivenWhenNobodyListens() {
        SubscriptionHandle gone = subscribe(home);
        prefetchBuffers.onFrame(frame(7, 1, 1, 2).build());
        gone.close();

        assertThat(prefetchBuffers.acknowledge(ACKS, 1)).isNull();
        assertThat(received).containsExactly("m1");
    }
}
