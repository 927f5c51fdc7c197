package io.stanchion.node.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.gateway.service.ReplicatedLog;
import io.stanchion.limit.Limit;
import io.stanchion.proto.command.ReplyProto;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Clients publish more than a working leader can store. */
class OverloadTest extends LogFixture {
    private static final String OVERLOADED = "stan: the server is overloaded, try again later";

    private TestPublication publishUntilRefused(int bytes) {
        TestPublication shared = new TestPublication("orders", "bulk", "x".repeat(bytes)); // needs little heap
        while (shared.answers.isEmpty()) {
            log.publish(shared);
        }
        return shared;
    }

    @Test
    void shouldRefuseLargeMessagesFirstAndConnectsLast() {
        assertThat(publishUntilRefused(100_000).answers).containsExactly(OVERLOADED);
        assertThat(publish("x".repeat(5_000)).answers).isEmpty();

        assertThat(publishUntilRefused(1).answers).containsExactly(OVERLOADED);
        List<ReplyProto> replies = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            log.append(ReplicatedLog.NO_CHANNEL, Commands.openSession("new" + i), replies::add);
        }
        assertThat(replies).isEmpty();
        assertThat(limitCounters.count(Limit.LOG_OVERLOAD)).isPositive();
    }

    @Test
    void shouldSendAConnectWhileLargeMessagesWaitForThoseInFlight() {
        log = newLog(BatchSettings.DEFAULTS);
        for (int i = 0; i < 4; i++) {
            publish("x".repeat(1_000_000));
        }
        turn();
        assertThat(leader.open()).hasSize(2);

        log.append(ReplicatedLog.NO_CHANNEL, Commands.openSession("new"), reply -> {});
        turn();
        assertThat(leader.open()).hasSize(3);
        assertThat(leader.last().batch.getCommands(0).hasOpenSession()).isTrue();
    }

    @Test
    void shouldSendALargeMessageWhileSmallOnesKeepTheLogCongested() {
        log = newLog(BatchSettings.DEFAULTS);
        for (int i = 0; i < 1_500; i++) {
            publish("x".repeat(8_000));
        }
        turn();
        assertThat(inFlightAfterAnswerIn(1)).isEqualTo(3);
        // A random factor maps clients to flows. Hashes that differ only in the top bit never share a flow.
        String other = "polygenelubricantsme";
        assertThat(other.hashCode()).isEqualTo("me".hashCode() ^ Integer.MIN_VALUE);
        TestPublication large = new TestPublication("orders", other, "x".repeat(100_000));
        log.publish(large);

        for (int i = 0; i < 8; i++) {
            assertThat(inFlightAfterAnswerIn(200)).isEqualTo(3);
        }

        assertThat(large.answers).hasSize(1);
    }

    private int inFlightAfterAnswerIn(int millis) {
        now += millis * MILLI;
        leader.open().get(0).applyAndAnswer();
        turn();
        return leader.open().size();
    }

    @Test
    void shouldNameTheOverloadWhenAMessageHasWaitedTooLongForAWorkingLeader() {
        List<TestPublication> all = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            all.add(publish("x".repeat(900)));
        }
        turn();
        for (int i = 0; i < 5; i++) {
            now += 5 * SECOND;
            leader.open().get(0).applyAndAnswer();
            turn();
        }
        assertThat(all.get(9).answers).containsExactly(OVERLOADED);
        assertThat(limitCounters.count(Limit.LOG_OVERLOAD)).isPositive();
    }
}
