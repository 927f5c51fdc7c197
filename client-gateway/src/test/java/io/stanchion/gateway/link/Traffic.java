package io.stanchion.gateway.link;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nats.client.Connection;
import io.nats.client.Dispatcher;
import io.nats.client.ErrorListener;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.Subscription;
import io.nats.client.impl.Headers;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** What clients at both ends of a link must observe, whichever servers they use. */
public final class Traffic {
    private static final Duration POLL = Duration.ofMillis(10);
    private static final int MESSAGES = 50;
    private static final int REQUESTS_IN_FLIGHT = 20;

    private Traffic() {}

    public static Connection connect(String url) throws IOException, InterruptedException {
        return Nats.connect(new Options.Builder()
                .server(url)
                .ignoreDiscoveredServers()
                .connectionTimeout(TIMEOUT)
                .maxReconnects(0)
                .errorListener(new ErrorListener() {})
                .build());
    }

    /**
     * Returns when the publisher's server knows all earlier changes of the subscriber's interest, and the subscriber has all earlier messages.
     * It takes two markers, because a new link announces the existing interest in any order.
     */
    public static void sync(Connection publisher, Connection subscriber) {
        for (int i = 0; i < 2; i++) {
            Subscription marker = subscriber.subscribe(subscriber.createInbox());
            await().pollDelay(Duration.ZERO).until(() -> {
                publisher.publish(marker.getSubject(), null);
                return marker.nextMessage(POLL) != null;
            });
            marker.unsubscribe();
        }
    }

    /** The payloads that have arrived, as text. */
    public static List<String> take(Subscription subscription) throws InterruptedException {
        List<String> texts = new ArrayList<>();
        while (subscription.getPendingMessageCount() > 0) {
            texts.add(new String(subscription.nextMessage(TIMEOUT).getData(), UTF_8));
        }
        return texts;
    }

    /** Publishes numbers, and returns them when they have reached the server of the receiver. */
    public static List<String> publish(Connection publisher, String subject, Connection receiver) {
        List<String> texts =
                IntStream.range(0, MESSAGES).mapToObj(Integer::toString).toList();
        texts.forEach(text -> publisher.publish(subject, text.getBytes(UTF_8)));
        sync(publisher, publisher);
        sync(publisher, receiver);
        return texts;
    }

    public static Dispatcher echo(Connection responder, String subject) {
        return responder
                .createDispatcher(request -> responder.publish(request.getReplyTo(), request.getData()))
                .subscribe(subject);
    }

    /** The first response, which may be the status "no responders". */
    public static Message request(Connection requester, String subject, String text) throws InterruptedException {
        Subscription inbox = requester.subscribe(requester.createInbox());
        requester.publish(subject, inbox.getSubject(), text.getBytes(UTF_8));
        Message response = inbox.nextMessage(TIMEOUT);
        inbox.unsubscribe();
        return response;
    }

    public static boolean hasNoResponders(Connection requester, String subject) throws InterruptedException {
        Subscription inbox = requester.subscribe(requester.createInbox());
        requester.publish(subject, inbox.getSubject(), null);
        Message response = inbox.nextMessage(Duration.ofMillis(200));
        inbox.unsubscribe();
        return response != null && response.isStatusMessage();
    }

    public static void assertOneCopyForEachSubscription(Connection from, Connection to) throws InterruptedException {
        List<Subscription> overlapping =
                Stream.of("news.eu", "news.*", "news.>").map(to::subscribe).toList();
        sync(from, to);

        List<String> sent = publish(from, "news.eu", to);
        from.publish("news.eu", "reply.here", new Headers().add("Key", "value"), "body".getBytes(UTF_8));

        for (Subscription each : overlapping) {
            for (String text : sent) {
                assertThat(each.nextMessage(TIMEOUT).getData()).asString(UTF_8).isEqualTo(text);
            }
            Message last = each.nextMessage(TIMEOUT);
            assertThat(last.getSubject()).isEqualTo("news.eu");
            assertThat(last.getReplyTo()).isEqualTo("reply.here");
            assertThat(last.getHeaders().get("Key")).containsExactly("value");
            assertThat(last.getData()).asString(UTF_8).isEqualTo("body");
            each.unsubscribe();
        }
    }

    public static void assertInterestEndsWithTheLastSubscriber(Connection from, Connection to)
            throws InterruptedException {
        Dispatcher first = echo(to, "service");
        Dispatcher second = echo(to, "service");
        to.closeDispatcher(first);
        sync(from, to);
        assertThat(request(from, "service", "hello").getData()).asString(UTF_8).isEqualTo("hello");

        to.closeDispatcher(second);
        sync(from, to);

        assertThat(request(from, "service", "hello").getStatus().getCode()).isEqualTo(503);
    }

    /** One group has members on both sides, and one on the far side only. A plain subscriber draws each message across the link. */
    public static void assertQueuesPreferTheNearCluster(Connection from, Connection to) throws InterruptedException {
        Subscription near = from.subscribe("work", "both");
        Subscription far = to.subscribe("work", "both");
        List<Subscription> farOnly = List.of(to.subscribe("work", "far"), to.subscribe("work", "far"));
        Subscription plain = to.subscribe("work");
        sync(from, to);

        List<String> sent = publish(from, "work", to);
        assertThat(take(near)).isEqualTo(sent);
        assertThat(take(far)).isEmpty();
        assertThat(take(plain)).isEqualTo(sent);
        assertThat(Stream.concat(take(farOnly.get(0)).stream(), take(farOnly.get(1)).stream()))
                .containsExactlyInAnyOrderElementsOf(sent);

        near.unsubscribe();
        assertThat(publish(from, "work", to)).isEqualTo(take(far));

        Subscription back = from.subscribe("work", "both");
        assertThat(publish(from, "work", to)).isEqualTo(take(back));
        assertThat(take(far)).isEmpty();
        Stream.concat(Stream.of(back, far, plain), farOnly.stream()).forEach(Subscription::unsubscribe);
    }

    public static void assertRequestsWithFreshInboxesAreAnswered(Connection from, Connection to, int count)
            throws InterruptedException {
        Dispatcher responder = echo(to, "service");
        sync(from, to);
        for (int done = 0; done < count; done += REQUESTS_IN_FLIGHT) {
            List<Subscription> inboxes = new ArrayList<>();
            for (int i = 0; i < REQUESTS_IN_FLIGHT; i++) {
                Subscription inbox = from.subscribe(from.createInbox());
                from.publish("service", inbox.getSubject(), inbox.getSubject().getBytes(UTF_8));
                inboxes.add(inbox);
            }
            for (Subscription inbox : inboxes) {
                Message response = inbox.nextMessage(TIMEOUT);
                assertThat(response).as("a response after %d requests", done).isNotNull();
                assertThat(response.getSubject()).isEqualTo(inbox.getSubject());
                assertThat(response.getData()).asString(UTF_8).isEqualTo(inbox.getSubject());
                inbox.unsubscribe();
            }
        }
        to.closeDispatcher(responder);
    }
}
