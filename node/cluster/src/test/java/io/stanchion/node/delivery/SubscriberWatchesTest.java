package io.stanchion.node.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionHandle;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.router.Router;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SubscriberWatchesTest {
    private final Router router = new Router();
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final List<Long> notified = new ArrayList<>();
    private final SubscriberWatches watches =
            new SubscriberWatches(account -> router, (account, task) -> tasks.add(task), notified::add);

    private void watch(long member) {
        watches.add(member, "A", ByteString.copyFromUtf8("d." + member));
    }

    private SubscriptionHandle subscribe(String pattern) {
        return router.subscribe(Subject.of(pattern), null, SubscriptionScope.CLUSTER, message -> true);
    }

    private List<Long> runTasks() {
        notified.clear();
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
        return notified;
    }

    @Test
    void shouldNotifyTheMembersOfAChangedSubjectOnce() {
        LongStream.of(1, 10).forEach(this::watch);

        SubscriptionHandle subscription = subscribe("d.1");
        assertThat(runTasks()).containsExactly(1L);
        subscribe("d.*");
        assertThat(runTasks()).containsExactly(10L);
        watch(1);
        subscription.close();
        assertThat(runTasks()).containsExactly(1L);
    }

    @Test
    void shouldNotWakeTheLeaderForOtherSubjectsOrAfterItsTerm() {
        LongStream.of(1, 2).forEach(this::watch);
        watches.remove(2);
        subscribe("d.2");
        subscribe("e.>");
        watches.close();
        subscribe("d.1");

        assertThat(tasks).isEmpty();
    }

    @Test
    void shouldNotifyInStepsAndNotAgainForTheSameChange() {
        LongStream.range(0, 1_000).forEach(this::watch);
        subscribe(">");

        tasks.remove().run();
        notified.forEach(this::watch);

        assertThat(runTasks()).hasSize(1_000 - 256);
    }

    @Test
    void shouldMissNoMemberInABurstOfChanges() {
        LongStream.range(0, 2_000).forEach(this::watch);
        LongStream.range(0, 2_000).forEach(member -> subscribe("d." + member));

        assertThat(runTasks()).hasSize(2_000);
    }
}
