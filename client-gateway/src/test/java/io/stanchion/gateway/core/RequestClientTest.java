package io.stanchion.gateway.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.proto.Login;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RequestClientTest {
    private final Router router = new Router();
    private final List<Runnable> timers = new ArrayList<>();
    private final List<String> ends = new ArrayList<>();
    private final RequestClient requests = new RequestClient(
            router,
            (delayMillis, task) -> {
                timers.add(task);
                return () -> timers.remove(task);
            },
            2);

    @Test
    void shouldHandOverTheFirstReplyOnly() {
        router.subscribe(Subject.of("svc"), null, SubscriptionScope.CLUSTER, message -> {
            reply(message, "one");
            reply(message, "two");
            return true;
        });
        request("svc");

        assertThat(ends).containsExactly("REPLIED one");
        assertThat(timers).isEmpty();
    }

    @Test
    void shouldNotLetARestrictedUserAnswerForAnotherOne() {
        List<Subject> replies = new ArrayList<>();
        router.subscribe(
                Subject.of("heartbeats"), null, SubscriptionScope.CLUSTER, message -> replies.add(message.reply()));
        Login ann = new Login("ann", true);
        requests.request(
                Subject.of("heartbeats"),
                ann,
                Unpooled.EMPTY_BUFFER,
                500,
                (outcome, reply) -> ends.add(outcome.name()));
        Subject reply = replies.get(0);

        router.publish(new Message(reply, null, 0, Unpooled.EMPTY_BUFFER, null, PublishingClient.remote("bob", true)));
        router.publish(Message.to(new Login("bob", true), reply, null, Unpooled.EMPTY_BUFFER));
        assertThat(ends).isEmpty();

        router.publish(new Message(reply, null, 0, Unpooled.EMPTY_BUFFER, null, PublishingClient.remote("ann", true)));
        assertThat(ends).containsExactly("REPLIED");
    }

    @Test
    void shouldSayAtOnceThatNobodyIsThere() {
        request("svc");

        assertThat(ends).containsExactly("NO_RESPONDERS");
        assertThat(timers).isEmpty();
    }

    @Test
    void shouldUnderstandAServerElsewhereThatNobodyIsThere() {
        router.subscribe(Subject.of("svc"), null, SubscriptionScope.CLUSTER, request -> {
            byte[] status = NoResponders.headerBlock(request.subject());
            return router.publish(new Message(request.reply(), null, status.length, Unpooled.wrappedBuffer(status)));
        });
        request("svc");

        assertThat(ends).containsExactly("NO_RESPONDERS");
        assertThat(timers).isEmpty();
    }

    @Test
    void shouldTimeOutWhenNobodyAnswers() {
        List<Message> asked = new ArrayList<>();
        router.subscribe(Subject.of("svc"), null, SubscriptionScope.CLUSTER, asked::add);
        request("svc");
        timers.get(0).run();
        reply(asked.get(0), "too late");

        assertThat(ends).containsExactly("TIMED_OUT");
    }

    @Test
    void shouldEndWhatIsTooMuchOrLeftOver() {
        router.subscribe(Subject.of("svc"), null, SubscriptionScope.CLUSTER, message -> true);
        request("svc");
        request("svc");
        request("svc");
        assertThat(ends).containsExactly("TIMED_OUT");

        requests.close();

        assertThat(ends).containsExactly("TIMED_OUT", "TIMED_OUT", "TIMED_OUT");
        assertThat(timers).isEmpty();
    }

    @Test
    void shouldMakeUniqueNames() {
        Set<String> names = new HashSet<>();
        for (int i = 0; i < 10_000; i++) {
            String name = Nuid.next();
            assertThat(name).matches("[0-9A-Za-z]{22}");
            assertThat(names.add(name)).isTrue();
        }
    }

    private void request(String subject) {
        requests.request(
                Subject.of(subject),
                Login.ANONYMOUS,
                Unpooled.EMPTY_BUFFER,
                500,
                (outcome, reply) -> ends.add(
                        reply == null
                                ? outcome.name()
                                : outcome + " " + reply.content().toString(StandardCharsets.UTF_8)));
    }

    private void reply(Message request, String text) {
        router.publish(new Message(request.reply(), null, 0, Unpooled.copiedBuffer(text, StandardCharsets.UTF_8)));
    }
}
