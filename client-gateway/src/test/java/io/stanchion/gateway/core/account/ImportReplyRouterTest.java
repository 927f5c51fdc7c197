package io.stanchion.gateway.core.account;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.memory.ClientMemoryQuota;
import io.stanchion.gateway.core.memory.MemoryCharge;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.limit.Limit;
import io.stanchion.memory.MemoryPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ImportReplyRouterTest {
    private static final int REPLY_BYTES = 4096;
    private static final long MEMORY_BYTES = 64 << 20;

    private final Router there = new Router();
    private final Router here = new Router();
    private final MemoryPlan plan = MemoryPlan.ofWholeHeap();
    private final ClientMemoryQuota memory =
            new ClientMemoryQuota(MEMORY_BYTES, () -> 0).reportingAs(Limit.REPLY_MEMORY, plan);
    private long nanos;
    private final ImportReplyRouter paths =
            new ImportReplyRouter(there, here, Import.Responses.DEFAULT, this::newCharge, () -> nanos);

    private MemoryCharge newCharge() {
        return new MemoryCharge(memory, ClientMemoryQuota.Owner.of("SHOP", "", 0));
    }

    private boolean answer(Subject crossing) {
        return there.publish(new Message(crossing, null, 0, Unpooled.EMPTY_BUFFER));
    }

    @Test
    void shouldEvictTheOldestPathsWhenTooManyRepliesArePending() {
        Subject reply = Subject.of("inbox");
        here.subscribe(reply, null, SubscriptionScope.CLUSTER, message -> true);
        Subject first = paths.open(reply, null);
        Subject second = paths.open(reply, null);
        for (int i = 1; i < ImportReplyRouter.OPEN_MAX; i++) {
            paths.open(reply, null);
        }

        assertThat(answer(first)).isFalse();
        assertThat(answer(second)).isTrue();
        assertThat(plan.limitCounters().count(Limit.REPLY_MEMORY)).isPositive();
    }

    @Test
    void shouldShareTheMemoryAmongAllImportsOfAnAccount() {
        Subject reply = Subject.of("x".repeat(REPLY_BYTES));
        here.subscribe(reply, null, SubscriptionScope.CLUSTER, message -> true);
        for (int i = 0; i < 3; i++) {
            ImportReplyRouter ofImport =
                    new ImportReplyRouter(there, here, Import.Responses.DEFAULT, this::newCharge, () -> nanos);
            List<Subject> crossings = new ArrayList<>();
            for (int j = 0; j < MEMORY_BYTES / 2 / REPLY_BYTES; j++) {
                crossings.add(ofImport.open(reply, null));
            }

            assertThat(answer(crossings.get(0))).isFalse();
            assertThat(crossings.subList(crossings.size() - 10, crossings.size()))
                    .allMatch(this::answer);
        }
        assertThat(memory.takenBytes()).isBetween(MEMORY_BYTES / 2, MEMORY_BYTES * 7 / 10);
    }

    @Test
    void shouldReleaseTheMemoryOfExpiredPathsAndOfAClosedImport() {
        Subject reply = Subject.of("x".repeat(REPLY_BYTES));
        paths.open(reply, null);
        paths.open(reply, null);
        nanos += TimeUnit.MILLISECONDS.toNanos(Import.Responses.DEFAULT.millisMax());
        paths.open(reply, null);

        paths.removeExpired();
        assertThat(memory.takenBytes()).isBetween((long) REPLY_BYTES, 2L * REPLY_BYTES);
        paths.close();
        assertThat(memory.takenBytes()).isZero();
    }

    @Test
    void shouldMakeSubjectsOfOneTokenThatNobodyCanGuess() {
        Subject reply = Subject.of("inbox");
        String first = paths.open(reply, null).toString();
        String second = paths.open(reply, null).toString();

        assertThat(first.split("\\.", -1)).hasSize(3);
        assertThat(first.substring(first.indexOf('-'))).isNotEqualTo(second.substring(second.indexOf('-')));
    }

    @Test
    void shouldAwaitAnAnswerForTheLongestTimeThatAJwtCanName() {
        Import.Responses endless = new Import.Responses(true, Long.MAX_VALUE / 1_000_000, false);
        Subject reply = Subject.of("inbox");
        here.subscribe(reply, null, SubscriptionScope.CLUSTER, message -> true);
        try (ImportReplyRouter unlimited =
                new ImportReplyRouter(there, here, endless, this::newCharge, () -> Long.MAX_VALUE / 2)) {
            Subject first = unlimited.open(reply, null);
            unlimited.removeExpired();

            assertThat(answer(first)).isTrue();
        }
    }
}
