package io.stanchion.node.it;

import static io.stanchion.node.it.ClusterTestBase.options;
import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Subscription;
import io.nats.streaming.StreamingConnection;
import io.nats.streaming.SubscriptionOptions;
import io.stanchion.proto.stan.Ack;
import org.junit.jupiter.api.Test;

/** A client with few permissions uses streaming as usual, and a curious one gets nothing of that. */
class RestrictedClientsIT {
    private static final String USERS = """
            authorization {
              timeout: 60
              users: [
                { user: root, password: pw }
                { user: shop, password: pw, permissions { publish: orders, subscribe: orders } }
                { user: spy, password: pw, permissions { publish: gossip, subscribe: { deny: orders } } }
              ]
            }
            """;

    private static Received subscribe(StreamingConnection session) throws Exception {
        Received received = new Received();
        SubscriptionOptions oneAtATime = options()
                .durableName("worker")
                .deliverAllAvailable()
                .manualAcks()
                .maxInFlight(1)
                .build();
        session.subscribe("orders", received, oneAtATime);
        return received;
    }

    private static Subscription listen(Connection client, String pattern) throws Exception {
        Subscription subscription = client.subscribe(pattern);
        client.flush(TIMEOUT);
        return subscription;
    }

    @Test
    void shouldKeepMessagesAndAcksOfAClientFromOthers() throws Exception {
        try (TestCluster cluster = TestCluster.startWith(USERS, 3);
                StanClients roots = new StanClients(cluster, "root");
                StanClients shops = new StanClients(cluster, "shop");
                StanClients spies = new StanClients(cluster, "spy")) {
            TestNode node = cluster.awaitFollower();
            Subscription acks = listen(roots.nats("root", node), "_INBOX.stan-ack-it-cluster.*");
            Connection spy = spies.nats("spy", node);
            Subscription everything = listen(spy, ">");

            StreamingConnection session = shops.open("shop-1", node);
            Received received = subscribe(session);
            for (String text : new String[] {"1", "2", "3"}) {
                session.publish("orders", text.getBytes(UTF_8));
            }
            received.awaitTexts("1");
            received.all().get(0).ack();
            received.awaitTexts("1", "2");

            Message first = acks.nextMessage(TIMEOUT); // a user who may do everything sees how others acknowledge
            Ack second = Ack.newBuilder().setSubject("orders").setSequence(2).build();
            spy.publish(first.getSubject(), second.toByteArray());
            spy.flush(TIMEOUT);
            session.close();
            subscribe(shops.open("shop-1", node)).awaitTexts("2");

            spy.publish("gossip", new byte[0]);
            assertThat(next(everything).getSubject()).isEqualTo("gossip");
        }
    }

    /** Without empty answers to heartbeats, which are like those of any client to another one. */
    private static Message next(Subscription subscription) throws InterruptedException {
        Message heard = subscription.nextMessage(TIMEOUT);
        while (heard.getSubject().startsWith("_INBOX.") && heard.getData().length == 0) {
            heard = subscription.nextMessage(TIMEOUT);
        }
        return heard;
    }
}
