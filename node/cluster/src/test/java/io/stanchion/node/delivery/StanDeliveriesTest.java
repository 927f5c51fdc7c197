package io.stanchion.node.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.Subscriber;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.proto.stan.MsgProto;
import io.stanchion.raftsm.delivery.Delivery;
import io.stanchion.raftsm.delivery.state.ConsumerState;
import io.stanchion.raftsm.delivery.state.MemberState;
import io.stanchion.raftsm.delivery.state.SequenceSpan;
import io.stanchion.raftsm.effect.Effect;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class StanDeliveriesTest {
    private final LeaderFixture leader = new LeaderFixture();

    @Test
    void shouldSendTheBytesThatProtobufWouldHaveSent() {
        List<byte[]> received = new ArrayList<>();
        leader.router.subscribe(
                Subject.of("inbox"),
                null,
                SubscriptionScope.CLUSTER,
                m -> received.add(ByteBufUtil.getBytes(m.content())));
        leader.store(300, "reply.to", "hello");
        leader.store(301, "", "");
        leader.deliver(deliver(1, "inbox", 300, 301, 0));
        leader.deliver(deliver(1, "inbox", 300, 300, 200));

        MsgProto message = MsgProto.newBuilder()
                .setSequence(300)
                .setSubject("größe")
                .setReply("reply.to")
                .setData(ByteString.copyFromUtf8("hello"))
                .setTimestamp(leader.timestampNanos)
                .build();
        MsgProto empty = MsgProto.newBuilder()
                .setSequence(301)
                .setSubject("größe")
                .setTimestamp(leader.timestampNanos)
                .build();
        assertThat(received)
                .containsExactly(
                        message.toByteArray(),
                        empty.toByteArray(),
                        message.toBuilder()
                                .setRedelivered(true)
                                .setRedeliveryCount(200)
                                .build()
                                .toByteArray());
    }

    @Test
    void shouldLeaveOutTheGapsOfARedelivery() {
        List<MsgProto> scattered = leader.subscribe("scattered");
        List<MsgProto> whole = leader.subscribe("whole");
        for (long sequence = 1; sequence <= 65; sequence++) {
            leader.store(sequence, "", "a");
        }
        long gaps = ~(1L | 1L << 2 | 1L << 40 | 1L << 63);

        leader.deliver(
                deliver(1, "scattered", 1, 64, 1).of(new SequenceSpan(1, 64, gaps)),
                deliver(1, "scattered", 65, 65, 1),
                deliver(2, "whole", 1, 3, 1));

        assertThat(sequences(scattered)).containsExactly(1L, 3L, 41L, 64L, 65L);
        assertThat(sequences(whole)).containsExactly(1L, 2L, 3L);
    }

    @Test
    void shouldDeliverInTheAccountOfTheChannel() {
        List<MsgProto> home = leader.subscribe("inbox");
        List<MsgProto> billing = new ArrayList<>();
        leader.other.subscribe(
                Subject.of("inbox"),
                null,
                SubscriptionScope.CLUSTER,
                message -> billing.add(LeaderFixture.parsed(message)));
        leader.store(1, "", "a");
        leader.deliver(new Delivery(1, "inbox", 9, "BILLING/orders", 1, 1, 0, 0, null, null, null));

        assertThat(home).isEmpty();
        assertThat(billing).extracting(MsgProto::getSubject).containsExactly("orders");
    }

    @Test
    void shouldPassOverWhatIsNotStoredAnyMore() {
        List<MsgProto> received = leader.subscribe("inbox");
        leader.store(5, "", "a");
        leader.store(7, "", "b");
        leader.deliver(deliver(1, "inbox", 1, 9, 0), deliver(1, "inbox", 20, 30, 0));

        assertThat(sequences(received)).containsExactly(5L, 7L);
        assertThat(leader.counters.messagesOut()).isEqualTo(2);
    }

    @Test
    void shouldKeepTheOrderOfOneSubscriptionOverManyPages() {
        List<MsgProto> received = leader.subscribe("inbox");
        for (int i = 1; i <= 3_000; i++) {
            leader.store(i, "", "x".repeat(500));
        }
        leader.deliver(deliver(1, "inbox", 1, 1_500, 0));
        leader.deliver(deliver(1, "inbox", 1_501, 1_501, 0), deliver(1, "inbox", 1_502, 3_000, 0));

        assertThat(sequences(received))
                .containsExactlyElementsOf(
                        LongStream.rangeClosed(1, 3_000).boxed().toList());
        assertThat(leader.reads).hasSizeGreaterThan(10);
        assertThat(leader.counters.messagesOut()).isEqualTo(3_000);
        assertThat(leader.counters.bytesOut())
                .isEqualTo(
                        received.stream().mapToLong(MsgProto::getSerializedSize).sum());
    }

    @Test
    void shouldDeliverNewMessagesWhileReplaysWaitForTheDisk() {
        for (int i = 1; i <= 100; i++) {
            leader.store(i, "", "x".repeat(4_096));
        }
        leader.disk.holds(1, 90);
        List<List<MsgProto>> replays = new ArrayList<>();
        for (int i = 1; i <= 20; i++) {
            replays.add(leader.subscribe("replay" + i));
            leader.deliver(deliver(i, "replay" + i, 1, 100, 0));
        }
        List<MsgProto> live = leader.subscribe("live");
        leader.deliver(deliver(21, "live", 100, 100, 0));
        leader.pass(LeaderFixture.SECOND);

        assertThat(sequences(live)).containsExactly(100L);
        assertThat(leader.reads).containsExactly("100..100");
        assertThat(leader.term.deliveries().isUnsent(1, 1)).isTrue();

        leader.disk.release();
        leader.runUntil(() -> replays.stream().allMatch(replay -> replay.size() >= 100));
        assertThat(replays)
                .allSatisfy(replay -> assertThat(sequences(replay))
                        .isEqualTo(LongStream.rangeClosed(1, 100).boxed().toList()));
    }

    @Test
    void shouldPrefetchForAQueueGroupOnlyWhatIsInMemoryAndLoadTheRest() {
        leader.prefetchNode = "b";
        for (int i = 1; i <= 100; i++) {
            leader.store(i, "", "x");
        }
        leader.disk.holds(3, 100);
        leader.subscribe("worker");
        leader.perform(new Effect.TermBegun(0, List.of()));
        leader.perform(new Effect.MemberChanged(
                new ConsumerState(1, 9, "orders", 1, 100, "", "workers", 0, 4_096),
                new MemberState(1, 1, "worker", "ack.1", 1, 30 * LeaderFixture.SECOND, true, false, null)));

        leader.acknowledge(1, 1, 1, 1);

        assertThat(leader.stocked).isNotEmpty();
        assertThat(leader.reads).containsExactly("1..1", "2..2");
        leader.disk.release();
        leader.runUntil(() -> leader.disk.lastInMemory(3, 100) > 3);
    }

    @Test
    void shouldReadAPageItselfThatCouldNotBeLoaded() {
        List<MsgProto> received = leader.subscribe("inbox");
        leader.store(1, "", "a");
        leader.disk.holds(1, 1);
        leader.disk.failLoads();
        leader.deliver(deliver(1, "inbox", 1, 1, 0));

        leader.runUntil(() -> !received.isEmpty());
        assertThat(sequences(received)).containsExactly(1L);
    }

    @Test
    void shouldNotLetALongBacklogHoldUpOthers() {
        List<MsgProto> behind = new ArrayList<>();
        leader.router.subscribe(Subject.of("behind"), null, SubscriptionScope.CLUSTER, message -> {
            leader.idle(LeaderFixture.MILLI / 100);
            return behind.add(LeaderFixture.parsed(message));
        });
        List<MsgProto> other = leader.subscribe("other");
        for (int i = 1; i <= 2_000; i++) {
            leader.store(i, "", "x".repeat(1_000));
        }
        leader.term.deliveries().deliver(deliver(1, "behind", 1, 2_000, 0));
        leader.term.deliveries().deliver(deliver(2, "other", 2_000, 2_000, 0));
        boolean more = leader.term.runOnce();

        assertThat(more).isTrue();
        assertThat(other).hasSize(1);
        assertThat(behind).hasSizeLessThan(2_000);
        leader.run();
        assertThat(behind).hasSize(2_000);
    }

    @Test
    void shouldWaitForASubscriberWhoseWayIsFullAndServeTheOthersMeanwhile() {
        NarrowSubscriber narrow = new NarrowSubscriber(20);
        leader.router.subscribe(Subject.of("narrow"), null, SubscriptionScope.CLUSTER, narrow);
        List<MsgProto> other = leader.subscribe("other");
        for (int i = 1; i <= 100; i++) {
            leader.store(i, "", "x");
        }
        leader.deliver(deliver(1, "narrow", 1, 40, 0), deliver(1, "narrow", 41, 50, 1), deliver(2, "other", 1, 100, 0));

        assertThat(other).hasSize(100);
        assertThat(narrow.received).hasSizeBetween(20, 49);

        leader.deliver(deliver(1, "narrow", 51, 60, 0));
        narrow.room = 1_000;
        leader.run();
        assertThat(narrow.received)
                .containsExactlyElementsOf(LongStream.rangeClosed(1, 60).boxed().toList());
    }

    @Test
    void shouldSendOnceWhatWasDueAgainBeforeThereWasRoomForIt() {
        NarrowSubscriber narrow = new NarrowSubscriber(0);
        leader.router.subscribe(Subject.of("narrow"), null, SubscriptionScope.CLUSTER, narrow);
        for (int i = 1; i <= 5; i++) {
            leader.store(i, "", "x");
        }
        leader.deliver(deliver(1, "narrow", 1, 5, 0));
        leader.deliver(deliver(1, "narrow", 1, 5, 1));
        narrow.room = 100;
        leader.run();

        assertThat(narrow.received).containsExactly(1L, 2L, 3L, 4L, 5L);
    }

    @Test
    void shouldKnowThatAMessageWaitsAgainBehindTheRestOfItsFirstDelivery() {
        NarrowSubscriber narrow = serveSlowly(40);
        assertThat(narrow.received).hasSize(16);
        assertThat(leader.term.deliveries().isUnsent(1, 16)).isFalse();
        assertThat(leader.term.deliveries().isUnsent(1, 17)).isTrue();

        leader.deliver(deliver(1, "narrow", 1, 16, 1));
        assertThat(LongStream.rangeClosed(1, 40))
                .allMatch(i -> leader.term.deliveries().isUnsent(1, i));
    }

    @Test
    void shouldSendOnceWhatWasDueAgainInPartsBeforeThereWasRoomForIt() {
        NarrowSubscriber narrow = serveSlowly(40);
        for (int count = 1; count <= 3; count++) {
            leader.deliver(deliver(1, "narrow", 1, 16, count), deliver(1, "narrow", 17, 40, count));
        }
        leader.deliver(deliver(1, "narrow", 20, 30, 4));
        narrow.room = 1_000;
        leader.run();

        assertThat(narrow.received)
                .containsExactlyElementsOf(
                        LongStream.concat(LongStream.rangeClosed(1, 16), LongStream.rangeClosed(1, 40))
                                .boxed()
                                .toList());
    }

    /** The way to this subscriber is full after the first page. */
    private NarrowSubscriber serveSlowly(int messages) {
        NarrowSubscriber narrow = new NarrowSubscriber(1);
        leader.router.subscribe(Subject.of("narrow"), null, SubscriptionScope.CLUSTER, narrow);
        for (int i = 1; i <= messages; i++) {
            leader.store(i, "", "x");
        }
        leader.deliver(deliver(1, "narrow", 1, messages, 0));
        return narrow;
    }

    @Test
    void shouldReadSmallerPagesWhenMessagesAreBig() {
        leader.subscribe("inbox");
        for (int i = 1; i <= 40; i++) {
            leader.store(i, "", "x".repeat(100_000));
        }
        leader.deliver(deliver(1, "inbox", 1, 40, 0));

        assertThat(leader.reads).startsWith("1..16", "17..17", "18..18").endsWith("40..40");
    }

    @Test
    void shouldReadOnceWhatGoesToMany() {
        List<MsgProto> all = leader.subscribe("inbox.*");
        leader.store(1, "", "a");
        leader.deliver(deliver(1, "inbox.1", 1, 1, 0), deliver(2, "inbox.2", 1, 1, 0), deliver(3, "inbox.3", 1, 1, 1));

        assertThat(leader.reads).containsExactly("1..1", "1..1");
        assertThat(all).extracting(MsgProto::getRedeliveryCount).containsExactly(0, 0, 1);
        assertThat(all).extracting(MsgProto::getRedelivered).containsExactly(false, false, true);
    }

    @Test
    void shouldNotReuseAMessageOfAnotherChannel() {
        List<MsgProto> received = leader.subscribe("inbox");
        leader.store(1, "", "a");
        leader.deliver(
                new Delivery(1, "inbox", 1, "one", 1, 1, 0, 0, null, null, null),
                new Delivery(2, "inbox", 2, "two", 1, 1, 0, 0, null, null, null));

        assertThat(received).extracting(MsgProto::getSubject).containsExactly("one", "two");
    }

    @Test
    void shouldLeaveAMessageToWhoeverKeepsIt() {
        List<ByteBuf> kept = new ArrayList<>();
        leader.router.subscribe(
                Subject.of("inbox"),
                null,
                SubscriptionScope.CLUSTER,
                m -> kept.add(m.content().retain()));
        leader.store(1, "", "a");
        leader.store(2, "", "b");
        leader.deliver(deliver(1, "inbox", 1, 2, 0));
        leader.deliver(deliver(1, "inbox", 2, 2, 1));

        assertThat(kept)
                .extracting(message -> MsgProto.parseFrom(ByteBufUtil.getBytes(message)))
                .extracting(message -> message.getSequence() + message.getData().toStringUtf8())
                .containsExactly("1a", "2b", "2b");
    }

    @Test
    void shouldSendNothingToWhatIsNoInbox() {
        List<MsgProto> all = leader.subscribe(">");
        leader.store(1, "", "a");
        leader.deliver(
                deliver(1, "in box", 1, 1, 0),
                deliver(2, "a\r\nb", 1, 1, 0),
                deliver(3, "", 1, 1, 0),
                deliver(4, "a..b", 1, 1, 0));

        assertThat(all).isEmpty();
    }

    /** Has room until it has received so many. */
    private static final class NarrowSubscriber implements Subscriber {
        final List<Long> received = new ArrayList<>();
        int room;

        NarrowSubscriber(int room) {
            this.room = room;
        }

        @Override
        public boolean deliver(Message message) {
            try {
                return received.add(MsgProto.parseFrom(ByteBufUtil.getBytes(message.content()))
                        .getSequence());
            } catch (InvalidProtocolBufferException e) {
                throw new AssertionError(e);
            }
        }

        @Override
        public boolean isWritable() {
            return received.size() < room;
        }
    }

    private static Delivery deliver(long subscription, String inbox, long first, long last, int count) {
        return new Delivery(subscription, inbox, 9, "größe", first, last, 0, count, null, null, null);
    }

    private static List<Long> sequences(List<MsgProto> messages) {
        return messages.stream().map(MsgProto::getSequence).toList();
    }
}
