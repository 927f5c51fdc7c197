package io.stanchion.gateway.core.router;

import static io.stanchion.gateway.core.router.RecordingLink.message;
import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.FixedStreamingGuard;
import io.stanchion.gateway.core.JetStreamDelivery;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MessagePage;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubjectMapping;
import io.stanchion.gateway.core.SubscriptionHandle;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.Term;
import io.stanchion.gateway.core.WeightedMapping;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.core.account.AccountLimitsAndImports;
import io.stanchion.gateway.core.account.AccountLink;
import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.core.account.Import;
import io.stanchion.proto.AuthorizedRecipient;
import io.stanchion.proto.Login;
import io.stanchion.testkit.AuditLines;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class LinkForwardingTest {
    private static final Subject INBOX = Subject.of("inbox");

    private final Accounts accounts = new Accounts();
    private final Account account = accounts.global();
    private final Router router = account.router();
    private final List<String> received = new ArrayList<>();

    private RecordingLink link(HopKind kind) {
        return new RecordingLink(account, kind, "");
    }

    private RecordingLink leaf(String spokeCluster) {
        return new RecordingLink(account, HopKind.LEAF, spokeCluster);
    }

    private RecordingLink gateway(String cluster) {
        return new RecordingLink(account, HopKind.SUPER_CLUSTER, cluster)
                .subscribe(RoutedReplyPrefix.patternOfCluster(cluster).toString());
    }

    private SubscriptionHandle subscribe(String pattern, String group, SubscriptionScope scope) {
        return router.subscribe(
                Subject.of(pattern), RecordingLink.subject(group), scope, message -> received.add(pattern));
    }

    private void publish(String subject, int times) {
        for (int i = 0; i < times; i++) {
            router.publish(message(subject, null));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "ROUTE, LEAF",
        "LEAF, ROUTE LEAF HUB SUPER_CLUSTER",
        "HUB, LEAF",
        "SUPER_CLUSTER, ROUTE LEAF",
    })
    void shouldAnnounceExactlyTheSubscriptionsThatMessagesOfTheLinkReach(HopKind from, String reached) {
        RecordingLink sender = link(from).announcing().subscribe("own");
        List<String> sentTo = new ArrayList<>();
        for (HopKind to : List.of(HopKind.ROUTE, HopKind.LEAF, HopKind.HUB, HopKind.SUPER_CLUSTER)) {
            RecordingLink receiver = link(to).subscribe(to.name());
            sender.publish(to.name());
            sentTo.addAll(receiver.sent);
        }
        sender.publish("own");

        assertThat(sentTo).containsExactly(reached.split(" "));
        assertThat(sender.announced).containsOnlyKeys(sentTo);
        assertThat(sender.sent).isEmpty();
    }

    @Test
    void shouldPassTheMessagesOfAHubToGatewaysOnlyOnTheServingNode() {
        RecordingLink hub = link(HopKind.HUB).announcing().subscribe("up.*");
        RecordingLink far =
                link(HopKind.SUPER_CLUSTER).announcing().subscribe("down.*").join("jobs", "q", 1);
        hub.link.setTransit(HubTransit.ALL);
        hub.publish("down.standby");
        far.publish("up.standby");
        assertThat(hub.announced).isEmpty();

        hub.link.setServiceMode(LinkServingMode.SERVED);
        hub.publish("down.served");
        hub.publish("jobs", "q");
        assertThat(far.announced).isEmpty();
        assertThat(hub.announced).containsOnlyKeys("down.*", "jobs q");
        link(HopKind.ROUTE).join("jobs", "q", 1);
        assertThat(hub.announced).containsOnlyKeys("down.*");
        assertThat(far.sent).containsExactly("down.served", "jobs [q]");
        assertThat(hub.sent).containsExactly("up.standby");
    }

    @Test
    void shouldLeaveOnlyTheNamedClustersOutOfTheTransitOfAHub() {
        RecordingLink hub = link(HopKind.HUB).announcing().subscribe("up.*");
        hub.link.setServiceMode(LinkServingMode.SERVED);
        hub.link.setTransit(HubTransit.ALL);
        RecordingLink linked =
                gateway("linked").subscribe("all").subscribe("own").join("jobs", "q", 1);
        RecordingLink muted = gateway("muted").subscribe("all");
        RecordingLink third = gateway("third").subscribe("all").join("jobs", "q", 1);
        third.roundTripNanos = 1;
        String toLinked = RoutedReplyPrefix.of("linked", "server") + "inbox";
        String toThird = RoutedReplyPrefix.of("third", "server") + "inbox";

        hub.link.setTransit(new HubTransit(Set.of("linked"), Set.of("linked", "muted")));
        List.of("all", "own", toLinked, toThird).forEach(hub::publish);
        hub.publish("jobs", "q");
        linked.publish("up.linked");
        muted.publish("up.muted");
        third.publish("up.third");

        assertThat(hub.announced).containsKeys("all", "jobs q").doesNotContainKey("own");
        assertThat(linked.sent).isEmpty();
        assertThat(muted.sent).containsExactly("all");
        assertThat(third.sent).containsExactly("all", toThird, "jobs [q]");
        assertThat(hub.sent).containsExactly("up.third");
    }

    @Test
    void shouldAnnounceATransitMarkerOnlyToTheClusterThatItNames() {
        Subject marker = LoopMarker.ofTransit("east", new UUID(0, 0));
        RecordingLink east = gateway("east").announcing();
        RecordingLink west = gateway("west").announcing();

        subscribe(marker.toString(), null, SubscriptionScope.CLUSTER);

        assertThat(east.announced).containsOnlyKeys(marker.toString());
        assertThat(west.announced).isEmpty();
    }

    @Test
    void shouldLetNeitherAClientNorALinkAnnounceTheMarkerOfAHub() {
        Subject marker = LoopMarker.ofHub(new UUID(0, 0));
        RecordingLink far = link(HopKind.SUPER_CLUSTER).announcing();
        router.subscribe(marker, null, SubscriptionScope.CLUSTER, message -> false);
        leaf("a").subscribe(marker.toString());
        link(HopKind.ROUTE).subscribe(marker.toString());
        assertThat(far.announced).isEmpty();

        router.subscribe(marker, null, SubscriptionScope.NODE, message -> false);

        assertThat(far.announced).containsOnlyKeys(marker.toString());
    }

    @Test
    void shouldWarnIfAPushConsumerBelongsToAnotherRemoteThanItsSubscriber() {
        var former = AuthorizedRecipient.ofJetStream(
                new Login(Login.ofRemote("former", "A").user(), true), true);
        try (AuditLines log = new AuditLines(InboxResolver.class)) {
            assertThat(router.boundDestination(INBOX, null, former)).isNull();
            assertThat(log.lines()).isEmpty();

            link(HopKind.HUB).subscribe("inbox");

            assertThat(router.boundDestination(INBOX, null, former)).isNull();
            assertThat(log.lines()).singleElement().asString().contains("another leaf remote", "subject=inbox");
        }
    }

    @Test
    void shouldAnnounceTheSourcesOfMappingsOnlyWhereTheyApply() {
        RecordingLink leaf = leaf("a").announcing();
        RecordingLink hub = link(HopKind.HUB).announcing();
        SubscriptionHandle ended = subscribe("a", null, SubscriptionScope.CLUSTER);
        accounts.change(
                Account.GLOBAL,
                AccountLimitsAndImports.NONE.withMappings(
                        List.of(WeightedMapping.of("", "a", List.of()), WeightedMapping.of("", "b.*", List.of()))));
        ended.close();

        assertThat(leaf.announced).containsOnlyKeys("a", "b.*");
        assertThat(link(HopKind.SUPER_CLUSTER).announcing().announced).isEmpty();
        assertThat(router.hasInterest(Subject.of("a"))).isFalse();
        assertThat(hub.announced).isEmpty();
        hub.link.setServiceMode(LinkServingMode.SERVED);
        assertThat(hub.announced).containsOnlyKeys("a", "b.*");

        subscribe("a", null, SubscriptionScope.CLUSTER);
        accounts.change(Account.GLOBAL, AccountLimitsAndImports.NONE);
        assertThat(leaf.announced).containsOnlyKeys("a");
    }

    @Test
    void shouldPassRequestsBetweenLinksIfStreamingIsHiddenFromThem() {
        router.hideStreamingFromLinks();
        subscribe("streaming", null, SubscriptionScope.SERVICE);
        subscribe("jetstream", null, SubscriptionScope.NODE);
        RecordingLink client = leaf("a").announcing();
        assertThat(client.announced).containsOnlyKeys("jetstream");
        RecordingLink server = leaf("b").subscribe("streaming");

        client.publish("streaming");
        client.publish("jetstream");
        publish("streaming", 1);

        assertThat(received).containsExactly("jetstream", "streaming");
        assertThat(server.sent).containsExactly("streaming from a");
    }

    @Test
    void shouldSendOneCopyWithAllQueueGroupsHoweverManyPatternsMatch() {
        RecordingLink leaf =
                leaf("").subscribe("a.*").join("a.b", "q", 1).subscribe("a.>").join("*.b", "r", 2);

        assertThat(router.publish(message("a.b", null))).isTrue();

        assertThat(leaf.sent).singleElement().isIn("a.b [q, r]", "a.b [r, q]");
    }

    @Test
    void shouldReportNoRespondersWhenTheOnlyLinkRefusesTheMessage() {
        leaf("").subscribe("a").join("a", "q", 1).isAccepting = false;

        assertThat(router.publish(message("a", "reply"))).isFalse();
    }

    @Test
    void shouldSumWeightsWithoutTheSpokeClusterOfTheLink() {
        RecordingLink east1 = leaf("east").announcing().join("jobs", "q", 2);
        RecordingLink east2 = leaf("east").join("jobs", "q", 3);
        RecordingLink west = leaf("west").announcing().join("jobs", "q", 10);
        RecordingLink far = link(HopKind.SUPER_CLUSTER).announcing();
        subscribe("jobs", "q", SubscriptionScope.CLUSTER);

        assertThat(east1.announced).containsOnly(entry("jobs q", 11));
        assertThat(west.announced).containsOnly(entry("jobs q", 6));
        assertThat(far.announced).containsOnly(entry("jobs q", 1));

        east2.link.close();
        assertThat(west.announced).containsOnly(entry("jobs q", 3));
        assertThat(far.announcements).isOne();
    }

    @Test
    void shouldPassAMarkerToHubsAndToASpokeOnlyAsItsOwnEcho() {
        RecordingLink hub = link(HopKind.HUB).announcing().subscribe("$LDS.hub");
        RecordingLink east = leaf("east").announcing().subscribe("$LDS.east");
        RecordingLink west = leaf("west").announcing();
        RecordingLink north = leaf("north").announcing();
        leaf("east").subscribe("$LDS.east");
        subscribe("$LDS.client", null, SubscriptionScope.CLUSTER);
        assertThat(hub.announced).containsOnlyKeys("$LDS.east");
        assertThat(List.of(east, west, north)).allMatch(spoke -> spoke.announced.isEmpty());

        west.subscribe("$LDS.east");
        north.subscribe("$LDS.hub");

        assertThat(List.of(east.announced, west.announced)).containsOnly(Map.of("$LDS.east", 1));
        assertThat(north.announced).containsOnlyKeys("$LDS.hub");
    }

    /** In quadratic time, this takes minutes. */
    @Test
    @Timeout(60)
    void shouldKeepAndServeTensOfThousandsOfQueueGroupsOfOnePattern() {
        int count = 60_000;
        RecordingLink hub = link(HopKind.HUB).announcing();
        RecordingLink leaf = leaf("east");
        IntStream.range(0, 20).forEach(i -> subscribe("jobs", "q" + i, SubscriptionScope.CLUSTER));
        IntStream.range(0, count).forEach(i -> leaf.join("jobs", "q" + i, 1));
        IntStream.range(count / 2, count).forEach(i -> leaf.join("jobs", "q" + i, 0));

        publish("jobs", 1);

        assertThat(received).hasSize(20);
        assertThat(leaf.sent.get(0).split(",")).hasSize(count / 2 - 20);
        assertThat(hub.announced).hasSize(count / 2);
        leaf.link.close();
        assertThat(hub.announced).hasSize(20);
    }

    @Test
    void shouldSendOneCopyToEachOfManyLinksWithItsOwnQueueGroups() {
        List<RecordingLink> leaves = IntStream.range(0, 50)
                .mapToObj(i -> leaf("").subscribe("*").join("jobs", "a" + i, 1).join("*", "b" + i, 1))
                .toList();

        publish("jobs", 1);

        for (int i = 0; i < leaves.size(); i++) {
            assertThat(leaves.get(i).sent)
                    .singleElement()
                    .isIn("jobs [a%1$d, b%1$d]".formatted(i), "jobs [b%1$d, a%1$d]".formatted(i));
        }
    }

    @Test
    void shouldLimitTheWeightsOfALyingServer() {
        RecordingLink hub = link(HopKind.HUB).announcing();
        leaf("").join("jobs", "q", Integer.MAX_VALUE).join("negative", "q", -1);
        leaf("").join("jobs", "q", Integer.MAX_VALUE).subscribe("a..b").subscribe("a.".repeat(5000) + "a");

        assertThat(hub.announced).containsOnly(entry("jobs q", LinkInterest.WEIGHT_MAX));
    }

    @Test
    void shouldNameSpokeClustersOnARouteAndSendNothingBackToThem() {
        RecordingLink route = link(HopKind.ROUTE);
        route.link.announceBySpoke((anyPattern, anyGroup) -> true, route);
        RecordingLink east = leaf("east").announcing().subscribe("a");
        RecordingLink west = leaf("west").announcing();
        subscribe("a", null, SubscriptionScope.CLUSTER);
        route.link.onInterest(Subject.of("b"), null, "east", 1);

        route.link.deliver(message("a", null), null, List.of(), "east");
        east.publish("b");
        west.publish("b");

        assertThat(route.announced).containsOnlyKeys("a", "a from east");
        assertThat(east.announced).containsOnlyKeys("a");
        assertThat(west.announced).containsOnlyKeys("a", "b");
        assertThat(east.sent).isEmpty();
        assertThat(route.sent).containsExactly("b from west");
    }

    @Test
    void shouldAnnounceTheDifferenceWhenTheFilterChanges() {
        Stream.of("a", "b.*", "c.>").forEach(pattern -> subscribe(pattern, null, SubscriptionScope.CLUSTER));
        router.announceClients(() -> 1);
        RecordingLink leaf = leaf("");
        leaf.link.announce((pattern, group) -> pattern.byteAt(0) != 'c', leaf);
        assertThat(leaf.announced).containsOnlyKeys("a", "b.*");

        leaf.link.changeFilter((pattern, group) -> pattern.byteAt(0) != 'a');
        subscribe("a.new", null, SubscriptionScope.CLUSTER);

        assertThat(leaf.announced).containsOnlyKeys("b.*", "c.>");
    }

    @Test
    void shouldServeTheOwnClusterThenLeavesThenTheNearestOtherCluster() {
        RecordingLink far = link(HopKind.SUPER_CLUSTER).join("jobs", "q", 100);
        far.roundTripNanos = 50;
        RecordingLink near = link(HopKind.SUPER_CLUSTER).join("jobs", "q", 1);
        near.roundTripNanos = 5;
        RecordingLink leaf = leaf("").join("jobs", "q", 100);
        SubscriptionHandle member = subscribe("jobs", "q", SubscriptionScope.CLUSTER);

        publish("jobs", 10);
        member.close();
        publish("jobs", 20);
        leaf.isAccepting = false;
        publish("jobs", 30);
        near.link.close();
        publish("jobs", 40);

        assertThat(Stream.of(received, leaf.sent, near.sent, far.sent).map(List::size))
                .containsExactly(10, 20, 30, 40);
    }

    /** The limits are more than nine standard deviations from the means. */
    @Test
    void shouldShareAQueueByWeightWithinARank() {
        subscribe("near", "q", SubscriptionScope.CLUSTER);
        RecordingLink route = link(HopKind.ROUTE).join("near", "q", 3);
        RecordingLink light = leaf("").join("far", "q", 1);
        RecordingLink heavy = link(HopKind.HUB).join("far", "q", 3);

        publish("near", 4000);
        publish("far", 4000);

        assertThat(received).hasSizeBetween(750, 1250).hasSize(4000 - route.sent.size());
        assertThat(light.sent).hasSizeBetween(750, 1250).hasSize(4000 - heavy.sent.size());
    }

    @Test
    void shouldServeOnlyTheNamedQueueGroupsAndEachOnce() {
        subscribe("jobs", "named", SubscriptionScope.CLUSTER);
        subscribe("*", "other", SubscriptionScope.CLUSTER);
        RecordingLink leaf = leaf("").join("jobs", "remote", 1).join("jobs", "unnamed", 1);

        link(HopKind.HUB).publish("jobs", "named", "remote", "named", "unknown");

        assertThat(received).containsExactly("jobs");
        assertThat(leaf.sent).containsExactly("jobs [remote]");
    }

    @ParameterizedTest
    @EnumSource(names = {"HUB", "ROUTE"})
    void shouldAnnounceAndServeServicesAsTheModeOfTheLinkSays(HopKind kind) {
        subscribe("service", null, SubscriptionScope.SERVICE);
        RecordingLink link = link(kind).announcing();
        link.publish("service");
        assertThat(link.announced).isEmpty();

        link.link.setServiceMode(LinkServingMode.ANNOUNCED);
        link.publish("service");
        assertThat(link.announced).containsOnlyKeys("service");
        assertThat(received).isEmpty();

        link.link.setServiceMode(LinkServingMode.SERVED);
        link.publish("service");
        link.link.setServiceMode(LinkServingMode.OFF);
        link.publish("service");
        assertThat(received).containsExactly("service");
        assertThat(link.announced).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"LEAF, 1", "HUB, 1", "ROUTE, 0", "SUPER_CLUSTER, 0"})
    void shouldOfferImportedServicesOnLeafLinksOnly(HopKind kind, int expected) {
        subscribe("imported", null, SubscriptionScope.IMPORT);
        RecordingLink link = link(kind).announcing();
        link.link.setServiceMode(LinkServingMode.SERVED);

        link.publish("imported");

        assertThat(link.announced).hasSize(expected);
        assertThat(received).hasSize(expected);
    }

    @Test
    void shouldNotPassARequestForTheStreamingServiceOnToALink() {
        subscribe("service", null, SubscriptionScope.SERVICE);
        RecordingLink rival = leaf("").subscribe(">").join("service", "q", 1);

        publish("service", 1);
        leaf("").publish("service", "q");
        router.deliverFromPeer(message("service", null), List.of(), IngressOrigin.MESH);
        assertThat(received).hasSize(2);
        assertThat(rival.sent).isEmpty();

        router.publish(new Message(Subject.of("service"), Subject.of("probe"), 0, Unpooled.EMPTY_BUFFER));
        router.shareRequestsWithLinks();
        publish("service", 1);
        assertThat(rival.sent).containsExactly("service probe [q]", "service [q]");
    }

    @Test
    void shouldNotSendADeliveryToALinkIfItsInboxIsTheSubjectOfARequest() {
        router.guardWith(new FixedStreamingGuard(List.of(Subject.of("_STAN.pub.>"))));
        RecordingLink partition = link(HopKind.ROUTE).subscribe(">");
        AuthorizedRecipient ann = new AuthorizedRecipient(new Login("ann", false));

        for (String inbox : List.of("_STAN.pub.secret", "inbox")) {
            router.publish(new MessagePage(Subject.of(inbox), new byte[1], new int[] {1}, Term.of(1), ann));
            router.publish(Message.to(ann.login(), Subject.of(inbox), null, Unpooled.EMPTY_BUFFER));
        }

        assertThat(partition.sent).containsExactly("inbox", "inbox");
    }

    @ParameterizedTest
    @EnumSource(names = {"ROUTE", "SUPER_CLUSTER"})
    void shouldSendOtherServersNoStreamingTrafficOfARestrictedUserButHeartbeatsToAnInbox(HopKind kind) {
        RecordingLink server = link(kind).subscribe(">");
        Login ann = new Login("ann", true);
        Subject inbox = Subject.of("_INBOX.other");
        AuthorizedRecipient subscription = new AuthorizedRecipient(ann, "orders", "", "ack");

        router.publish(new MessagePage(inbox, new byte[1], new int[] {1}, Term.of(1), subscription));
        router.publish(new Message(inbox, null, 0, Unpooled.EMPTY_BUFFER, Term.of(1), null, subscription));
        router.publish(Message.to(ann, inbox, null, Unpooled.EMPTY_BUFFER));
        router.publish(
                Message.to(ann, Subject.of("$JS.API.STREAM.DELETE.S"), Subject.of("beat"), Unpooled.EMPTY_BUFFER));
        router.publish(Message.to(ann, inbox, Subject.of("beat"), Unpooled.EMPTY_BUFFER));

        assertThat(server.sent).containsExactly("_INBOX.other beat");
    }

    @Test
    void shouldSplitPagesAndReportBackPressure() {
        RecordingLink hub = link(HopKind.HUB).subscribe("inbox").subscribe("*");
        RecordingLink leaf = leaf("").subscribe(">");
        MessagePage page = new MessagePage(INBOX, new byte[3], new int[] {1, 2, 3}, Term.of(1), null);

        router.publish(page);
        router.deliverFromPeer(page, Router.ALL_INTEREST, IngressOrigin.MESH);

        assertThat(hub.sent).hasSize(3);
        assertThat(leaf.sent).hasSize(6);
        assertThat(router.isWritable(router.destination(INBOX, null))).isTrue();
        hub.isWritable = false;
        assertThat(router.isWritable(router.destination(INBOX, null))).isFalse();
    }

    @Test
    void shouldGiveEachAnnouncementOfAnInboxADestinationOfItsOwn() {
        subscribe(">", null, SubscriptionScope.CLUSTER);
        RecordingLink hub = link(HopKind.HUB).subscribe("inbox");
        Object first = router.destination(INBOX, null);
        hub.subscribe("other").subscribe("inbox");
        assertThat(router.destination(INBOX, null)).isSameAs(first);

        hub.join("inbox", null, 0).subscribe("inbox");

        assertThat(router.destination(INBOX, null)).isNotSameAs(first);
        assertThat(router.nodeOf(INBOX, null, "a")).isNull();
        assertThat(hub.link.hasAnnounced(INBOX)).isTrue();
        assertThat(leaf("").subscribe("*").link.hasAnnounced(INBOX)).isFalse();
    }

    @Test
    void shouldReturnAllMemoryThatItHasReported() {
        AccountLink link = leaf("east").link;
        long bytes = link.onInterest(INBOX, Subject.of("q"), 1);

        assertThat(bytes).isPositive();
        assertThat(link.onInterest(INBOX, Subject.of("q"), 2)).isZero();
        assertThat(link.interestList()).containsExactly("inbox q");
        assertThat(link.onInterest(INBOX, Subject.of("q"), 0)).isEqualTo(-bytes);
        assertThat(link.onInterest(INBOX, Subject.of("q"), 0)).isZero();
    }

    @Test
    void shouldIgnoreALinkAfterItIsClosed() {
        RecordingLink leaf = leaf("").announcing().subscribe("before");
        leaf.link.close();
        subscribe("a", null, SubscriptionScope.CLUSTER);

        leaf.subscribe("after").publish("a");

        assertThat(Stream.of("before", "after").map(Subject::of)).noneMatch(router::hasInterest);
        assertThat(leaf.announced).isEmpty();
        assertThat(received).isEmpty();
    }

    @Test
    void shouldSendImportedStreamsToLeafLinksWhileTheImportExists() {
        Router exporter = accounts.named("SHOP").router();
        RecordingLink hub = link(HopKind.HUB).subscribe(">").subscribe("shop.>");
        RecordingLink route = link(HopKind.ROUTE).subscribe(">");
        Import stream = new Import(
                Import.Kind.STREAM, "SHOP", SubjectMapping.of("orders.*", "shop.*"), Import.Responses.DEFAULT);
        accounts.change(
                Account.GLOBAL, new AccountLimitsAndImports(AccountLimitsAndImports.Limits.NONE, List.of(stream)));

        exporter.publish(message("orders.1", null));
        exporter.deliverFromPeer(message("orders.other-node", null), List.of(), IngressOrigin.MESH);
        hub.join(">", null, 0);
        exporter.publish(message("orders.2", null));
        accounts.change(Account.GLOBAL, AccountLimitsAndImports.NONE);

        assertThat(exporter.publish(message("orders.3", null))).isFalse();
        assertThat(hub.sent).containsExactly("shop.1", "shop.2");
        assertThat(route.sent).as("the other server has the import itself").isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "$JS.ACK.s.c.1.2.3.4.5@orders.new, orders.new $JS.ACK.s.c.1.2.3.4.5",
        "$JS.ACK.s@1.c@2.1.2.3.4.5@a@b, a@b $JS.ACK.s@1.c@2.1.2.3.4.5",
        "$JS.ACK.s.c.1.2.3.4.5, inbox $JS.ACK.s.c.1.2.3.4.5",
        "$JS.ACK.s.c.1.2.3.4.5@, inbox $JS.ACK.s.c.1.2.3.4.5@",
        "a.b.c.d.e.f.g.h.i@j, inbox a.b.c.d.e.f.g.h.i@j"
    })
    void shouldShowClientsTheStoredSubjectOfAJetStreamDelivery(String reply, String seen) {
        assertThat(RecordingLink.describe(JetStreamDelivery.forClient(message("inbox", reply))))
                .isEqualTo(seen);
    }
}
