package io.stanchion.gateway.core.account;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.StubSender;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubjectMapping;
import io.stanchion.gateway.core.SubscriptionHandle;
import io.stanchion.gateway.core.SubscriptionScope;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LatencyTrackerTest {
    private static final PublishingClient LOCAL = new StubSender("ann", Permissions.ALL, 0);
    private static final Subject INBOX = Subject.of("in");

    private final AtomicLong nanos = new AtomicLong();
    private final Accounts accounts = new Accounts();
    private final Account shop = accounts.named("SHOP");
    private final Account news = accounts.named("NEWS");
    private final Import.Responses rules =
            new Import.Responses(true, 5_000, false, new LatencySampling(Subject.of("times"), LatencySampling.ALL));
    private final List<String> metrics = new CopyOnWriteArrayList<>();
    private final List<Subject> replies = new ArrayList<>();

    @AutoClose
    private final ImportedService service = new ImportedService(
            new Import(Import.Kind.SERVICE, "NEWS", SubjectMapping.of("ask", "ask"), rules),
            "SHOP",
            shop.router(),
            news.router(),
            shop::newCharge,
            nanos::get,
            new LatencyTracker(rules, shop, news, accounts.system().router(), nanos::get));

    @BeforeEach
    void subscribe() {
        news.router()
                .subscribe(
                        Subject.of("times"),
                        null,
                        SubscriptionScope.CLUSTER,
                        metric -> metrics.add(metric.content().toString(UTF_8).replace("\"", "")));
        news.router()
                .subscribe(Subject.of("ask"), null, SubscriptionScope.CLUSTER, request -> replies.add(request.reply()));
    }

    private void ask() {
        shop.router().publish(new Message(Subject.of("ask"), INBOX, 0, Unpooled.EMPTY_BUFFER, null, LOCAL));
        nanos.addAndGet(100);
    }

    private void answer(PublishingClient responder) {
        news.router()
                .publish(new Message(replies.get(replies.size() - 1), null, 0, Unpooled.EMPTY_BUFFER, null, responder));
    }

    private void report(String account) {
        Subject reply = replies.get(replies.size() - 1);
        String json = new ResponderReport(account, reply, "{\"rtt\":10}", 60).encode();
        accounts.system()
                .router()
                .publish(new Message(
                        ResponderReport.subjectOf(reply.toString().split("\\.", -1)[3]),
                        null,
                        0,
                        Unpooled.copiedBuffer(json, UTF_8)));
    }

    private void pass(int seconds) {
        nanos.addAndGet(TimeUnit.SECONDS.toNanos(seconds));
        service.removeExpiredReplyPaths();
    }

    @Test
    void shouldMeasureOnlyTheFirstAnswer() {
        ask();
        answer(LOCAL);
        answer(LOCAL);
        assertThat(metrics).singleElement().asString().contains("status:200", "service:100,system:0,total:100");
    }

    @Test
    void shouldJoinTheAnswerAndTheReportInAnyOrder() {
        ask();
        report("NEWS");
        report("NEWS");
        answer(PublishingClient.remote(""));
        ask();
        answer(PublishingClient.remote(""));
        report("NEWS");
        assertThat(metrics)
                .hasSize(2)
                .allSatisfy(
                        metric -> assertThat(metric).contains("responder:{rtt:10}", "service:60,system:30,total:100"));
    }

    @Test
    void shouldLeaveOutTheResponderWithoutAReportOfTheExporter() {
        ask();
        answer(PublishingClient.remote(""));
        report("OTHER");
        pass(1);
        await().untilAsserted(() -> assertThat(metrics)
                .singleElement()
                .asString()
                .contains("status:200", "total:100")
                .doesNotContain("responder"));
    }

    @Test
    void shouldReportEachRequestThatTimesOut() {
        for (int i = 0; i < 100; i++) {
            ask();
        }
        pass(5);
        await().untilAsserted(() -> assertThat(metrics).hasSize(100).allMatch(metric -> metric.contains("status:504")));
    }

    @Test
    void shouldReportARequesterThatHasLeft() {
        SubscriptionHandle inbox = shop.router().subscribe(INBOX, null, SubscriptionScope.CLUSTER, answer -> true);
        ask();
        inbox.close();
        answer(LOCAL);
        assertThat(metrics).singleElement().asString().contains("status:408");
    }
}
