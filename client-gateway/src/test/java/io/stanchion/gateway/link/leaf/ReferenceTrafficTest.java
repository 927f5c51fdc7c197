package io.stanchion.gateway.link.leaf;

import static io.stanchion.gateway.link.leaf.LeafNetwork.config;
import static io.stanchion.gateway.link.leaf.LeafNetwork.remote;
import static io.stanchion.gateway.link.leaf.LeafNetwork.user;
import static io.stanchion.gateway.link.leaf.LeafNetwork.users;
import static io.stanchion.gateway.link.leaf.TestClient.received;
import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nats.client.Dispatcher;
import io.nats.client.JetStreamOptions;
import io.nats.client.JetStreamSubscription;
import io.nats.client.Message;
import io.nats.client.PullSubscribeOptions;
import io.nats.client.PushSubscribeOptions;
import io.nats.client.Subscription;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.SubjectMapping;
import io.stanchion.gateway.core.account.AccountLimitsAndImports;
import io.stanchion.gateway.core.account.Import;
import io.stanchion.gateway.link.leaf.LeafConfig.Listener;
import io.stanchion.gateway.security.Authenticator;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.LoopbackPorts;
import io.stanchion.testkit.ReferenceServer.Version;
import io.stanchion.testkit.Suite;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Interest and messages between one node and a real server, in both roles. */
@InSuite(Suite.LINKS)
class ReferenceTrafficTest extends ReferenceLeafFixture {
    private static final String ALL = "versionsAndRoles";

    static Stream<Arguments> versionsAndRoles() {
        return Stream.of(Version.values())
                .flatMap(version -> Stream.of(Role.values()).map(role -> Arguments.of(version, role)));
    }

    @ParameterizedTest
    @MethodSource(ALL)
    void shouldCarryHeadersWildcardsAndRequestsBothWaysWithOneCopyForEachSubscription(Version version, Role role)
            throws Exception {
        link(version, role, "");

        assertCarried(near, far, "up");
        assertCarried(far, near, "down");
    }

    @ParameterizedTest
    @MethodSource(ALL)
    void shouldEndInterestWithTheLastSubscriberAndWithTheLinkAndRestoreItAfterAReconnect(Version version, Role role)
            throws Exception {
        link(version, role, "");
        assertInterestEnds(near, far);
        assertInterestEnds(far, near);
        far.serve("far");
        near.serve("near");
        near.syncWith(far);

        reference.kill();
        near.awaitNoResponders("far");

        reference.restart();
        far = network.client(reference.port());
        far.syncWith(near);
        await().ignoreExceptions().until(() -> far.nats().request("near", null).get() != null);
        node.close();
        far.awaitNoResponders("near");
    }

    private static void assertInterestEnds(TestClient from, TestClient to) throws Exception {
        Dispatcher first = to.serve("service");
        Dispatcher last = to.serve("service");
        to.nats().closeDispatcher(first);
        from.syncWith(to);
        assertThat(from.nats().request("service", null)).succeedsWithin(TIMEOUT);

        to.nats().closeDispatcher(last);
        from.awaitNoResponders("service");
    }

    @ParameterizedTest
    @MethodSource(ALL)
    void shouldGiveEachQueueAMessageOnceAndPreferNearMembers(Version version, Role role) throws Exception {
        link(version, role, "");

        assertQueuesServed(near, far, "up");
        assertQueuesServed(far, near, "down");
    }

    private static void assertQueuesServed(TestClient from, TestClient to, String subject) throws Exception {
        Subscription own = from.nats().subscribe(subject, "both");
        List<Subscription> others = Stream.generate(() -> to.nats().subscribe(subject, "both"))
                .limit(5)
                .toList();
        Subscription one = to.nats().subscribe(subject, "far");
        Subscription two = to.nats().subscribe(subject, "far");
        Subscription plain = to.nats().subscribe(subject);
        from.syncWith(to);

        IntStream.range(0, 50).forEach(i -> from.publish(subject));
        from.syncWith(to);

        assertThat(received(own)).hasSize(50);
        assertThat(others).allMatch(other -> other.getPendingMessageCount() == 0);
        assertThat(received(one).size() + received(two).size()).isEqualTo(50);
        assertThat(received(plain)).hasSize(50);

        own.unsubscribe();
        from.publish(subject);
        from.syncWith(to);
        assertThat(others.stream()
                        .mapToLong(Subscription::getPendingMessageCount)
                        .sum())
                .isOne();
    }

    @ParameterizedTest
    @EnumSource(Version.class)
    void shouldShareAQueueAmongSpokesByWeightsThatFollowEachJoinAndLeave(Version version) throws Exception {
        link(version, Role.HUB, "");
        TestClient second = network.client(
                network.referenceSpoke(version, "{ url: \"nats-leaf://127.0.0.1:%d\" }".formatted(node.leafPort()), "")
                        .port());

        assertSharedByWeight(near, far, second);
    }

    @ParameterizedTest
    @EnumSource(Version.class)
    void shouldTellAHubTheWeightOfAQueueAfterEachJoinAndLeave(Version version) throws Exception {
        int port = LoopbackPorts.free(1);
        reference = network.referenceHub(version, port, "", "trace: true");
        near = network.client(network.spoke(remote(port)).clientPort());
        far = network.client(reference.port());
        far.syncWith(near);

        List<Subscription> members = Stream.generate(() -> near.nats().subscribe("work", "q"))
                .limit(3)
                .toList();
        members.forEach(Subscription::unsubscribe);
        far.syncWith(near);

        assertThat(reference.log().lines().filter(line -> line.contains("<<- [LS") && line.contains(" work ")))
                .map(line -> line.replaceAll(".*\\[(LS.*)]", "$1"))
                .containsExactly(
                        "LS+ work q 1", "LS+ work q 2", "LS+ work q 3", "LS+ work q 2", "LS+ work q 1", "LS- work q");
    }

    /** The bounds are more than seven standard deviations from the expected values. */
    private static void assertSharedByWeight(TestClient from, TestClient heavy, TestClient light) throws Exception {
        Subscription single = light.nats().subscribe("work", "q");
        List<Subscription> many = Stream.generate(() -> heavy.nats().subscribe("work", "q"))
                .limit(9)
                .toList();
        assertThat(shareOf(single, from, heavy, light)).isBetween(30, 170);

        many.subList(1, 9).forEach(Subscription::unsubscribe);
        assertThat(shareOf(single, from, heavy, light)).isBetween(380, 620);
    }

    /** How many of 1000 messages the member gets. */
    private static int shareOf(Subscription member, TestClient from, TestClient heavy, TestClient light)
            throws Exception {
        from.syncWith(heavy);
        from.syncWith(light);
        IntStream.range(0, 1000).forEach(i -> from.publish("work"));
        from.syncWith(light);
        return received(member).size();
    }

    @ParameterizedTest
    @MethodSource(ALL)
    void shouldKeepAccountsApartAndAnswerAFarRequestToAnImportedServiceOnce(Version version, Role role)
            throws Exception {
        linkTwoAccounts(version, role);
        Import service =
                new Import(Import.Kind.SERVICE, "X", SubjectMapping.of("quote", "quote"), Import.Responses.DEFAULT);
        node.server().change("A", new AccountLimitsAndImports(AccountLimitsAndImports.Limits.NONE, List.of(service)));
        near = network.client(node.clientPort(), "a");
        far = network.client(reference.port(), "a");
        TestClient nearB = network.client(node.clientPort(), "b");
        TestClient farB = network.client(reference.port(), "b");
        TestClient exporter = network.client(node.clientPort(), "x");
        Subscription requests = exporter.nats().subscribe("quote");
        exporter.serve("quote");
        exporter.nats().flush(TIMEOUT);
        Subscription inA = near.nats().subscribe("news.*");
        Subscription inB = farB.nats().subscribe("news.*");
        far.syncWith(near);
        nearB.syncWith(farB);

        far.publish("news.a");
        nearB.publish("news.b");
        assertThat(far.nats().request("quote", null)).succeedsWithin(TIMEOUT);
        farB.awaitNoResponders("quote");
        far.syncWith(near);
        nearB.syncWith(farB);
        exporter.nats().flush(TIMEOUT);

        assertThat(received(inA)).containsExactly("news.a");
        assertThat(received(inB)).containsExactly("news.b");
        assertThat(received(requests)).hasSize(1);
    }

    /** Each side has the accounts A and B, with the users a and b. */
    private void linkTwoAccounts(Version version, Role role) throws Exception {
        String accounts = """
                accounts {
                  A { users: [{ user: a, password: secret }] }
                  B { users: [{ user: b, password: secret }] }
                  S { users: [{ user: s, password: secret }] }
                }
                no_auth_user: s
                """;
        Authenticator clients = users(
                user("a", Permissions.ALL).in("A"),
                user("b", Permissions.ALL).in("B"),
                user("x", Permissions.ALL).in("X"));
        if (role == Role.HUB) {
            node = network.hub(clients);
            String remotes = """
                    { url: "nats-leaf://a:secret@127.0.0.1:%1$d", account: A }
                    { url: "nats-leaf://b:secret@127.0.0.1:%1$d", account: B }
                    """;
            reference = network.referenceSpoke(version, remotes.formatted(node.leafPort()), accounts);
        } else {
            int port = LoopbackPorts.free(1);
            reference = network.referenceHub(version, port, "", accounts);
            node = network.node(
                    "spoke",
                    clients,
                    config(
                            Listener.OFF,
                            remote("a:secret@127.0.0.1:" + port).account("A").build(),
                            remote("b:secret@127.0.0.1:" + port).account("B").build()));
        }
    }

    @ParameterizedTest
    @MethodSource(ALL)
    void shouldReadAJetStreamBehindTheLinkWithTheRightSubjectsAndAcksThatCount(
            Version version, Role role, @TempDir Path directory) throws Exception {
        link(version, role, "jetstream { domain: far, store_dir: \"%s\" }".formatted(directory));
        far.nats()
                .jetStreamManagement()
                .addStream(StreamConfiguration.builder()
                        .name("ORDERS")
                        .subjects("orders.*")
                        .storageType(StorageType.Memory)
                        .build());
        near.syncWith(far);
        var jetStream = near.nats()
                .jetStream(JetStreamOptions.builder()
                        .domain("far")
                        .requestTimeout(TIMEOUT)
                        .build());
        jetStream.publish("orders.new", new byte[1]);

        JetStreamSubscription pushed = jetStream.subscribe(
                "orders.*",
                PushSubscribeOptions.builder().stream("ORDERS").durable("push").build());
        JetStreamSubscription pulled = jetStream.subscribe(
                "orders.*",
                PullSubscribeOptions.builder().stream("ORDERS").durable("pull").build());
        pulled.pull(1);

        for (JetStreamSubscription consumer : List.of(pushed, pulled)) {
            Message message = consumer.nextMessage(TIMEOUT);
            assertThat(message.getSubject()).isEqualTo("orders.new");
            assertThat(message.getReplyTo()).startsWith("$JS.ACK.").doesNotContain("@");
            message.ackSync(TIMEOUT);
            await().until(() -> consumer.getConsumerInfo().getAckFloor().getStreamSequence() == 1);
        }
        network.close(); // before the directory is deleted
    }
}
