package io.stanchion.gateway.core.router;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionHandle;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.flow.FanOutQueue;
import io.stanchion.memory.MemoryPlan;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FanOutQueueTest {
    private static final int TOKENS = 12;
    private static final Subject INBOX = Subject.of("inbox" + ".a".repeat(TOKENS));

    private final Router router = new Router();
    private final List<String> received = new CopyOnWriteArrayList<>();

    private SubscriptionHandle subscribe(String kind, int number) {
        String wildcards = IntStream.range(0, TOKENS)
                .mapToObj(bit -> ((number >> bit) & 1) == 0 ? ".a" : ".*")
                .collect(Collectors.joining("", "inbox", ".never"));
        Subject pattern = kind.equals("wildcards") ? Subject.of(wildcards) : INBOX;
        return router.subscribe(
                pattern,
                kind.equals("groups") ? Subject.of("g" + number) : null,
                SubscriptionScope.CLUSTER,
                message -> true);
    }

    private void reply(int number) {
        assertThat(router.publish(new Message(INBOX, null, 0, Unpooled.copyInt(number))))
                .isTrue();
    }

    @Test
    void shouldRouteToALargeQueueGroupDirectly() {
        for (int i = 0; i < 1_000; i++) {
            router.subscribe(
                    INBOX,
                    Subject.of("workers"),
                    SubscriptionScope.CLUSTER,
                    message -> received.add(Thread.currentThread().getName()));
        }

        reply(1);

        assertThat(received).containsExactly(Thread.currentThread().getName());
    }

    @Test
    void shouldHoldBackOnlyTheSubjectsWithALargeFanOut() {
        Subject other = Subject.of("other");
        CompletableFuture<Boolean> checked = new CompletableFuture<>();
        router.subscribe(other, null, SubscriptionScope.CLUSTER, message -> true);
        for (int i = 0; i < 1_000; i++) {
            router.subscribe(INBOX, null, SubscriptionScope.CLUSTER, message -> checked.join());
        }

        router.publish(new Message(INBOX, null, 0, Unpooled.wrappedBuffer(new byte[1 << 20])));

        try {
            assertThat(router.isWritable(INBOX, router.destination(INBOX, null)))
                    .isFalse();
            assertThat(router.isWritable(other, router.destination(other, null)))
                    .isTrue();
        } finally {
            checked.complete(true);
        }
    }

    @Test
    void shouldWaitForACongestedWindowWhileOtherAccountsPass() {
        int windowBytes = 1 << 20;
        SendWindows.Window window = new SendWindows(64L * windowBytes, windowBytes, () -> false)
                .of("eve")
                .plain();
        FanOutQueue congested = new FanOutQueue(message -> {}, () -> 0, MemoryPlan.ofWholeHeap());
        FanOutQueue other = new FanOutQueue(message -> {}, () -> 0, MemoryPlan.ofWholeHeap());

        congested.execute(() -> window.add(windowBytes));
        congested.execute(() -> received.add("congested"));
        other.execute(() -> received.add("other"));

        await().until(() -> received.contains("other"));
        assertThat(received).containsExactly("other");
        window.release(windowBytes);
        await().until(() -> received.contains("congested"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "groups", "wildcards"})
    void shouldRouteExpensiveRepliesOnAnotherThreadAndKeepTheirOrder(String kind) {
        Thread caller = Thread.currentThread();
        CompletableFuture<Void> allSent = new CompletableFuture<>();
        router.subscribe(INBOX, null, SubscriptionScope.CLUSTER, message -> {
            boolean isDirect = Thread.currentThread().equals(caller);
            if (!isDirect) {
                allSent.join();
            }
            return received.add(message.content().getInt(0) + (isDirect ? " direct" : " queued"));
        });

        reply(1);
        List<SubscriptionHandle> many = IntStream.range(0, 1 << TOKENS)
                .mapToObj(number -> subscribe(kind, number))
                .toList();
        reply(2);
        many.forEach(SubscriptionHandle::close);
        reply(3);
        allSent.complete(null);

        await().untilAsserted(() -> assertThat(received).containsExactly("1 direct", "2 queued", "3 queued"));
    }
}
