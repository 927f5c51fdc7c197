package io.stanchion.raftsm;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.jetstream.DeleteConsumerProto;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.stream.StreamCommand;
import io.stanchion.raftsm.budget.BudgetOwner;
import io.stanchion.raftsm.budget.MemoryBudget;
import io.stanchion.raftsm.budget.MemoryCost;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What keeps streams and consumers cheap when there are many. */
@InSuite(Suite.JETSTREAM)
final class ManyConsumersTest extends JetStreamConsumerFixture {
    @Test
    void shouldFindAStreamByItsPresentSubjectsOnly() {
        createStream(StreamConfig.Retention.LIMITS);
        leader.apply(StreamLog.command(
                StreamCommand.newBuilder().setUpdate(StreamLog.streamConfig().setSubjects(0, "t.a.*"))));

        assertThat(log.state().streams().candidatesFor(StreamLog.ACCOUNT, List.of("s.a")))
                .isEmpty();
        assertThat(log.state().streams().candidatesFor(StreamLog.ACCOUNT, List.of("t.>")))
                .hasSize(1);
        log.restart();
        assertThat(log.state().streams().candidatesFor(StreamLog.ACCOUNT, List.of("t.a.b")))
                .hasSize(1);
    }

    private void assertNoPolling() {
        after(1_000);
        int reaches = leader.reaches;
        after(100_000);
        assertThat(leader.reaches).isEqualTo(reaches);
    }

    @Test
    void shouldNoticeTheSubscriberOfAPushConsumerWithoutPolling() {
        leader.absent.add("d");
        create(explicit()
                .setDeliverSubject("d")
                .setAckWaitNanos(1_000_000 * MILLIS)
                .setInactiveThresholdNanos(200_000 * MILLIS));
        assertNoPolling();

        leader.absent.clear();
        assertThat(after(0)).hasSize(5);
        assertNoPolling();

        leader.absent.add("d");
        after(199_999);
        assertThat(log.state().streams().usage(StreamLog.ACCOUNT).getConsumers())
                .isEqualTo(1);
        after(1);
        assertThat(log.state().streams().usage(StreamLog.ACCOUNT).getConsumers())
                .isZero();
    }

    @Test
    void shouldNoticeThatTheClientOfAPullHasLeftWithoutPolling() {
        create(explicit().setFilterSubject("s.c").setInactiveThresholdNanos(5_000 * MILLIS));
        pull("i", batch(1));
        assertNoPolling();

        leader.absent.add("i");
        after(5_000);

        assertThat(log.state().streams().usage(StreamLog.ACCOUNT).getConsumers())
                .isZero();
    }

    @Test
    void shouldRestoreIdleConsumersInStepsAndThoseWithAClientFirst() {
        createStream(StreamConfig.Retention.LIMITS);
        leader.absent.add("d");
        for (int i = 0; i < 99; i++) {
            leader.apply(
                    StreamLog.put("D" + i, explicit().setDurableName("D" + i).setDeliverSubject("d")));
            if (i == 50) {
                put(explicit().setDeliverSubject("c"));
            }
        }
        after(0);
        commit();
        publish("s.a");

        failOver();
        leader.absent.add("d");
        assertThat(leader.reaches).isZero();
        leader.runOtherThread();
        assertThat(leader.reaches).isBetween(1, 50);
        assertThat(leader.scans).isOne();
        leader.absent.clear();
        assertThat(after(200)).hasSize(100);
    }

    @Test
    void shouldQueryUpdateAndDeleteAConsumerThatIsNotRestoredYet() {
        create(explicit().setFilterSubject("s.c"));
        failOver();
        assertThat(leader.info("C").getNumPending()).isZero();

        failOver();
        publish("s.c");
        assertThat(leader.info("C").getNumPending()).isOne();

        failOver();
        put(explicit().setFilterSubject("s.a"));
        assertThat(leader.info("C").getNumPending()).isEqualTo(3);

        failOver();
        leader.apply(CommandProto.newBuilder()
                .setDeleteConsumer(DeleteConsumerProto.newBuilder()
                        .setAccount(StreamLog.ACCOUNT)
                        .setStream(StreamLog.STREAM)
                        .setName("C"))
                .build());
        after(0);
        assertThat(leader.advisories).hasSize(1);
    }

    private long chargeAlsoAfterRestart() {
        long bytes = log.state().budget().bytes();
        log.restart();
        assertThat(log.state().budget().bytes()).isEqualTo(bytes);
        return bytes;
    }

    @Test
    void shouldHaveRoomForAHundredThousandConsumersInAThirdOfFourGigabytes() {
        createStream(StreamConfig.Retention.LIMITS);
        long stream = log.state().budget().bytes();
        put(explicit()
                .setFilterSubject("s.devices.12345")
                .setMaxDeliver(-1)
                .setMaxAckPending(1_000)
                .setMaxWaiting(512));

        long all = 10_000 * stream + 100_000 * (chargeAlsoAfterRestart() - stream);
        MemoryBudget budget = new MemoryBudget();
        budget.limit(1365L << 20);
        assertThat(budget.refusal(new BudgetOwner("A", "u", 0), all)).isNull();
    }

    @Test
    void shouldChargeExhaustedMessagesWhileAConsumerMayHaveAny() {
        create(explicit());
        long plain = log.state().budget().bytes();
        put(explicit().setMaxDeliver(1));
        assertThat(log.state().budget().bytes()).isGreaterThan(plain + MemoryCost.EXHAUSTED_RANGES_BYTES);
        pull("i", batch(1));
        after(2_000);
        commit();

        put(explicit());
        assertThat(log.state().budget().bytes()).isEqualTo(plain + MemoryCost.EXHAUSTED_RANGES_BYTES);
        ack(1);
        commit();

        assertThat(chargeAlsoAfterRestart()).isEqualTo(plain);
    }

    @Test
    void shouldScanAgainForMatchesThatOtherConsumersHaveEvicted() {
        create(explicit().setFilterSubject("s.c"));
        for (int i = 0; i < 800; i++) {
            leader.apply(
                    StreamLog.put("D" + i, explicit().setDurableName("D" + i).setFilterSubject("s.d")));
        }
        after(0);
        for (String subject : List.of("s.c", "s.d")) {
            publish(IntStream.range(0, 60 * 64)
                    .mapToObj(i -> i % 64 == 0 ? subject : "s.a")
                    .toArray(String[]::new));
        }
        int scans = leader.scans;

        pull("i", batch(100));

        assertThat(after(0)).hasSize(60).startsWith("i 6 x1 #1 +59").endsWith("i 3782 x1 #60 +0");
        assertThat(leader.scans).isEqualTo(scans + 1);
    }
}
