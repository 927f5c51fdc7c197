package io.stanchion.gateway.jetstream;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.gateway.core.memory.ClientMemoryQuota.Owner;
import io.stanchion.limit.Limit;
import io.stanchion.limit.LimitCounters;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ApiCommandLimiterTest {
    private final LimitCounters limitCounters = new LimitCounters();
    private final ApiCommandLimiter queue = new ApiCommandLimiter(limitCounters);
    private final List<Owner> started = new ArrayList<>();
    private final List<Runnable> releases = new ArrayList<>();
    private int ended;

    private Owner add(String account, long network, int commands) {
        Owner user = Owner.of(account, "", network);
        for (int i = 0; i < commands; i++) {
            queue.add(user, release -> {
                started.add(user);
                releases.add(release);
            });
        }
        return user;
    }

    private void end(int commands) {
        for (int i = 0; i < commands; i++) {
            releases.get(ended++).run();
        }
    }

    @Test
    void shouldLimitTheCommandsOfAllUsersTogetherAndStartEachOnce() {
        for (int network = 0; network < 100; network++) {
            add("A" + network % 3, network, 20);
        }

        while (ended < 2_000) {
            assertThat(started.size() - ended).isBetween(1, ApiCommandLimiter.TOTAL_MAX);
            end(1);
        }
        assertThat(started).hasSize(2_000);
        assertThat(limitCounters.count(Limit.API_COMMANDS)).isPositive();
    }

    @Test
    void shouldGiveFreeSlotsToAccountsAndThenToTheirUsersInTurn() {
        for (int network = 0; network < ApiCommandLimiter.TOTAL_MAX; network++) {
            add("A", network, 1);
        }
        Owner first = add("A", 100, 5);
        Owner second = add("A", 101, 5);
        Owner other = add("B", 100, 5);

        end(6);

        assertThat(started.subList(ApiCommandLimiter.TOTAL_MAX, started.size()))
                .containsExactly(first, other, second, other, first, other);
    }
}
