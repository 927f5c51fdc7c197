package io.stanchion.gateway.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.gateway.core.AccountRules.Limits;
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
        public void forward(Message message, List<Subject> queueGroups) {
            throw new AssertionError("nobody publishes");
        }

        @Override
        public void forward(MessagePage page) {
            throw new AssertionError("nobody publishes");
        }
    }

    /** Node b hears what node a announces. */
    @BeforeEach
    void connect() {
        var unused = here.router()
                .listen((pattern, group, count) -> there.router().onPeerInterest(a, pattern, group, count));
    }

    private static void limit(Accounts accounts, int clients) {
        accounts.change("SHOP", new AccountRules(new Limits(clients, Integer.MAX_VALUE, Integer.MAX_VALUE), List.of()));
    }

    @Test
    void shouldCountTheClientsOfAllNodes() {
        assertThat(here.tryEnter(UNLIMITED)).isTrue(); // before a reload brings the limit
        limit(accountsOfA, 3);
        limit(accountsOfB, 3);
        assertThat(here.tryEnter(UNLIMITED)).isTrue();

        assertThat(there.tryEnter(UNLIMITED)).isTrue();
        assertThat(there.tryEnter(UNLIMITED)).isFalse();
        here.leave();
        assertThat(there.tryEnter(UNLIMITED)).isTrue();
        assertThat(there.tryEnter(UNLIMITED)).isFalse();

        there.router().onPeerGone(a);
        assertThat(there.tryEnter(UNLIMITED)).isTrue();
        assertThat(there.clients()).isEqualTo(3);
    }

    /** With JWTs, the limit comes with the login. */
    @Test
    void shouldObeyTheLimitOfALogin() {
        assertThat(here.tryEnter(2)).isTrue();

        assertThat(there.tryEnter(2)).isTrue();
        assertThat(there.tryEnter(2)).isFalse();
    }

    @Test
    void shouldAnnounceNothingWithoutALimit() {
        assertThat(here.tryEnter(UNLIMITED)).isTrue();

        assertThat(there.router().clientsElsewhere()).isZero();
    }

    @Test
    void shouldKnowWhatTheSubscriptionsOfOtherNodesCost() {
        Subject pattern = Subject.of("orders.*.>");
        Subject group = Subject.of("workers");
        Interest plain = here.router().subscribe(pattern, null, Scope.CLUSTER, message -> true);
        here.router().subscribe(pattern, group, Scope.CLUSTER, message -> true);
        Interest member = here.router().subscribe(pattern, group, Scope.CLUSTER, message -> true);
        long ofGroup = SubscriptionCost.remote(pattern, group);
        assertThat(accountsOfB.peerInterestBytes()).isEqualTo(SubscriptionCost.remote(pattern, null) + ofGroup);

        plain.close();
        member.close();
        assertThat(accountsOfB.peerInterestBytes()).isEqualTo(ofGroup);

        there.router().onPeerGone(a);
        assertThat(accountsOfB.peerInterestBytes()).isZero();
    }
}
