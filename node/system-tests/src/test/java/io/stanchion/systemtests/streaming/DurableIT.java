package io.stanchion.systemtests.streaming;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nats.streaming.Message;
import io.nats.streaming.StreamingConnection;
import io.nats.streaming.Subscription;
import io.stanchion.systemtests.fixture.ClusterTestBase;
import io.stanchion.systemtests.fixture.ConnectedTo;
import io.stanchion.systemtests.fixture.Received;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class DurableIT extends ClusterTestBase {
    @ParameterizedTest
    @EnumSource
    void shouldResumeWhereItWasWhenTheSubscriptionWasClosed(ConnectedTo connectedTo) throws Exception {
        String channel = "resume-" + connectedTo;
        StreamingConnection session = open("resume-" + connectedTo, connectedTo);
        Received before = new Received();
        Subscription durable = subscribe(
                session,
                channel,
                before,
                options().durableName("d").deliverAllAvailable().manualAcks());
        publish(session, channel, "1", "2");
        before.awaitTexts("1", "2");
        before.ackAll();
        durable.close();
        publish(session, channel, "3", "4");

        // A durable that resumes ignores the start position it asks for.
        Received after = subscribe(session, channel, options().durableName("d").startAtSequence(1));
        publish(session, channel, "5");

        after.awaitTexts("3", "4", "5");
        assertThat(after.all()).noneMatch(Message::isRedelivered);
    }

    @ParameterizedTest
    @EnumSource
    void shouldResumeInANewSessionThroughAnotherNode(ConnectedTo connectedTo) throws Exception {
        String channel = "move-" + connectedTo;
        StreamingConnection first = open("move-" + connectedTo, connectedTo);
        Received before = subscribe(
                first, channel, options().durableName("d").deliverAllAvailable().manualAcks());
        publish(first, channel, "1", "2");
        before.awaitTexts("1", "2");
        before.ackAll();
        first.close();

        ConnectedTo other = connectedTo == ConnectedTo.LEADER ? ConnectedTo.FOLLOWER : ConnectedTo.LEADER;
        StreamingConnection second = open("move-" + connectedTo, other);
        publish(second, channel, "3");
        subscribe(second, channel, options().durableName("d")).awaitTexts("3");
    }

    @ParameterizedTest
    @EnumSource
    void shouldRedeliverPendingMessagesFirstAndFlaggedWhenItResumes(ConnectedTo connectedTo) throws Exception {
        String channel = "pending-" + connectedTo;
        StreamingConnection session = open("pending-" + connectedTo, connectedTo);
        Received before = new Received();
        Subscription durable = subscribe(
                session,
                channel,
                before,
                options().durableName("d").deliverAllAvailable().manualAcks());
        publish(session, channel, "1", "2", "3");
        before.awaitCount(3);
        before.all().get(1).ack();
        durable.close();
        publish(session, channel, "4");

        Received after = subscribe(session, channel, options().durableName("d").manualAcks());

        after.awaitTexts("1", "3", "4");
        assertThat(after.all().stream().map(Message::isRedelivered)).containsExactly(true, true, false);
    }

    @ParameterizedTest
    @EnumSource
    void shouldForgetTheDurableWhenItUnsubscribes(ConnectedTo connectedTo) throws Exception {
        String channel = "forget-" + connectedTo;
        StreamingConnection session = open("forget-" + connectedTo, connectedTo);
        Received before = new Received();
        Subscription durable =
                subscribe(session, channel, before, options().durableName("d").deliverAllAvailable());
        publish(session, channel, "1", "2");
        before.awaitTexts("1", "2");
        durable.unsubscribe();

        Received after = subscribe(session, channel, options().durableName("d").deliverAllAvailable());
        after.awaitTexts("1", "2");
        assertThat(after.all()).noneMatch(Message::isRedelivered);
    }

    @ParameterizedTest
    @EnumSource
    void shouldRefuseASecondInstanceWhileTheFirstIsOnline(ConnectedTo connectedTo) throws Exception {
        String channel = "twice-" + connectedTo;
        StreamingConnection session = open("twice-" + connectedTo, connectedTo);
        subscribe(session, channel, options().durableName("d"));

        assertThatThrownBy(() -> subscribe(session, channel, options().durableName("d")))
                .isInstanceOf(IOException.class)
                .hasMessage("stan: duplicate durable registration");
        // The same name on another channel, or of another client, is another durable.
        subscribe(session, channel + "-other", options().durableName("d"));
        subscribe(
                open("twice-other-" + connectedTo, connectedTo),
                channel,
                options().durableName("d"));
    }
}
