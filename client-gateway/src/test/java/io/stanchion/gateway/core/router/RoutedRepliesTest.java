package io.stanchion.gateway.core.router;

import static io.stanchion.gateway.core.router.RecordingLink.describe;
import static io.stanchion.gateway.core.router.RecordingLink.message;
import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.core.memory.ClientMemoryQuota;
import io.stanchion.gateway.core.memory.MemoryCharge;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.proto.Login;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class RoutedRepliesTest {
    private static final Subject OWN = RoutedReplyPrefix.of("S", "a");
    private static final Subject FAR = RoutedReplyPrefix.of("G", "n");

    private final Account account = new Accounts().global();
    private final Router router = account.router();
    private final List<String> received = new ArrayList<>();
    private long nowNanos;

    private RecordingLink link(HopKind kind, Subject pattern) {
        return new RecordingLink(account, kind, "").subscribe(pattern.toString());
    }

    private void subscribe(Router at, String pattern, SubscriptionScope scope) {
        at.subscribe(Subject.of(pattern), null, scope, message -> received.add(describe(message)));
    }

    @Test
    void shouldHashNamesAsNatsServerDoes() {
        assertThat(RoutedReplyPrefix.of("G", "S")).hasToString("_GR_.p0AUd5.HctA3H.");
        assertThat(RoutedReplyPrefix.strip(Subject.of("_GR_.p0AUd5.HctA3H.a.b")))
                .hasToString("a.b");
        assertThat(Stream.of("_GR_.p0AUd5.HctA3H.", "_GR_.clients", "_GR_.p0AUd5HctA3H.a.b.c"))
                .noneMatch(subject -> RoutedReplyPrefix.isIn(Subject.of(subject)));
    }

    @Test
    void shouldUsePrefixesForTwoSeconds() {
        ClientMemoryQuota memory = ClientMemoryQuota.forEvictableEntries(MemoryPlan.ofWholeHeap());
        MemoryCharge charge = new MemoryCharge(memory, ClientMemoryQuota.Owner.of("", "", 0));
        Router timed = new Router(bytes -> {}, charge, () -> nowNanos, MemoryPlan.ofWholeHeap());
        timed.acceptRoutedReplies(OWN);
        RecordingLink far = new RecordingLink(account, HopKind.SUPER_CLUSTER, "");
        RouterLink link = new RouterLink(timed, HopKind.SUPER_CLUSTER, "", Login.ANONYMOUS, far);
        Stream.of(RoutedReplyPrefix.patternOfCluster("G"), Subject.of("far.*"))
                .forEach(pattern -> link.onInterest(pattern, null, "", 1));
        subscribe(timed, "near", SubscriptionScope.CLUSTER);
        for (int i = 0; i < 100; i++) {
            link.deliver(message("near", FAR + "far." + i), null, List.of(), "");
        }
        assertThat(charge.bytes()).isPositive();

        for (int seconds = 1; seconds <= 2; seconds++) {
            nowNanos = TimeUnit.SECONDS.toNanos(seconds);
            timed.publish(message("far.request", "near"));
            timed.publish(message("far.1", null));
        }
        timed.removeExpiredReplies();

        assertThat(far.sent).containsExactly("far.request " + OWN + "near", FAR + "far.1", "far.request near", "far.1");
        assertThat(charge.bytes()).isZero();
    }

    @ParameterizedTest
    @EnumSource(names = {"SUPER_CLUSTER", "HUB"})
    void shouldHideThePrefixAndAnswerWithoutInterest(HopKind kind) {
        RecordingLink monitor = link(HopKind.SUPER_CLUSTER, Subject.of(">"));
        RecordingLink far =
                link(kind, kind == HopKind.HUB ? RoutedReplyPrefix.ANY : RoutedReplyPrefix.patternOfCluster("G"));
        subscribe(router, "service", SubscriptionScope.CLUSTER);

        far.request("service", FAR + "inbox");

        assertThat(received).containsExactly("service inbox");
        assertThat(router.publish(message("inbox", null))).isTrue();
        assertThat(far.sent).containsExactly(FAR + "inbox");
        assertThat(monitor.sent).isEmpty();
    }

    @Test
    void shouldLetAHubNeitherTakeNorRepublishTheRepliesOfTheSuperCluster() {
        router.acceptRoutedReplies(OWN);
        RecordingLink hub = link(HopKind.HUB, RoutedReplyPrefix.patternOfCluster("G"));
        RecordingLink otherHub = link(HopKind.HUB, Subject.of("orders"));
        RecordingLink far = link(HopKind.SUPER_CLUSTER, RoutedReplyPrefix.patternOfCluster("G"));
        subscribe(router, "service", SubscriptionScope.CLUSTER);

        hub.publish(OWN + "orders");
        far.request("service", FAR + "inbox");
        router.publish(message("inbox", null));

        assertThat(otherHub.sent).isEmpty();
        assertThat(far.sent).containsExactly(FAR + "inbox");
    }

    @Test
    void shouldPassThePrefixThroughALeafAndToNoOtherLeaf() {
        RecordingLink far = link(HopKind.SUPER_CLUSTER, RoutedReplyPrefix.patternOfCluster("G"));
        RecordingLink spy = link(HopKind.LEAF, RoutedReplyPrefix.ANY).subscribe("_GR_.p0AUd5.>");
        RecordingLink leaf = link(HopKind.LEAF, Subject.of("service")).announcing();
        RecordingLink route = link(HopKind.ROUTE, Subject.of("other")).announcing();

        far.request("service", FAR + "inbox");
        leaf.publish(FAR + "inbox");

        assertThat(leaf.announced).containsKey("_GR_.p0AUd5.>");
        assertThat(route.announced).containsOnlyKeys("service");
        assertThat(leaf.sent).containsExactly("service " + FAR + "inbox");
        assertThat(far.sent).containsExactly(FAR + "inbox");
        assertThat(spy.sent).isEmpty();
    }

    @Test
    void shouldNotLetAPrefixDivertTheMessagesOfThisCluster() {
        RecordingLink far = link(HopKind.SUPER_CLUSTER, RoutedReplyPrefix.patternOfCluster("G"));
        subscribe(router, "orders.*", SubscriptionScope.CLUSTER);
        subscribe(router, "payments", SubscriptionScope.CLUSTER);
        link(HopKind.LEAF, Subject.of("other")).request("orders.0", FAR + "orders.1");
        far.request("orders.0", FAR + "payments");
        received.clear();

        router.publish(message("orders.1", null));
        router.publish(message("payments", null));

        assertThat(received).containsExactly("orders.1", "payments");
        assertThat(far.sent).isEmpty();
    }

    @Test
    void shouldPassAnAnswerToTheServerThatItNamesOrElsePublishIt() {
        router.acceptRoutedReplies(OWN);
        RecordingLink member = link(HopKind.ROUTE, RoutedReplyPrefix.patternOfServer("S", "member"));
        RecordingLink far = link(HopKind.SUPER_CLUSTER, RoutedReplyPrefix.patternOfCluster("G"));
        subscribe(router, "*", SubscriptionScope.CLUSTER);
        subscribe(router, "own", SubscriptionScope.SERVICE);

        far.publish(OWN + "own");
        far.publish(RoutedReplyPrefix.of("S", "member") + "routed");
        far.publish(RoutedReplyPrefix.of("S", "gone") + "unknown");
        far.publish(RoutedReplyPrefix.of("T", "a") + "foreign");

        assertThat(received).containsExactly("own", "unknown");
        assertThat(member.sent).containsExactly(RoutedReplyPrefix.of("S", "member") + "routed");
    }
}
