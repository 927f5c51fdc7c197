package io.stanchion.raftsm;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.limit.Limit;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.jetstream.ConsumerConfig;
import io.stanchion.proto.jetstream.ConsumerQuery;
import io.stanchion.proto.jetstream.ListQuery;
import io.stanchion.proto.jetstream.Query;
import io.stanchion.proto.jetstream.QueryReply;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Queries about a consumer whose scan does not run until the test lets it. */
class SlowCountTest extends JetStreamConsumerFixture {
    private final List<QueryReply> replies = new ArrayList<>();

    private static ConsumerConfig.Builder ephemeral() {
        return explicit()
                .clearDurableName()
                .setName("C")
                .setFilterSubject("*.a")
                .setInactiveThresholdNanos(5_000 * MILLIS);
    }

    private void ask(Query.Builder query) {
        leader.query(
                query.setConsumerInfo(ConsumerQuery.newBuilder().setName("C").setAsCreated(true)), replies::add);
    }

    private void countFor(int seconds) {
        for (int i = 0; i < seconds; i++) {
            log.nowNanos += 1_000 * MILLIS;
            leader.fireTimers();
        }
    }

    @Test
    void shouldKeepAConsumerAndAllItsQueriesWhileItsCreatorWaits() {
        create(ephemeral());
        for (int i = 0; i < 2_000; i++) {
            ask(Query.newBuilder());
        }
        countFor(60);
        assertThat(replies).isEmpty();

        leader.runUntilIdle();

        assertThat(replies)
                .hasSize(2_000)
                .allMatch(reply -> reply.getConsumers(0).getNumPending() == 3);
        assertThat(leader.info("C").getNumPending()).isEqualTo(3);
    }

    @Test
    void shouldReportAnUpperBoundAfterTwoSecondsAndDeliverWithTheExactCount() {
        create(ephemeral());
        ask(Query.newBuilder().setMayEstimate(true));
        countFor(1);
        assertThat(replies).isEmpty();

        countFor(1);
        pull("p", batch(1));
        countFor(1);

        assertThat(replies.get(0).getConsumers(0).getNumPending()).isEqualTo(5);
        assertThat(leader.limitCounters.count(Limit.PENDING_COUNT)).isOne();
        assertThat(after(0)).containsExactly("p 1 x1 #1 +2");
        assertThat(leader.cancelledScans).isZero();
    }

    @Test
    void shouldStopCountingForAnEphemeralConsumerWhoseCreatorHasGone() {
        create(ephemeral());
        ask(Query.newBuilder());
        leader.areQueriesAwaited = false;
        countFor(1);
        leader.listPassively();

        assertThat(leader.cancelledScans).isOne();
        assertThat(leader.scans).isOne();
        assertThat(leader.info("C").getNumPending()).isEqualTo(3);
        assertThat(replies).isEmpty();
    }

    @Test
    void shouldFinishTheCountOfADurableConsumerForTheNextCaller() {
        create(explicit());
        ask(Query.newBuilder());
        leader.areQueriesAwaited = false;
        countFor(1);

        assertThat(leader.info("C").getNumPending()).isEqualTo(5);
        assertThat(leader.scans).isOne();
    }

    @Test
    void shouldNotCallAConsumerEmptyThatIsDeletedWhileItCounts() {
        create(ephemeral());
        ask(Query.newBuilder());

        leader.apply(StreamLog.delete("C"));
        leader.runUntilIdle();

        assertThat(replies)
                .extracting(QueryReply::getError)
                .containsExactly(JetStreamError.CONSUMER_NOT_FOUND.toProto());
    }

    @Test
    void shouldStopCountingAfterAnUpperBoundUntilAClientPulls() {
        create(ephemeral());
        ask(Query.newBuilder().setMayEstimate(true));
        countFor(3);
        assertThat(leader.listPassively().getConsumers(0).getNumPending()).isEqualTo(5);
        assertThat(leader.cancelledScans).isOne();

        pull("p", batch(1));

        assertThat(after(0)).containsExactly("p 1 x1 #1 +2");
    }

    @Test
    void shouldCountAgainWithoutWaitingForAnObsoleteScan() {
        create(ephemeral());
        ask(Query.newBuilder());
        leader.runOtherThread();

        put(ephemeral().setFilterSubject("*.b"));
        leader.takeEffects();

        assertThat(leader.cancelledScans).isOne();
        assertThat(leader.scans).isEqualTo(2);
        leader.runUntilIdle();
        assertThat(replies.get(0).getConsumers(0).getNumPending()).isEqualTo(2);
    }

    @Test
    void shouldListTheProgressOfAConsumerThatIsResetWhileItCounts() {
        create(explicit());
        leader.query(Query.newBuilder().setConsumers(ListQuery.newBuilder().setLimit(1)), replies::add);

        leader.apply(StreamLog.reset("C", 4));
        leader.takeEffects();
        leader.runUntilIdle();

        assertThat(replies.get(0).getConsumers(0).getNumPending()).isEqualTo(2);
    }
}
