package io.stanchion.gateway.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MessagePage;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.Timers;
import io.stanchion.gateway.core.router.IngressOrigin;
import io.stanchion.gateway.core.router.Peer;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.gateway.stan.ServiceFixture;
import io.stanchion.limit.Limit;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.memory.MemoryPool;
import io.stanchion.proto.Login;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class UndeliveredReplyBufferTest {
    private static final long BYTES_MAX = MemoryPlan.ofWholeHeap().bytes(MemoryPool.PENDING_REPLIES);
    private static final Subject INBOX = Subject.of("_INBOX.client.acks");

    private final Router router = new Router();
    private final List<Runnable> timers = new ArrayList<>();
    private final List<String> heard = new ArrayList<>();
    private long nanos;
    private long lastDelayMillis;
    private final Timers byHand = (delayMillis, task) -> {
        timers.add(task);
        lastDelayMillis = delayMillis;
        return () -> timers.remove(task);
    };
    private final ReplySender replies = new ReplySender(router, byHand, () -> nanos, MemoryPlan.ofWholeHeap());

    @Test
    void shouldKeepAnAnswerUntilTheClientListensAgain() {
        replies.send(INBOX, Login.ANONYMOUS, bytes("first"));
        replies.send(INBOX, Login.ANONYMOUS, bytes("second"));
        look();
        assertThat(replies.areSent()).isFalse();

        listen(INBOX);
        look();

        assertThat(heard).containsExactly("first", "second");
        assertThat(replies.areSent()).isTrue();
        assertThat(timers).isEmpty();
    }

    @Test
    void shouldKeepAnAnswerWhileOnlyAnotherUserListensAtAnotherNode() {
        List<Subject> forwarded = new ArrayList<>();
        Peer peer = peerThatAddsTo(forwarded);
        Login ann = new Login("ann", true);
        router.onPeerInterest(peer, INBOX, null, new Login("spy", true), 1);

        assertThat(replies.send(INBOX, ann, bytes("answer"))).isFalse();
        look();
        assertThat(forwarded).isEmpty();

        router.onPeerInterest(peer, INBOX, null, ann, 1);
        look();
        assertThat(forwarded).hasSize(1);
        assertThat(replies.areSent()).isTrue();
    }

    @Test
    void shouldKeepNothingForAClientThatListens() {
        listen(INBOX);
        replies.send(INBOX, Login.ANONYMOUS, bytes("answer"));

        assertThat(heard).containsExactly("answer");
        assertThat(replies.areSent()).isTrue();
    }

    @Test
    void shouldDropTheRepliesOfAClientThatDoesNotReconnect() {
        replies.send(INBOX, Login.ANONYMOUS, bytes("lost"));
        nanos = TimeUnit.MILLISECONDS.toNanos(UndeliveredReplyBuffer.TIMEOUT_MILLIS);
        look();

        assertThat(replies.areSent()).isTrue();
        listen(INBOX);
        look();
        assertThat(heard).isEmpty();
    }

    @Test
    void shouldNotFillTheMemoryWithAnswersThatNobodyWants() {
        for (int i = 0; i < 30_000; i++) {
            replies.send(Subject.of("_INBOX.gone." + i), Login.ANONYMOUS, bytes("x"));
        }
        byte[] large = new byte[1 << 20];
        for (int i = 0; i < 20; i++) {
            replies.send(Subject.of("_INBOX.gone.0"), Login.ANONYMOUS, large);
        }
        listen(Subject.of("_INBOX.gone.>"));
        look();

        assertThat(heard).hasSizeBetween(8_192, 12_000);
        assertThat(heard.stream().mapToLong(String::length).sum()).isLessThan(BYTES_MAX);
        assertThat(replies.areSent()).isTrue();
        assertThat(router.limitCounters().count(Limit.PENDING_REPLIES)).isPositive();
    }

    @Test
    void shouldLookForThousandsOfInboxesLessOftenThanForOne() {
        replies.send(INBOX, Login.ANONYMOUS, bytes("x"));
        look();
        assertThat(lastDelayMillis).isEqualTo(20);

        for (int i = 0; i < 10_000; i++) {
            replies.send(Subject.of("_INBOX.gone." + i), Login.ANONYMOUS, bytes("x"));
        }
        look();

        assertThat(lastDelayMillis).isBetween(100L, 500L);
    }

    @Test
    void shouldDropTheRepliesOfTheUserWithTheMost() {
        for (int i = 0; i < 30_000; i++) {
            replies.send(Subject.of("_INBOX.gone." + i), new Login("eve", false), bytes("x"));
            if (i % 10 == 0) {
                replies.send(INBOX, new Login("ann", false), bytes("ack"));
            }
        }
        listen(INBOX);
        look();

        assertThat(heard).hasSize(3_000);
    }

    private static Peer peerThatAddsTo(List<Subject> forwarded) {
        return new Peer() {
            @Override
            public String nodeId() {
                return "b";
            }

            @Override
            public Path path() {
                return new Path() {};
            }

            @Override
            public void forward(Message message, List<Subject> queueGroups, IngressOrigin origin) {
                forwarded.add(message.subject());
            }

            @Override
            public void forward(MessagePage page) {
                throw new AssertionError("a response is no page");
            }
        };
    }

    private void listen(Subject pattern) {
        router.subscribe(
                pattern,
                null,
                SubscriptionScope.CLUSTER,
                message -> heard.add(new String(ServiceFixture.bytes(message), StandardCharsets.UTF_8)));
    }

    private void look() {
        List<Runnable> due = List.copyOf(timers);
        timers.clear();
        due.forEach(Runnable::run);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    @Test
    void shouldCountTheSubjectsOfInboxes() {
        for (int i = 0; i < 4_000; i++) {
            replies.send(Subject.of("_INBOX.gone." + i + "x".repeat(4_000)), Login.ANONYMOUS, bytes("x"));
        }
        listen(Subject.of("_INBOX.gone.>"));
        look();

        assertThat(heard).hasSizeBetween(1, (int) BYTES_MAX / 4_000);
    }
}
