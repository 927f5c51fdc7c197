package io.stanchion.systemtests.links;

import static io.stanchion.systemtests.fixture.ClusterTestBase.options;
import static io.stanchion.systemtests.fixture.ClusterTestBase.publish;
import static io.stanchion.systemtests.fixture.ClusterTestBase.subscribe;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import io.nats.client.Connection;
import io.nats.streaming.StreamingConnection;
import io.stanchion.systemtests.fixture.LinkedCluster;
import io.stanchion.systemtests.fixture.Received;
import io.stanchion.systemtests.fixture.TestNode;
import io.stanchion.testkit.LinkKind;
import io.stanchion.testkit.ReferenceServer.Version;
import java.time.Duration;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Three nodes, linked to the real nats-server in each of the four ways. The suite {@code links} has the details of each kind. */
@Execution(CONCURRENT)
class EachKindOfLinkIT {
    @ParameterizedTest
    @EnumSource
    void shouldCarryRequestsAndStreamingAndHideTheDeathOfTheLeader(LinkKind kind) throws Exception {
        try (LinkedCluster linked = LinkedCluster.startStable(kind, Version.LATEST)) {
            Connection far = linked.connect();
            for (TestNode node : linked.cluster().nodes()) {
                Connection near = linked.connect("nats://127.0.0.1:" + node.clientPort());
                assertAnswers(near, far, "near." + node.id());
                assertAnswers(far, near, "far." + node.id());
                near.close();
            }

            linked.awaitServingFollower();
            StreamingConnection session = linked.open("alice");
            Received received = subscribe(session, "orders", options().durableName("d"));
            publish(session, "orders", "before");
            received.awaitTextsOnceOrMore("before");

            TestNode serving = linked.awaitServingFollower(); // it may have won an election meanwhile
            assertThat(linked.cluster().stopLeader()).isNotSameAs(serving);
            publish(session, "orders", "after");

            received.awaitTextsOnceOrMore("before", "after");
            assertThat(linked.cluster().awaitLeader().storedMessages()).isEqualTo(2);
            assertThat(linked.lost()).isEmpty();
        }
    }

    /** Repeats the request until the interest of the responder has crossed the link. */
    private static void assertAnswers(Connection responder, Connection requester, String subject) {
        responder
                .createDispatcher(request -> responder.publish(request.getReplyTo(), null))
                .subscribe(subject);
        await(subject).until(() -> requester.request(subject, null, Duration.ofSeconds(1)) != null);
    }
}
