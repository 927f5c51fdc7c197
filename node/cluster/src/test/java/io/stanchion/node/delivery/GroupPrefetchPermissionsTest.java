package io.stanchion.node.delivery;

import static io.stanchion.node.delivery.LeaderFixture.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.Subscriber;
import io.stanchion.gateway.core.SubscriptionHandle;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.proto.AuthorizedRecipient;
import io.stanchion.proto.Login;
import io.stanchion.proto.jetstream.StanAcks;
import io.stanchion.raftsm.delivery.state.ConsumerState;
import io.stanchion.raftsm.delivery.state.MemberState;
import io.stanchion.raftsm.effect.Effect;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A queue group member of a restricted user. It has message 2, and its node has the next ones in a prefetch buffer. */
class GroupPrefetchPermissionsTest {
    private static final int MESSAGES = 100;
    private static final String INBOX = "_INBOX.ann";
    private static final String ACK_INBOX = "ack.1";
    private static final AuthorizedRecipient ANN =
            new AuthorizedRecipient(new Login("ann", true), "orders", "workers", ACK_INBOX);

    private final LeaderFixture leader = new LeaderFixture();
    private final SimulatedAcks gateway = new SimulatedAcks(leader.router, new UnreachableLeader(), leader::now);
    private final Listener ann = new Listener(ANN.login());

    private final class Listener implements Subscriber {
        final List<Long> sequences = new ArrayList<>();
        final List<AuthorizedRecipient> recipients = new ArrayList<>();
        final SubscriptionHandle interest;
        private final Login login;

        Listener(Login login) {
            this.login = login;
            this.interest = leader.router.subscribe(Subject.of(INBOX), null, SubscriptionScope.CLUSTER, this);
        }

        @Override
        public boolean deliver(Message message) {
            recipients.add(message.recipient());
            return sequences.add(LeaderFixture.parsed(message).getSequence());
        }

        @Override
        public Login login() {
            return login;
        }
    }

    /** So only the buffer can answer an ack. */
    private static final class UnreachableLeader implements UncommittedAcks.LeaderPath {
        @Override
        public boolean execute(Runnable task) {
            return false;
        }

        @Override
        public void executeSoon(Runnable task) {}

        @Override
        public void enqueue(StanAcks acks, Runnable onCommitted) {}

        @Override
        public void flush() {}
    }

    @BeforeEach
    void prefetch() {
        leader.prefetchNode = "b";
        for (int i = 1; i <= MESSAGES; i++) {
            leader.store(i, "", "x");
        }
        leader.perform(new Effect.TermBegun(0, List.of()));
        leader.perform(new Effect.MemberChanged(
                new ConsumerState(1, 9, "orders", 1, MESSAGES, "", "workers", 0, 4_096),
                new MemberState(1, 1, INBOX, ACK_INBOX, 1, 30 * SECOND, true, false, ANN)));
        leader.acknowledge(1, 1, 1, 1);
        assertThat(ann.sequences).containsExactly(1L);
        leader.stocked.forEach(gateway::take);
        assertThat(ann.sequences).containsExactly(1L, 2L);
    }

    @Test
    void shouldNameUserChannelAndGroupInPrefetchedMessagesSoThatTheConnectionCanCheckThem() {
        gateway.book().ack(ACK_INBOX, 2, "");

        assertThat(ann.sequences).containsExactly(1L, 2L, 3L);
        assertThat(ann.recipients).containsOnly(ANN);
    }

    @Test
    void shouldReleaseNothingToAnotherUserWhoListensToTheInbox() {
        ann.interest.close();
        Listener bob = new Listener(new Login("bob", true));
        gateway.book().ack(ACK_INBOX, 2, "");

        assertThat(bob.sequences).isEmpty();
    }
}
