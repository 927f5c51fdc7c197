package io.stanchion.gateway.core.router;

import static io.stanchion.gateway.core.router.RecordingLink.message;
import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionHandle;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.router.SimulatedNetwork.Server;
import io.stanchion.testkit.Seeds;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Compares random networks with one flat list of subscriptions. */
class LinkTopologyTest {
    private static final List<String> SUBJECTS = List.of("a.x", "a.y", "b.x", "b.y");
    private static final List<String> PATTERNS = List.of("a.x", "a.y", "b.x", "a.*", "*.x", "b.>");
    private static final List<String> GROUPS = Arrays.asList(null, null, "q", "r");

    private final List<Subscription> subscriptions = new ArrayList<>();
    private final List<Subscription> receivers = new ArrayList<>();
    private SimulatedNetwork network;

    private final class Subscription {
        private final Server server = network.any(network.servers());
        private final Subject pattern = Subject.of(network.any(PATTERNS));
        private final String group = network.any(GROUPS);
        private final SubscriptionHandle interest = server.router.subscribe(
                pattern, RecordingLink.subject(group), SubscriptionScope.CLUSTER, message -> receivers.add(this));

        @Override
        public String toString() {
            return pattern + " " + group + " at " + server.name;
        }
    }

    @Test
    void shouldServeEachSubscriberAndEachQueueGroupOnceInAnyTopology() {
        Seeds.of(40).forEach(seed -> {
            try {
                run(new Random(seed));
            } catch (AssertionError | RuntimeException e) {
                throw Seeds.failure(LinkTopologyTest.class, seed, e);
            }
        });
    }

    private void run(Random random) {
        network = new SimulatedNetwork(random);
        for (int round = 0; round < 15; round++) {
            for (int i = random.nextInt(5); i > 0; i--) {
                change(random);
            }
            network.settle();
            SUBJECTS.forEach(subject -> checkPublish(network.any(network.servers()), subject));
            checkRequest(network.any(network.servers()), network.any(network.servers()), "inbox.to." + round);
        }
        subscriptions.forEach(subscription -> subscription.interest.close());
        subscriptions.clear();
        network.settle();
        for (Server server : network.servers()) {
            SUBJECTS.forEach(subject -> checkPublish(server, subject));
        }
        network.disconnectAll();
        assertThat(network.servers()).allMatch(server -> server.accounts.peerInterestBytes() == 0);
    }

    private void change(Random random) {
        int choice = random.nextInt(6);
        if (choice == 0) {
            network.reconnectAny();
        } else if (choice <= 2 && !subscriptions.isEmpty()) {
            subscriptions.remove(random.nextInt(subscriptions.size())).interest.close();
        } else {
            subscriptions.add(new Subscription());
        }
    }

    private void checkPublish(Server publisher, String subject) {
        receivers.clear();
        boolean isTaken = publisher.router.publish(message(subject, null));
        network.settle();

        List<Subscription> matching = subscriptions.stream()
                .filter(each -> each.pattern.matches(Subject.of(subject)))
                .toList();
        assertThat(isTaken).as("interest in %s at %s", subject, publisher.name).isEqualTo(!matching.isEmpty());
        assertThat(inGroup(receivers, null)).containsExactlyInAnyOrderElementsOf(inGroup(matching, null));
        for (String group : List.of("q", "r")) {
            List<Subscription> members = inGroup(matching, group);
            List<Subscription> near = members.stream()
                    .filter(each -> each.server.cluster.name().equals(publisher.cluster.name()))
                    .toList();
            assertThat(inGroup(receivers, group))
                    .as("%s from %s for %s", subject, publisher.name, members)
                    .hasSize(Math.min(1, members.size()))
                    .isSubsetOf(near.isEmpty() ? members : near);
        }
    }

    /** The request leaves while the interest in its reply is still on the way. */
    private void checkRequest(Server requester, Server responder, String inbox) {
        List<String> answers = new ArrayList<>();
        SubscriptionHandle service = responder.router.subscribe(
                Subject.of("service"),
                null,
                SubscriptionScope.CLUSTER,
                request -> responder.router.publish(message(request.reply().toString(), null)));
        network.settle();
        SubscriptionHandle reply = requester.router.subscribe(
                Subject.of(inbox),
                null,
                SubscriptionScope.CLUSTER,
                answer -> answers.add(RecordingLink.describe(answer)));

        requester.router.publish(message("service", inbox));
        network.settle();

        assertThat(answers).as("from %s to %s", responder.name, requester.name).containsExactly(inbox);
        service.close();
        reply.close();
    }

    private static List<Subscription> inGroup(List<Subscription> all, String group) {
        return all.stream().filter(each -> Objects.equals(each.group, group)).toList();
    }
}
