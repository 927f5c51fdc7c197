package io.stanchion.gateway.core.router;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionHandle;
import io.stanchion.gateway.core.SubscriptionScope;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class MatchCacheTest {
    private final Router router = new Router();
    private final MatchCache cache = new MatchCache(16);

    private SubjectMatch find(String subject) {
        return cache.find(router, subject.getBytes(UTF_8), 0, subject.length());
    }

    @Test
    void shouldNotKeepAClosedSubscriptionAlive() {
        WeakReference<Object> subscription = subscribeFindAndClose();

        await().until(() -> {
            System.gc();
            return subscription.get() == null;
        });
    }

    private WeakReference<Object> subscribeFindAndClose() {
        SubscriptionHandle interest =
                router.subscribe(Subject.of("a"), null, SubscriptionScope.CLUSTER, message -> true);
        find("a");
        interest.close();
        return new WeakReference<>(interest);
    }

    @Test
    void shouldMatchAgainWhenTheMergedSubscribersWereCollected() {
        List<Message> received = new ArrayList<>();
        router.subscribe(Subject.of("a"), null, SubscriptionScope.CLUSTER, received::add);
        router.subscribe(Subject.of("*"), null, SubscriptionScope.CLUSTER, received::add);
        SubjectMatch match = find("a");
        System.gc();

        router.publish(new Message(match.subject(), null, 0, Unpooled.EMPTY_BUFFER), match);

        assertThat(received).hasSize(2);
    }

    @Test
    void shouldKeepItsSubjectsWhileAcksOfJetStreamPass() {
        router.subscribe(Subject.of("$JS.ACK.>"), null, SubscriptionScope.NODE, message -> true);
        SubjectMatch match = find("a");

        for (int i = 0; i < 1_000; i++) {
            assertThat(find("$JS.ACK.S.C.1." + i).interests().isEmpty()).isFalse();
        }

        assertThat(find("a")).isSameAs(match);
    }

    @Test
    void shouldNotCacheLongSubjects() {
        SubjectMatch match = find("x".repeat(257));
        find("a");

        assertThat(find("x".repeat(257))).isNotSameAs(match);
    }
}
