package io.stanchion.gateway.core.router;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MessagePage;
import io.stanchion.gateway.core.MqttLinkSubjects;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.Subscriber;
import io.stanchion.gateway.core.SubscriptionHandle;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.Term;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.proto.AuthorizedRecipient;
import io.stanchion.proto.Login;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RouterTest {
    private final Router router = new Router();
    private final FakePeer peer = new FakePeer("b");
    private final FakePeer otherPeer = new FakePeer("c");

    @Test
    void shouldSpreadAGroupEvenlyOverItsMembers() {
        int[] received = new int[3];
        for (int i = 0; i < 3; i++) {
            int member = i;
            subscribe("jobs", "workers", message -> ++received[member] > 0);
        }
        for (int i = 0; i < 3000; i++) {
            assertThat(router.publish(message("jobs"))).isTrue();
        }
        for (int count : received) {
            assertThat(count).isBetween(800, 1200);
        }
        assertThat(received[0] + received[1] + received[2]).isEqualTo(3000);
    }

    @Test
    void shouldTreatOneNameUnderTwoPatternsAsOneGroup() {
        AtomicInteger received = new AtomicInteger();
        subscribe("foo.*", "q", message -> received.incrementAndGet() > 0);
        subscribe("foo.bar", "q", message -> received.incrementAndGet() > 0);
        subscribe("foo.>", "other", message -> received.incrementAndGet() > 0);

        router.publish(message("foo.bar"));

        assertThat(received).hasValue(2);
    }

    @Test
    void shouldTryTheNextMemberWhenOneRefuses() {
        AtomicInteger received = new AtomicInteger();
        subscribe("jobs", "q", message -> false);
        subscribe("jobs", "q", message -> received.incrementAndGet() > 0);
        subscribe("jobs", "q", message -> false);
        for (int i = 0; i < 100; i++) {
            assertThat(router.publish(message("jobs"))).isTrue();
        }
        assertThat(received).hasValue(100);
    }

    @Test
    void shouldReportThatNobodyTookIt() {
        subscribe("jobs", "q", message -> false);
        subscribe("jobs", null, message -> false);

        assertThat(router.publish(message("jobs"))).isFalse();
        assertThat(router.publish(message("elsewhere"))).isFalse();
    }

    @Test
    void shouldSendAPeerOneCopyHoweverManyPatternsMatch() {
        router.onPeerInterest(peer, Subject.of("a.*"), null, Login.ANONYMOUS, 1);
        router.onPeerInterest(peer, Subject.of("a.>"), null, Login.ANONYMOUS, 1);
        router.onPeerInterest(peer, Subject.of("a.b"), Subject.of("q"), Login.ANONYMOUS, 3);
        router.onPeerInterest(otherPeer, Subject.of(">"), null, Login.ANONYMOUS, 1);

        assertThat(router.publish(message("a.b"))).isTrue();

        assertThat(peer.groups).containsExactly(List.of(Subject.of("q")));
        assertThat(otherPeer.groups).containsExactly(List.of());
    }

    @Test
    void shouldDrawFromAllMembersOfTheClusterByWeight() {
        AtomicInteger here = new AtomicInteger();
        subscribe("jobs", "q", message -> here.incrementAndGet() > 0);
        router.onPeerInterest(peer, Subject.of("jobs"), Subject.of("q"), Login.ANONYMOUS, 2);
        router.onPeerInterest(otherPeer, Subject.of("*"), Subject.of("q"), Login.ANONYMOUS, 1);
        for (int i = 0; i < 4000; i++) {
            router.publish(message("jobs"));
        }
        assertThat(here.get()).isBetween(800, 1200);
        assertThat(peer.groups).hasSizeBetween(1800, 2200);
        assertThat(otherPeer.groups).hasSizeBetween(800, 1200);
        assertThat(here.get() + peer.groups.size() + otherPeer.groups.size()).isEqualTo(4000);
    }

    @Test
    void shouldFollowAChangedWeightAndForgetAWithdrawnGroup() {
        router.onPeerInterest(peer, Subject.of("jobs"), Subject.of("q"), Login.ANONYMOUS, 2);
        router.onPeerInterest(peer, Subject.of("jobs"), Subject.of("q"), Login.ANONYMOUS, 5);
        assertThat(router.hasInterest(Subject.of("jobs"))).isTrue();

        router.onPeerInterest(peer, Subject.of("jobs"), Subject.of("q"), Login.ANONYMOUS, 0);

        assertThat(router.hasInterest(Subject.of("jobs"))).isFalse();
        assertThat(router.trie().isEmpty()).isTrue();
    }

    @Test
    void shouldForgetAPeerThatIsGone() {
        for (int i = 0; i < 500; i++) {
            router.onPeerInterest(peer, Subject.of("a." + i + ".*"), null, Login.ANONYMOUS, 1);
            router.onPeerInterest(peer, Subject.of("*." + i + ".>"), Subject.of("q"), Login.ANONYMOUS, i + 1);
            router.onPeerInterest(otherPeer, Subject.of("a." + i + ".*"), null, Login.ANONYMOUS, 1);
        }
        router.onPeerGone(peer);
        router.publish(message("a.7.x"));
        assertThat(peer.groups).isEmpty();
        assertThat(otherPeer.groups).hasSize(1);

        router.onPeerGone(otherPeer);
        assertThat(router.trie().isEmpty()).isTrue();
    }

    @Test
    void shouldDropWhatALeaderDeliversOnceALaterOneHasDelivered() {
        List<Long> received = new ArrayList<>();
        subscribe("inbox", null, message -> received.add(number(message.term())));

        router.publish(delivery(3));
        router.deliverFromPeer(delivery(4), List.of(), IngressOrigin.MESH);
        router.deliverFromPeer(delivery(3), List.of(), IngressOrigin.MESH); // came by a slow way
        router.publish(delivery(3)); // this node did not know yet that it had lost leadership
        router.publish(message("inbox"));
        router.publish(delivery(5));
        router.deliverFromPeer(delivery(4), List.of(), IngressOrigin.MESH);

        assertThat(received).containsExactly(3L, 4L, 0L, 5L);
    }

    @Test
    void shouldServeOnlyNamedGroupsAndNeverForwardWhatAPeerRouted() {
        List<String> received = new ArrayList<>();
        subscribe("a", null, message -> received.add("plain"));
        subscribe("a", "q", message -> received.add("q"));
        subscribe("a", "q", message -> received.add("q"));
        subscribe("a", "unnamed", message -> received.add("unnamed"));
        router.onPeerInterest(peer, Subject.of(">"), null, Login.ANONYMOUS, 1);
        router.onPeerInterest(peer, Subject.of("a"), Subject.of("q"), Login.ANONYMOUS, 1);

        router.deliverFromPeer(message("a"), List.of(Subject.of("q"), Subject.of("unknown")), IngressOrigin.MESH);

        assertThat(received).containsExactlyInAnyOrder("plain", "q");
        assertThat(peer.groups).isEmpty();
    }

    @Test
    void shouldKeepAServiceToThisNodesOwnMessages() {
        List<String> received = new ArrayList<>();
        List<String> announced = announcements();
        router.subscribe(Subject.of("_STAN.>"), null, SubscriptionScope.SERVICE, message -> received.add("service"));
        router.subscribe(
                Subject.of("_STAN.>"), Subject.of("q"), SubscriptionScope.SERVICE, message -> received.add("group"));

        router.deliverFromPeer(message("_STAN.pub"), List.of(Subject.of("q")), IngressOrigin.MESH);
        assertThat(received).isEmpty();
        assertThat(announced).isEmpty();

        router.publish(
                message("_STAN.pub")); // a message of the cluster, such as a reply that a client has directed there
        assertThat(received).isEmpty();

        router.publish(new Message(
                Subject.of("_STAN.pub"), null, 0, Unpooled.EMPTY_BUFFER, null, PublishingClient.remote("ann")));
        assertThat(received).containsExactly("service", "group");
        Subject subject = Subject.of("_STAN.pub");
        assertThat(new MatchCache(1)
                        .find(router, subject.array(), 0, subject.length())
                        .reachesService())
                .isTrue();
    }

    @Test
    void shouldAnnouncePlainWildcardsOnceAndGroupsAtEachChange() {
        SubscriptionHandle early = subscribe("early", null, message -> true);
        List<String> announced = announcements();
        SubscriptionHandle first = subscribe("a.*", null, message -> true);
        SubscriptionHandle second = subscribe("a.*", null, message -> true);
        SubscriptionHandle member = subscribe("a.*", "q", message -> true);
        SubscriptionHandle otherMember = subscribe("a.*", "q", message -> true);
        first.close();
        first.close();
        second.close();
        member.close();
        otherMember.close();
        early.close();

        assertThat(announced)
                .containsExactly(
                        "early null 1",
                        "a.* null 1",
                        "a.* q 1",
                        "a.* q 2",
                        "a.* null 0",
                        "a.* q 1",
                        "a.* q 0",
                        "early null 0");
    }

    @Test
    void shouldSeeEachChangeThoughTheSameSubjectIsPublishedAgain() {
        Message message = message("a");
        assertThat(router.publish(message)).isFalse();
        SubscriptionHandle interest = subscribe("a", null, received -> true);
        assertThat(router.publish(message)).isTrue();
        interest.close();
        assertThat(router.publish(message)).isFalse();
    }

    @Test
    void shouldDeliverNothingAfterClose() {
        AtomicInteger received = new AtomicInteger();
        SubscriptionHandle interest = subscribe("a", null, message -> received.incrementAndGet() > 0);
        Subject subject = Subject.of("a");
        SubjectMatch stale = new MatchCache(1).find(router, subject.array(), 0, 1);
        interest.close();

        assertThat(router.publish(message("a"))).isFalse();
        assertThat(router.publish(message("a"), stale)).isFalse();
        assertThat(received).hasValue(0);
    }

    @Test
    void shouldKeepTheRoutesOfTwoAccountsApartInOneCache() {
        Accounts accounts = new Accounts();
        List<String> received = new ArrayList<>();
        for (String name : List.of("SHOP", "STORE")) {
            accounts.named(name)
                    .router()
                    .subscribe(Subject.of("a"), null, SubscriptionScope.CLUSTER, message -> received.add(name));
        }
        MatchCache cache = new MatchCache(1);
        for (String name : List.of("SHOP", "STORE", "STORE", "SHOP", Account.GLOBAL)) {
            Router own = accounts.named(name).router();
            own.publish(message("a"), cache.find(own, Subject.of("a").array(), 0, 1));
        }
        assertThat(received).containsExactly("SHOP", "STORE", "STORE", "SHOP");
    }

    @Test
    void shouldNotifyListenersOfAnAccountBeforeItCanBeUsed() throws Exception {
        Accounts accounts = new Accounts("OPS", MemoryPlan.ofWholeHeap());
        List<String> told = new ArrayList<>();
        AutoCloseable listening =
                accounts.listen(account -> told.add(account + " " + accounts.contains(account.name())));
        Account shop = accounts.named("SHOP");
        assertThat(accounts.named("SHOP")).isSameAs(shop);
        listening.close();
        accounts.named("STORE");

        assertThat(told).containsExactly("$G true", "OPS true", "SHOP false");
        assertThat(accounts.all()).extracting(Account::name).containsExactly("$G", "OPS", "SHOP", "STORE");
        assertThat(accounts.system().name()).isEqualTo("OPS");
    }

    @Test
    void shouldRefuseToSubscribeToAnInvalidPattern() {
        assertThatThrownBy(() -> subscribe("a..b", null, message -> true)).isInstanceOf(IllegalArgumentException.class);
    }

    private SubscriptionHandle subscribe(String pattern, @Nullable String group, Subscriber subscriber) {
        return router.subscribe(
                Subject.of(pattern), group == null ? null : Subject.of(group), SubscriptionScope.CLUSTER, subscriber);
    }

    private List<String> announcements() {
        List<String> announced = new ArrayList<>();
        router.listen((pattern, group, login, origin, count) -> announced.add(pattern + " " + group + " " + count));
        return announced;
    }

    private static Message message(String subject) {
        return new Message(Subject.of(subject), null, 0, Unpooled.EMPTY_BUFFER);
    }

    @Test
    void shouldCompareTermsWithinOneRaftGroup() {
        List<Long> received = new ArrayList<>();
        subscribe("inbox", null, message -> received.add(number(message.term())));

        router.publish(delivery(9));
        router.publish(new Message(Subject.of("inbox"), null, 0, Unpooled.EMPTY_BUFFER, new Term(1, 2)));

        assertThat(received).containsExactly(9L, 2L);
    }

    @Test
    void shouldSendAPageOnceToEachNodeAndToPlainSubscribersOfThisOne() {
        List<String> received = new ArrayList<>();
        subscribe("inbox", null, message -> received.add(text(message)));
        router.subscribe(Subject.of("inbox"), null, SubscriptionScope.SERVICE, message -> received.add("to a service"));
        router.onPeerInterest(peer, Subject.of("inbox"), null, Login.ANONYMOUS, 2);
        router.publish(page(7));
        router.publish(page(6)); // of an earlier leader

        assertThat(received).containsExactly("a", "", "bcd");
        assertThat(peer.pages).hasSize(1);

        router.deliverFromPeer(page(7), Router.ALL_INTEREST, IngressOrigin.MESH);
        router.deliverFromPeer(page(6), Router.ALL_INTEREST, IngressOrigin.MESH);
        assertThat(received).containsExactly("a", "", "bcd", "a", "", "bcd");
        assertThat(peer.pages).as("what a peer has sent stays here").hasSize(1);
    }

    @Test
    void shouldDeliverEachMessageOfAPageToOneMemberOfAGroup() {
        List<String> received = new ArrayList<>();
        subscribe("inbox", "q", message -> received.add(text(message)));
        subscribe("inbox", "q", message -> received.add(text(message)));
        router.publish(page(7));

        assertThat(received).containsExactly("a", "", "bcd");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNotTakeASubscriberOfAnotherUserForTheRecipient(boolean isInGroup) {
        Subject inbox = Subject.of("inbox");
        router.subscribe(inbox, isInGroup ? Subject.of("group") : null, SubscriptionScope.CLUSTER, new Subscriber() {
            @Override
            public boolean deliver(Message message) {
                return false;
            }

            @Override
            public Login login() {
                return new Login("bob", true);
            }
        });

        assertThat(router.destination(inbox, new AuthorizedRecipient(new Login("ann", true))))
                .isNull();
        assertThat(router.destination(inbox, new AuthorizedRecipient(new Login("bob", true))))
                .isNotNull();
    }

    @ParameterizedTest
    @CsvSource({"a.inbox,", "a.inbox, group", "a.*,", ">, group"})
    void shouldNotTakeASubscriberOfAnotherUserAtAnotherNodeForTheRecipient(String pattern, @Nullable String queue) {
        Subject inbox = Subject.of("a.inbox");
        Subject group = queue == null ? null : Subject.of(queue);
        Login ann = new Login("ann", true);
        Login bob = new Login("bob", true);

        router.onPeerInterest(peer, Subject.of(pattern), group, bob, 1);
        assertThat(router.destination(inbox, new AuthorizedRecipient(ann))).isNull();
        assertThat(router.destination(inbox, new AuthorizedRecipient(new Login("root", false))))
                .isNull();

        router.onPeerInterest(peer, Subject.of(pattern), group, ann, 1);
        assertThat(router.destination(inbox, new AuthorizedRecipient(ann))).isNotNull();

        router.onPeerInterest(peer, Subject.of(pattern), group, ann, 0);
        assertThat(router.destination(inbox, new AuthorizedRecipient(ann))).isNull();
        assertThat(router.hasInterest(inbox)).isTrue();

        router.onPeerInterest(peer, Subject.of(pattern), group, bob, 0);
        assertThat(router.trie().isEmpty()).isTrue();
    }

    private static MessagePage page(long term) {
        byte[] bytes = "abcd, and room".getBytes(StandardCharsets.UTF_8);
        return new MessagePage(Subject.of("inbox"), bytes, new int[] {1, 1, 4}, Term.of(term), null);
    }

    private static String text(Message message) {
        return message.content().toString(StandardCharsets.UTF_8);
    }

    private static long number(@Nullable Term term) {
        return term == null ? 0 : term.number();
    }

    private static Message delivery(long term) {
        return new Message(Subject.of("inbox"), null, 0, Unpooled.EMPTY_BUFFER, new Term(0, term));
    }

    private static final class FakePeer implements Peer {
        private final String nodeId;
        private final List<List<Subject>> groups = new ArrayList<>();
        private final List<MessagePage> pages = new ArrayList<>();

        FakePeer(String nodeId) {
            this.nodeId = nodeId;
        }

        @Override
        public String nodeId() {
            return nodeId;
        }

        @Override
        public Path path() {
            return new Path() {};
        }

        @Override
        public void forward(Message message, List<Subject> queueGroups, IngressOrigin origin) {
            groups.add(queueGroups);
        }

        @Override
        public void forward(MessagePage page) {
            pages.add(page);
        }
    }

    @Test
    void shouldGiveAnMqttCopyOnlyToASubscriberThatNamesItsPrefix() {
        List<String> receivers = new ArrayList<>();
        for (String pattern : List.of("*.>", "*.msgs.>", "$MQTT.>", "$MQTT.msgs.>")) {
            router.subscribe(Subject.of(pattern), null, SubscriptionScope.STREAM, message -> receivers.add(pattern));
            subscribe(pattern, null, message -> receivers.add("client " + pattern));
        }

        router.publish(message("$MQTT.msgs.a").withSender(MqttLinkSubjects.SENDER));

        assertThat(receivers).containsExactlyInAnyOrder("$MQTT.msgs.>", "client $MQTT.msgs.>");
    }

    @Test
    void shouldNeedNoMqttCopyForASubscriberToEverything() {
        subscribe(">", null, message -> true);
        assertThat(router.wantsMqttCopy(Subject.of("$MQTT.msgs.a"))).isFalse();

        subscribe("$MQTT.msgs.*", null, message -> true);
        assertThat(router.wantsMqttCopy(Subject.of("$MQTT.msgs.a"))).isTrue();
    }
}
