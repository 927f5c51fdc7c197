package io.stanchion.gateway.core.account;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MessagePage;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionHandle;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.account.AccountLimitsAndImports.Limits;
import io.stanchion.gateway.core.router.IngressOrigin;
import io.stanchion.gateway.core.router.Peer;
import io.stanchion.gateway.core.router.SubscriptionHeapCost;
import io.stanchion.proto.Login;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a node knows of an account at other nodes: how many clients it has, and what their subscriptions cost. */
class AccountTest {
    private static final long UNLIMITED = -1;

    private final Accounts accountsOfA = new Accounts();
    private final Accounts accountsOfB = new Accounts();
    private final Account here = accountsOfA.named("SHOP");
    private final Account there = accountsOfB.named("SHOP");
    private final Peer a = new Node("a");

    private record Node(String nodeId) implements Peer {
        @Override
        public @Nullable Path path() {
            return null;
        }

        @Override
        public void forward(Message message, List<Subject> queueGroups, IngressOrigin origin) {
            throw new AssertionError("nobody publishes");
        }

        @Override
        public void forward(MessagePage page) {
            throw new AssertionError("nobody publishes");
        }
    }

    /** Node b receives the announcements of node a. */
    @BeforeEach
    void connect() {
        var unused = here.router()
                .listen((pattern, group, login, origin, count) ->
                        there.router().onPeerInterest(a, pattern, group, login, count));
    }

    private static void limit(Accounts accounts, int clients) {
        accounts.change(
                "SHOP",
                new AccountLimitsAndImports(new Limits(clients, Integer.MAX_VALUE, Integer.MAX_VALUE), List.of()));
    }

    @Test
    void shouldCountTheClientsOfAllNodes() {
        assertThat(here.tryAddClient(UNLIMITED)).isTrue(); // before a reload brings the limit
        limit(accountsOfA, 3);
        limit(accountsOfB, 3);
        assertThat(here.tryAddClient(UNLIMITED)).isTrue();

        assertThat(there.tryAddClient(UNLIMITED)).isTrue();
        assertThat(there.tryAddClient(UNLIMITED)).isFalse();
        here.removeClient();
        assertThat(there.tryAddClient(UNLIMITED)).isTrue();
        assertThat(there.tryAddClient(UNLIMITED)).isFalse();

        there.router().onPeerGone(a);
        assertThat(there.tryAddClient(UNLIMITED)).isTrue();
        assertThat(there.clients()).isEqualTo(3);
    }

    /** With JWTs, the limit comes with the login. */
    @Test
    void shouldObeyTheLimitOfALogin() {
        assertThat(here.tryAddClient(2)).isTrue();

        assertThat(there.tryAddClient(2)).isTrue();
        assertThat(there.tryAddClient(2)).isFalse();
    }

    @Test
    void shouldAnnounceNothingWithoutALimit() {
        assertThat(here.tryAddClient(UNLIMITED)).isTrue();

        assertThat(there.router().remoteClients()).isZero();
    }

    @Test
    void shouldKnowWhatTheSubscriptionsOfOtherNodesCost() {
        Subject pattern = Subject.of("orders.*.>");
        Subject group = Subject.of("workers");
        SubscriptionHandle plain = here.router().subscribe(pattern, null, SubscriptionScope.CLUSTER, message -> true);
        here.router().subscribe(pattern, group, SubscriptionScope.CLUSTER, message -> true);
        SubscriptionHandle member = here.router().subscribe(pattern, group, SubscriptionScope.CLUSTER, message -> true);
        long ofGroup = SubscriptionHeapCost.remote(pattern, group, Login.ANONYMOUS);
        assertThat(accountsOfB.peerInterestBytes())
                .isEqualTo(SubscriptionHeapCost.remote(pattern, null, Login.ANONYMOUS) + ofGroup);

        plain.close();
        member.close();
        assertThat(accountsOfB.peerInterestBytes()).isEqualTo(ofGroup);

        there.router().onPeerGone(a);
        assertThat(accountsOfB.peerInterestBytes()).isZero();
    }
}
