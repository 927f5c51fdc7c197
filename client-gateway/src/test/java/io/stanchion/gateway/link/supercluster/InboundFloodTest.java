package io.stanchion.gateway.link.supercluster;

import static io.stanchion.gateway.link.supercluster.TestNode.named;
import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.nats.client.Subscription;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.link.Resources;
import io.stanchion.gateway.link.Traffic;
import io.stanchion.limit.Limit;
import io.stanchion.limit.LimitCounters;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.LoopbackPorts;
import io.stanchion.testkit.ReferenceServer;
import io.stanchion.testkit.ReferenceServer.Version;
import io.stanchion.testkit.Suite;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Account A of another cluster sends a burst of messages. Each takes this node some time, as a large fan-out would. */
@InSuite(Suite.LINKS)
class InboundFloodTest {
    @RegisterExtension
    private final Resources resources = new Resources();

    private final int farPort = LoopbackPorts.free(1);
    private final AtomicInteger delivered = new AtomicInteger();
    private final List<TestNode> flooded = new ArrayList<>();

    /** Tells whether a missing message was dropped, and by which limit. */
    @RegisterExtension
    final TestExecutionExceptionHandler counters = (test, failure) -> {
        throw flooded.isEmpty()
                ? failure
                : new AssertionError(
                        failure.getMessage() + "\ndelivered=" + delivered + " limits="
                                + flooded.stream()
                                        .map(InboundFloodTest::limitCounters)
                                        .toList(),
                        failure);
    };

    private int messages = 3000;
    private int deliveryMicros = 1000;

    @ParameterizedTest
    @EnumSource(Version.class)
    void shouldDropTheFloodBeforeAnotherAccountHasWaitedForTwoSeconds(Version version) throws Exception {
        ReferenceServer far = startFar(version);
        TestNode near = named("near").dialling("far", farPort).start(resources);

        floodAheadOfAnotherAccount(far.port(), near);

        assertThat(delivered).hasValueBetween(1, 2000);
        assertThat(near.links().stream()
                        .mapToLong(link -> link.traffic().inDropped())
                        .sum())
                .isEqualTo(messages - delivered.get())
                .isEqualTo(limitCounters(near).count(Limit.LOAD_SHEDDING));
        Traffic.sync(resources.connect(far.port(), "A"), resources.connect(near.clientPort(), "A"));
    }

    @Test
    void shouldDropTheFloodBeforeAnotherAccountHasSentItsFirstMessage() throws Exception {
        ReferenceServer far = startFar(Version.LATEST);
        TestNode near = named("near").dialling("far", farPort).start(resources);
        Connection silent = resources.connect(near.clientPort(), "B");
        silent.subscribe("news");
        silent.flush(TIMEOUT);
        Traffic.sync(flood(far.port(), near), resources.connect(near.clientPort(), "A"));

        assertThat(delivered).hasValueBetween(1, 2000);
    }

    @ParameterizedTest
    @EnumSource(Version.class)
    void shouldDropTheFloodOfAnImporterAndNoMessageOfTheExporter(Version version) throws Exception {
        ReferenceServer far = startFar(version);
        TestNode near = named("near").dialling("far", farPort).start(resources);
        Connection from = resources.connect(far.port(), "A");
        Connection to = resources.connect(near.clientPort(), "A");
        Subscription news = to.subscribe("news");

        flood(far.port(), near, "SHOP").flush(TIMEOUT);

        List<String> sent = Traffic.publish(from, "news", to);
        assertThat(Traffic.take(news)).isEqualTo(sent);
        assertThat(delivered).hasValueBetween(1, 2000);
    }

    @Test
    void shouldDropNothingIfNobodyListensInTheOtherAccounts() throws Exception {
        ReferenceServer far = startFar(Version.LATEST);
        TestNode near = named("near").dialling("far", farPort).start(resources);
        resources.connect(near.clientPort(), "B");

        Traffic.sync(flood(far.port(), near), resources.connect(near.clientPort(), "A"));

        assertThat(delivered).hasValue(messages);
    }

    @Test
    void shouldDropTheFloodOfAnotherStanchionClusterIfOneWindowTakesTooLong() throws Exception {
        messages = 350;
        deliveryMicros = 8000;
        TestNode far = named("far").start(resources);
        TestNode near = named("near").dialling("far", far.port()).start(resources);

        floodAheadOfAnotherAccount(far.clientPort(), near);

        assertThat(delivered).hasValueBetween(1, 250);
    }

    @Test
    void shouldPauseThePublisherOfAnotherStanchionClusterAndDropNothing() throws Exception {
        messages = 20_000;
        deliveryMicros = 100;
        TestNode far = named("far").start(resources);
        TestNode near = named("near").dialling("far", far.port()).start(resources);

        floodAheadOfAnotherAccount(far.clientPort(), near);

        assertThat(delivered).hasValue(messages);
    }

    private static LimitCounters limitCounters(TestNode node) {
        return node.server.accounts().limitCounters();
    }

    private ReferenceServer startFar(Version version) throws Exception {
        return resources.add(ReferenceServer.start(version, "far-1", """
                no_auth_user: A
                accounts {
                  A { users: [{ user: A, password: p }], exports: [{ service: flood }] }
                  B { users: [{ user: B, password: p }] }
                  SHOP { users: [{ user: SHOP, password: p }], imports: [{ service: { account: A, subject: flood } }] }
                }
                gateway { name: far, listen: "127.0.0.1:%d" }
                """.formatted(farPort)));
    }

    private void floodAheadOfAnotherAccount(int farClientPort, TestNode near) throws Exception {
        Connection from = resources.connect(farClientPort, "B");
        Connection to = resources.connect(near.clientPort(), "B");
        Subscription news = to.subscribe("news");
        Traffic.sync(from, to);

        flood(farClientPort, near).flush(TIMEOUT);

        List<String> sent = Traffic.publish(from, "news", to);
        assertThat(Traffic.take(news)).isEqualTo(sent);
    }

    /** Returns the publisher. */
    private Connection flood(int farClientPort, TestNode near) throws Exception {
        return flood(farClientPort, near, "A");
    }

    private Connection flood(int farClientPort, TestNode near, String user) throws Exception {
        flooded.add(near);
        Connection from = resources.connect(farClientPort, user);
        Connection to = resources.connect(near.clientPort(), "A");
        near.server
                .accounts()
                .named("A")
                .router()
                .subscribe(Subject.of("flood"), null, SubscriptionScope.CLUSTER, this::deliverSlowly);
        Traffic.sync(resources.connect(farClientPort, "A"), to);
        for (int i = 0; i < messages; i++) {
            from.publish("flood", null);
        }
        return from;
    }

    private boolean deliverSlowly(Message unused) {
        long beganNanos = System.nanoTime();
        while (System.nanoTime() - beganNanos < TimeUnit.MICROSECONDS.toNanos(deliveryMicros)) {
            Thread.onSpinWait();
        }
        delivered.incrementAndGet();
        return true;
    }
}
