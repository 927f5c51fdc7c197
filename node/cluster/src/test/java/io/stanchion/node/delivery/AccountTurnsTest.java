package io.stanchion.node.delivery;

import static io.stanchion.node.delivery.LeaderFixture.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.proto.jetstream.StanAcks;
import io.stanchion.proto.stan.MsgProto;
import io.stanchion.raftsm.delivery.state.ConsumerState;
import io.stanchion.raftsm.delivery.state.MemberState;
import io.stanchion.raftsm.effect.Effect;
import io.stanchion.raftsm.effect.Effect.MemberChanged;
import io.stanchion.raftsm.effect.Effect.MessagesChanged;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The home account has 5 000 subscriptions on one channel, and {@code BILLING} has one. */
class AccountTurnsTest {
    private static final int CROWD = 5_000;

    private final LeaderFixture leader = new LeaderFixture();
    private final List<MsgProto> ofCrowd = leader.subscribe("inbox");
    private final List<Long> ofBystander = new ArrayList<>();

    AccountTurnsTest() {
        leader.store(1, "", "a");
        leader.store(2, "", "b");
        leader.other.subscribe(
                Subject.of("inbox"),
                null,
                SubscriptionScope.CLUSTER,
                message -> ofBystander.add(LeaderFixture.parsed(message).getSequence()));
        leader.perform(new Effect.TermBegun(0, List.of()));
        leader.perform(IntStream.rangeClosed(1, CROWD)
                .mapToObj(id -> LeaderFixture.subscribed(id, "inbox", 0))
                .toArray(Effect[]::new));
        leader.perform(new MemberChanged(
                new ConsumerState(CROWD + 1, 10, "BILLING/bills", 1, 0, "", "", 0, 100),
                new MemberState(CROWD + 1, 2, "inbox", "ack." + (CROWD + 1), 1, 30 * SECOND, true, false, null)));
    }

    @Test
    void shouldDeliverToAnAccountBeforeAnotherHasServedAllItsSubscriptions() {
        leader.term.submit(List.of(LeaderFixture.stored(1)));
        leader.term.submit(List.of(new MessagesChanged(10, 1, 1)));

        leader.term.runOnce();

        assertThat(ofBystander).containsExactly(1L);
        assertThat(ofCrowd).hasSizeLessThan(CROWD / 10);
        leader.run();
        assertThat(ofCrowd).hasSize(CROWD);
    }

    @Test
    void shouldTakeTheLastAckOfAFrameEarlyAndConfirmTheFrameOnlyAfterAllOfThem() {
        leader.perform(LeaderFixture.stored(1), new MessagesChanged(10, 1, 2));
        StanAcks.Builder frame = StanAcks.newBuilder();
        IntStream.rangeClosed(1, CROWD + 1)
                .forEach(id -> frame.addAcksBuilder()
                        .setAckInbox("ack." + id)
                        .addRanges(1)
                        .addRanges(0));
        leader.term.acknowledge("b", frame.build(), () -> leader.recorded.add(7L));

        leader.term.runOnce();
        assertThat(ofBystander).containsExactly(1L, 2L);

        commitReports(3);
        assertThat(leader.recorded).isEmpty();
        leader.run();
        commitReports(3);
        assertThat(leader.recorded).containsExactly(7L);
    }

    @Test
    void shouldDistributeTheBacklogOfALargeQueueGroupInSeveralTurns() {
        ConsumerState group = new ConsumerState(2 * CROWD, 11, "jobs", 1, 0, "", "workers", 0, 4_096);
        leader.perform(IntStream.range(2 * CROWD, 2 * CROWD + 500)
                .mapToObj(id -> new MemberChanged(
                        group, new MemberState(id, 1, "inbox", "ack." + id, 100, 30 * SECOND, true, false, null)))
                .toArray(Effect[]::new));
        IntStream.rangeClosed(1, 1_000).forEach(sequence -> leader.store(sequence, "", "job"));
        Deliveries deliveries = leader.term.deliveries();
        List<Long> positions = new ArrayList<>();
        Runnable look = () -> positions.add(
                deliveries.statusAfter(11, 0).orElseThrow().items().get(0).lastSent());

        deliveries.perform(new MessagesChanged(11, 1, 1_000));
        deliveries.inTurn(
                "", () -> deliveries.inTurn("", look)); // behind the turn of the channel, and the first of its consumer
        leader.run();

        assertThat(positions.get(0)).isBetween(1L, 100L);
        assertThat(ofCrowd).hasSize(1_000);
    }

    @Test
    void shouldNotLetARequestWaitBehindTheChecksOfAllInboxesOfItsAccount() {
        leader.perform(LeaderFixture.stored(1));
        leader.idle(100 * LeaderFixture.MILLI);
        leader.term.runOnce();
        AtomicBoolean hasRun = new AtomicBoolean();

        leader.term.deliveries().inTurn("", () -> hasRun.set(true));
        leader.term.runOnce();

        assertThat(hasRun).isTrue();
    }

    @Test
    void shouldRecordTheProgressOfAnAccountWithTheFirstOfSeveralReports() {
        leader.perform(IntStream.range(2 * CROWD, 4 * CROWD)
                .mapToObj(id -> new MemberChanged(
                        new ConsumerState(id, 11, "SHOP/orders", 1, 0, "", "", 0, 4_096),
                        new MemberState(id, 3, "inbox", "ack." + id, 10_000, 30 * SECOND, true, false, null)))
                .toArray(Effect[]::new));
        commitReports(5);
        leader.standStill(DeliveryProgressProposer.INTERVAL_NANOS);
        leader.perform(new MessagesChanged(11, 1, 1));
        leader.perform(new MessagesChanged(10, 1, 1));
        List<String> recorded = new ArrayList<>();
        leader.term.deliveries().afterReport("SHOP", () -> recorded.add("crowd"));
        leader.term.deliveries().afterReport("BILLING", () -> recorded.add("bystander"));
        leader.run();
        assertThat(recorded).isEmpty();

        commitReports(1);
        assertThat(recorded).containsExactly("bystander");
        leader.refuse();
        assertThat(recorded).containsExactly("bystander");
        commitReports(3);
        assertThat(recorded).containsExactly("bystander", "crowd");
    }

    @Test
    void shouldWaitForTheStreamingConsumersOfTheHomeAccountUnderItsJetStreamName() {
        commitReports(5);
        leader.standStill(DeliveryProgressProposer.INTERVAL_NANOS);
        leader.perform(LeaderFixture.stored(1));

        assertThat(leader.term.deliveries().reports().hasUnreported("$G")).isTrue();
    }

    private void commitReports(int iterations) {
        for (int i = 0; i < iterations; i++) {
            while (!leader.unanswered.isEmpty()) {
                leader.unanswered.remove().accept(ReplyProto.getDefaultInstance());
            }
            leader.term.deliveries().reports().expedite();
            leader.term.runOnce();
        }
    }
}
