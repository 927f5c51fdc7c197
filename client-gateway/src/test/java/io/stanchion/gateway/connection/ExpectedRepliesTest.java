package io.stanchion.gateway.connection;

import static io.stanchion.gateway.connection.ExpectedReplies.CAPACITY_MAX;
import static io.stanchion.gateway.connection.ExpectedReplies.CAPACITY_MIN;
import static io.stanchion.gateway.connection.ExpectedReplies.RECENT;
import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.memory.ClientMemoryQuota;
import io.stanchion.gateway.core.memory.MemoryCharge;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ExpectedRepliesTest {
    private final ClientMemoryQuota memory = new ClientMemoryQuota(64 << 20, () -> 0);
    private final ExpectedReplies replies = new ExpectedReplies();

    @BeforeEach
    void charge() {
        replies.chargeTo(new MemoryCharge(memory, ClientMemoryQuota.Owner.of("SHOP", "ann", 0)));
    }

    private static Subject reply(int number) {
        return Subject.of("_INBOX.a." + number);
    }

    private void request(int count) {
        IntStream.range(0, count).forEach(i -> replies.add(reply(i)));
    }

    @Test
    void shouldKeepASlowRequestAndTheRecentOnesWithoutACharge() {
        replies.add(reply(-1));
        for (int i = 0; i < 2 * CAPACITY_MAX; i++) {
            replies.add(reply(i));
            assertThat(replies.tryAnswer(reply(i))).isTrue();
            assertThat(replies.tryAnswer(reply(Math.max(0, i - RECENT)))).isTrue();
        }

        assertThat(replies.tryAnswer(reply(-1))).isTrue();
        assertThat(replies.tryAnswer(reply(0))).isFalse();
        assertThat(replies.tryAnswer(reply(-2))).isFalse();
        assertThat(memory.takenBytes()).isZero();
    }

    @Test
    void shouldKeepManyOpenRequestsAcrossAReload() {
        request(12_000);
        charge();

        assertThat(IntStream.range(0, 12_000)).allMatch(i -> replies.tryAnswer(reply(i)));
    }

    @Test
    void shouldEvictTheOldestRequestsAndReleaseTheChargeAtTheEnd() {
        request(2 * CAPACITY_MAX);

        assertThat(replies.tryAnswer(reply(0))).isFalse();
        assertThat(memory.takenBytes()).isEqualTo(Long.BYTES * (CAPACITY_MAX - CAPACITY_MIN));
        replies.chargeTo(null);
        assertThat(memory.takenBytes()).isZero();
    }

    @Test
    void shouldKeepTheNewestRequestsWithoutAShare() {
        replies.chargeTo(null);
        request(1_000);

        assertThat(IntStream.range(1_000 - RECENT, 1_000)).allMatch(i -> replies.tryAnswer(reply(i)));
    }
}
