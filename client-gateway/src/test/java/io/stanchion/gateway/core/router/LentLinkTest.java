package io.stanchion.gateway.core.router;

import static io.stanchion.gateway.core.router.RecordingLink.message;
import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MessagePage;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubjectMapping;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.Term;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.core.account.AccountLimitsAndImports;
import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.core.account.Import;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A hub has dialled two of three nodes, and one of them lends its link to the third. */
class LentLinkTest {
    private static final String EXPORTER = "SHOP";

    private final Node lender = new Node("lender");
    private final Node linked = new Node("linked");
    private final Node borrower = new Node("borrower");
    private final List<Node> nodes = List.of(lender, linked, borrower);
    private final RecordingLink lent = lender.link(HopKind.HUB);
    private final RecordingLink other = linked.link(HopKind.HUB);
    private final List<String> received = new ArrayList<>();

    private final class Node {
        final String id;
        final Accounts accounts = new Accounts();
        final Router router = accounts.global().router();

        Node(String id) {
            this.id = id;
        }

        RecordingLink link(HopKind kind) {
            return new RecordingLink(accounts.global(), kind, "").announcing();
        }

        void subscribe(String pattern, String group) {
            router.subscribe(
                    Subject.of(pattern),
                    RecordingLink.subject(group),
                    SubscriptionScope.CLUSTER,
                    message -> received.add(id));
        }
    }

    private record MeshPeer(String nodeId, Router router, String sender) implements Peer, NextHop.Path {
        @Override
        public Path path() {
            return this;
        }

        @Override
        public void forward(Message message, List<Subject> queueGroups, IngressOrigin origin) {
            router.deliverFromPeer(message, queueGroups, relayed(origin).withNode(sender));
        }

        @Override
        public void forward(MessagePage page) {
            router.deliverFromPeer(page, Router.ALL_INTEREST, IngressOrigin.MESH.withNode(sender));
        }
    }

    private static IngressOrigin relayed(IngressOrigin origin) {
        return new IngressOrigin(origin.kind(), origin.link(), origin.spokeCluster(), true);
    }

    @BeforeEach
    void join() {
        for (Node subscriber : nodes) {
            nodes.stream().filter(node -> !node.equals(subscriber)).forEach(publisher -> {
                join(Account.GLOBAL, subscriber, publisher);
                join(EXPORTER, subscriber, publisher);
            });
        }
        lent.link.lendTo(Set.of(borrower.id));
    }

    private static void join(String account, Node subscriber, Node publisher) {
        Router from = subscriber.accounts.named(account).router();
        Router to = publisher.accounts.named(account).router();
        Peer peer = new MeshPeer(subscriber.id, from, publisher.id);
        var unused = from.listen((pattern, group, login, origin, count) -> {
            if (origin.node().isEmpty() || origin.node().equals(publisher.id)) {
                to.onPeerInterest(peer, pattern, group, login, relayed(origin), count);
            }
        });
    }

    @Test
    void shouldSendTheMessagesOfEachNodeToTheHubOnce() {
        List.of(lent, other).forEach(link -> link.subscribe("up.*").join("jobs", "q", 1));
        lender.subscribe("up.*", null);

        nodes.forEach(node -> node.router.publish(message("up." + node.id, null)));
        borrower.router.publish(message("jobs", null));
        for (Node node : List.of(linked, borrower)) {
            node.router.publish(
                    new MessagePage(Subject.of("up.page"), new byte[1], new int[] {1}, new Term(0, 1), null));
        }

        assertThat(lent.sent).containsExactly("up.lender", "up.borrower", "jobs [q]", "up.page");
        assertThat(other.sent).containsExactly("up.linked", "up.page");
    }

    @Test
    void shouldServeTheSubscribersOfTheBorrowerButNotThoseOfALinkedNode() {
        for (Node node : List.of(linked, borrower)) {
            node.subscribe("down", null);
            node.subscribe("jobs", "q");
        }
        linked.subscribe("elsewhere", null);

        lent.publish("down");
        for (int i = 0; i < 20; i++) {
            lent.publish("jobs", "q");
        }

        assertThat(lent.announced).containsOnly(entry("down", 1), entry("jobs q", 1));
        assertThat(received).hasSize(21).containsOnly(borrower.id);
    }

    @Test
    void shouldJoinTheHubToTheLeafNodesOfTheBorrowerButNotToItsHubsOrGateways() {
        RecordingLink leaf = borrower.link(HopKind.LEAF).subscribe("down");
        RecordingLink secondHub = borrower.link(HopKind.HUB).subscribe("down");
        secondHub.link.lendTo(Set.of(lender.id));
        RecordingLink far = borrower.link(HopKind.SUPER_CLUSTER).subscribe("down");
        RecordingLink leafOfLinked = linked.link(HopKind.LEAF).subscribe("down");
        lent.subscribe("up.*");
        assertThat(lent.announced).containsOnlyKeys("down");
        assertThat(leaf.announced).containsKey("up.*");
        assertThat(secondHub.announced).doesNotContainKey("up.*");
        assertThat(far.announced).doesNotContainKey("up.*");
        lender.subscribe("up.*", null);

        lent.publish("down");
        leaf.publish("up.leaf");
        secondHub.publish("up.hub");
        far.publish("up.gateway");

        assertThat(leaf.sent).containsExactly("down");
        assertThat(List.of(secondHub, far, leafOfLinked)).allMatch(link -> link.sent.isEmpty());
        assertThat(lent.sent).containsExactly("up.leaf");
    }

    @Test
    void shouldSendTheBorrowersMessagesOfAnImportedStream() {
        Import stream = new Import(
                Import.Kind.STREAM, EXPORTER, SubjectMapping.of("orders.*", "shop.*"), Import.Responses.DEFAULT);
        lender.accounts.change(
                Account.GLOBAL, new AccountLimitsAndImports(AccountLimitsAndImports.Limits.NONE, List.of(stream)));
        lent.subscribe("shop.>");

        borrower.accounts.named(EXPORTER).router().publish(message("orders.1", null));

        assertThat(lent.sent).containsExactly("shop.1");
    }

    @Test
    void shouldWithdrawTheInterestOfBothSidesWhenTheLoanOrTheLinkEnds() {
        Subject up = Subject.of("up");
        lent.subscribe("up");
        borrower.subscribe("down", null);

        lent.link.lendTo(Set.of());
        lent.publish("down");
        assertThat(borrower.router.hasInterest(up)).isFalse();
        assertThat(lent.announced).isEmpty();
        assertThat(received).isEmpty();

        lent.link.lendTo(Set.of(borrower.id));
        assertThat(borrower.router.destination(up, null)).isNotNull();
        lent.link.close();
        assertThat(borrower.router.hasInterest(up)).isFalse();
    }
}
