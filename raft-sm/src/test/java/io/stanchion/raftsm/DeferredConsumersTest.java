package io.stanchion.raftsm;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.jetstream.Advisory;
import io.stanchion.proto.jetstream.ListQuery;
import io.stanchion.proto.jetstream.Query;
import io.stanchion.proto.jetstream.QueryReply;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.stream.DeleteStreamProto;
import io.stanchion.proto.stream.PurgeProto;
import io.stanchion.proto.stream.StreamCommand;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A push consumer looks for its subscriber when it is restored, so {@link JetStreamLeader#reaches} counts those. */
final class DeferredConsumersTest extends JetStreamConsumerFixture {
    @Test
    void shouldRestoreNoOtherConsumerAtOnceForAPublishAPullOrAnAck() {
        create(explicit());
        addPushConsumers(StreamLog.STREAM, 0, 40);
        failOver();

        publish("s.a");
        pull("i", batch(6));
        ack(1);

        assertThat(leader.reaches).as("only for the inbox of the pull").isOne();
        assertThat(after(0)).hasSize(41 * 6);
    }

    @Test
    void shouldListAllConsumersButRestoreOnlyAPageWithDetails() {
        create(explicit());
        addPushConsumers(StreamLog.STREAM, 0, 9);
        failOver();
        List<QueryReply> replies = new ArrayList<>();
        ListQuery.Builder page = ListQuery.newBuilder().setOffset(2).setLimit(2);

        leader.query(Query.newBuilder().setConsumers(page.setNamesOnly(true)), replies::add);
        assertThat(leader.reaches).isZero();
        assertThat(replies.get(0).getNamesList()).containsExactly("D1", "D2");
        assertThat(replies.get(0).getTotal()).isEqualTo(10);

        leader.query(Query.newBuilder().setConsumers(page.setNamesOnly(false)), replies::add);
        assertThat(leader.scans).isEqualTo(2);
        after(0);
        assertThat(replies.get(1).getConsumersCount()).isEqualTo(2);
    }

    @Test
    void shouldRestoreNoConsumerForAPassiveListingAndCountInTheBackground() {
        create(explicit());
        addPushConsumers(StreamLog.STREAM, 0, 3);
        failOver();

        assertThat(leader.listPassively().getDeferred()).isEqualTo(4);
        assertThat(leader.reaches).isZero();

        after(0);
        assertThat(leader.listPassively().getConsumersCount()).isEqualTo(4);
        after(0);
        assertThat(leader.listPassively().getConsumers(0).getNumPending()).isEqualTo(5);
    }

    @Test
    void shouldDeleteAStreamWithoutRestoringItsConsumers() {
        create(explicit());
        addPushConsumers(StreamLog.STREAM, 0, 3);
        failOver();

        leader.apply(StreamLog.command(StreamCommand.newBuilder().setDelete(DeleteStreamProto.getDefaultInstance())));
        after(0);

        assertThat(leader.reaches).isZero();
        assertThat(leader.advisories)
                .extracting(Advisory::getKind)
                .hasSize(4)
                .containsOnly(Advisory.Kind.CONSUMER_DELETED);
    }

    @ParameterizedTest
    @EnumSource(names = {"LIMITS", "INTEREST", "WORKQUEUE"})
    void shouldCatchUpWithAPurgeAndNewMessagesWhenItIsRestored(StreamConfig.Retention retention) {
        createStream(retention);
        put(explicit().setMaxDeliver(1));
        publish("s.a", "s.a");
        pull("i", batch(1));
        after(2_000);
        commit();
        assertThat(leader.info("C").getActivity().getExhausted()).isOne();
        failOver();

        leader.apply(StreamLog.command(StreamCommand.newBuilder().setPurge(PurgeProto.getDefaultInstance())));
        publish("s.a");
        pull("i", batch(5));

        assertThat(after(0)).singleElement().asString().startsWith("i 3 x1");
        assertThat(leader.info("C").getActivity().getExhausted()).isZero();
    }

    @Test
    void shouldRestoreTheStreamWithTheNewestMessagesFirst() {
        createAmongConsumersOfAnIdleStream();
        publish("s.a");
        failOver();
        leader.absent.add("d");

        leader.runOtherThread();

        assertThat(leader.scans).isOne();
    }

    @Test
    void shouldRestoreAStreamThatChangesAheadOfIdleStreams() {
        createAmongConsumersOfAnIdleStream();
        failOver();
        leader.absent.add("d");
        publish("s.a");
        leader.takeEffects();

        leader.runOtherThread();
        assertThat(leader.scans).isZero();
        leader.runOtherThread();
        assertThat(leader.scans).isOne();
    }

    @Test
    void shouldRestoreConsumersWithPendingMessagesInSteps() {
        create(explicit());
        addPushConsumers(StreamLog.STREAM, 0, 40);
        reportAndFailOver();
        assertThat(leader.reaches).isZero();

        leader.runOtherThread();

        assertThat(leader.reaches).isEqualTo(32);
        assertThat(after(1_000)).hasSize(40 * 5).allMatch(message -> message.contains(" x2 "));
    }

    @Test
    void shouldEndAStepAfterAConsumerWithManyPendingRanges() {
        create(explicit().setDeliverSubject("c").setMaxAckPending(-1).setAckWaitNanos(60_000 * MILLIS));
        for (int i = 0; i < 1_100; i++) {
            publish("s.a");
            after(20); // another deadline, and so another range
        }
        addPushConsumers(StreamLog.STREAM, 0, 3);
        reportAndFailOver();

        leader.runOtherThread();

        assertThat(leader.reaches).isOne();
    }

    @Test
    void shouldNotRedeliverWhatWasAcknowledgedOrDeletedWhileItWasDeferred() {
        createStream(StreamConfig.Retention.WORKQUEUE);
        put(explicit().setDeliverSubject("c"));
        publish("s.a", "s.a", "s.a");
        reportAndFailOver();
        leader.apply(StreamLog.command(StreamCommand.newBuilder().setDeleteMessage(2)));
        leader.takeEffects();
        assertThat(leader.reaches).isZero();

        ack(3);

        assertThat(after(1_000)).singleElement().asString().startsWith("c 1 x2");
        assertThat(leader.info("C").getNumAckPending()).isOne();
        commit();
        assertThat(log.content().contains(1)).isTrue();
        assertThat(log.content().contains(3)).isFalse();
    }

    @Test
    void shouldPublishTheAdvisoryOfAnAckWaitThatEndedWhileItWasDeferred() {
        create(explicit().setMaxDeliver(1).setAckWaitNanos(10_000 * MILLIS));
        pull("i", batch(1));
        after(9_000);
        reportAndFailOver();
        log.nowNanos += 2_000 * MILLIS;
        assertThat(leader.fireTimers()).isFalse();

        after(0);

        assertThat(leader.advisories).hasSize(1);
        assertThat(leader.info("C").getActivity().getExhausted()).isOne();
    }

    private void reportAndFailOver() {
        after(0);
        commit();
        failOver();
    }

    /** Only C has a subscriber, so only C scans when it is restored. No consumer has a reservation. */
    private void createAmongConsumersOfAnIdleStream() {
        createStream(StreamConfig.Retention.LIMITS);
        leader.apply(CommandProto.newBuilder()
                .setStream(StreamCommand.newBuilder()
                        .setAccount(StreamLog.ACCOUNT)
                        .setName("T")
                        .setCreate(StreamLog.streamConfig().setName("T").setSubjects(0, "t")))
                .build());
        addPushConsumers("T", 0, 70);
        put(explicit().setDeliverSubject("c"));
        addPushConsumers("T", 70, 140);
    }

    private void addPushConsumers(String stream, int from, int to) {
        for (int i = from; i < to; i++) {
            CommandProto.Builder put =
                    StreamLog.put("D" + i, explicit().setDurableName("D" + i).setDeliverSubject("d")).toBuilder();
            put.getPutConsumerBuilder().setStream(stream);
            leader.apply(put.build());
        }
    }
}
