package io.stanchion.gateway.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.memory.ClientMemoryQuota;
import io.stanchion.gateway.core.router.RouterLink;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Each change of the router takes a millisecond, and the account has memory for about 2500 subscriptions. */
class InboundInterestTest {
    private static final RouterLink.Key ALL = plain(">");

    private final ClientMemoryQuota memory = new ClientMemoryQuota(4 << 20, () -> 0);
    private final Map<RouterLink.Key, Integer> router = new HashMap<>();
    private final Queue<Runnable> timers = new ArrayDeque<>();
    private long nowMillis;
    private int warnings;
    private boolean hasSeveralTenants = true;
    private final InboundInterest interest =
            new InboundInterest(new SlowTarget(), memory, "A", () -> TimeUnit.MILLISECONDS.toNanos(nowMillis));

    private final class SlowTarget implements InboundInterest.Target {
        @Override
        public int weightOf(RouterLink.Key key) {
            return router.getOrDefault(key, 0);
        }

        @Override
        public void setWeight(RouterLink.Key key, int weight) {
            nowMillis++;
            router.put(key, weight);
            router.remove(key, 0);
        }

        @Override
        public void schedule(Runnable task, long delayMillis) {
            timers.add(() -> {
                nowMillis += delayMillis;
                task.run();
            });
        }

        @Override
        public boolean hasSeveralTenants() {
            return hasSeveralTenants;
        }

        @Override
        public void onMemoryExceeded() {
            warnings++;
        }
    }

    @Test
    void shouldApplyABurstAtOnceAndTheRestInAQuarterOfTheTime() {
        announce(0, 1100, 1);
        assertThat(router).hasSize(100);

        runTimers();

        assertThat(router).hasSize(1100);
        assertThat(nowMillis).isBetween(4000L, 4200L);
        assertThat(interest.isThrottled()).isFalse();
    }

    @Test
    void shouldDelayNothingIfTheNodeHasNoOtherAccount() {
        hasSeveralTenants = false;

        announce(0, 1100, 1);

        assertThat(router).hasSize(1100);
        assertThat(timers).isEmpty();
    }

    @Test
    void shouldSpendNoTimeOnSubscriptionsThatEndWhileTheyWait() {
        for (int i = 0; i < 10; i++) {
            announce(0, 1000, 1);
            announce(0, 1000, 0);
        }
        interest.flush();

        assertThat(nowMillis).isEqualTo(200);
        assertThat(router).isEmpty();
        assertThat(memory.takenBytes()).isZero();
    }

    @Test
    void shouldApplyTheLatestWeightOfAQueueGroup() {
        RouterLink.Key group = new RouterLink.Key(Subject.of("jobs"), Subject.of("workers"), "");
        interest.onInterest(group, 1);
        announce(0, 200, 1);

        interest.onInterest(group, 0);
        interest.onInterest(group, 3);
        runTimers();

        assertThat(router).containsEntry(group, 3);
    }

    @Test
    void shouldSubscribeToAllSubjectsUntilTheLastSubscriptionWithoutMemoryHasEnded() {
        announce(0, 5000, 1);
        interest.onInterest(ALL, 1);
        interest.onInterest(ALL, 0);
        announce(0, 4999, 0);
        runTimers();
        assertThat(router).containsOnlyKeys(ALL);
        assertThat(warnings).isPositive();

        announce(4999, 5000, 0);
        runTimers();

        assertThat(router).isEmpty();
    }

    @Test
    void shouldNotTakeTheEndOfAnUnknownSubscriptionForOneWithoutMemory() {
        announce(0, 5000, 1);
        announce(0, 4999, 0);

        interest.onInterest(plain("unknown"), 0);
        runTimers();

        assertThat(router).containsOnlyKeys(ALL);
    }

    @Test
    void shouldKeepThePeersOwnSubscriptionToAllSubjects() {
        interest.onInterest(ALL, 1);

        announce(0, 5000, 1);
        announce(0, 5000, 0);
        runTimers();

        assertThat(router).containsOnlyKeys(ALL);
    }

    @Test
    void shouldHaveRoomForAQueueGroupWhenPlainSubscriptionsHaveUsedUpTheirShare() {
        RouterLink.Key group = new RouterLink.Key(Subject.of("jobs.urgent"), Subject.of("workers"), "");
        announce(0, 5000, 1);

        interest.onInterest(group, 1);
        runTimers();

        assertThat(router).containsKeys(ALL, group);
    }

    @Test
    void shouldReleaseAllMemoryWhenClosed() {
        announce(0, 5000, 1);

        interest.close();

        assertThat(memory.takenBytes()).isZero();
    }

    private void announce(int from, int to, int weight) {
        for (int i = from; i < to; i++) {
            interest.onInterest(plain("s." + i), weight);
        }
    }

    private void runTimers() {
        while (!timers.isEmpty()) {
            timers.remove().run();
        }
    }

    private static RouterLink.Key plain(String pattern) {
        return new RouterLink.Key(Subject.of(pattern), null, "");
    }
}
