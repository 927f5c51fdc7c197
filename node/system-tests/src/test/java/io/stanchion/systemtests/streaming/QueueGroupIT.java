package io.stanchion.systemtests.streaming;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.nats.streaming.Message;
import io.nats.streaming.StreamingConnection;
import io.nats.streaming.Subscription;
import io.stanchion.systemtests.fixture.ClusterTestBase;
import io.stanchion.systemtests.fixture.ConnectedTo;
import io.stanchion.systemtests.fixture.Received;
import io.stanchion.systemtests.fixture.TestNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class QueueGroupIT extends ClusterTestBase {
    private static final int MESSAGES = 600;

    @ParameterizedTest
    @EnumSource
    void shouldSpreadMessagesEvenlyOverMembersOnAllNodes(ConnectedTo connectedTo) throws Exception {
        String channel = "spread-" + connectedTo;
        // Nobody acknowledges. The leader prefers the less loaded member, so the speed of the acks would decide the
        // shares.
        List<Received> members = new ArrayList<>();
        for (TestNode node : cluster().nodes()) {
            Received member = new Received();
            clients()
                    .open("spread-" + connectedTo + "-" + node.id(), node)
                    .subscribe(
                            channel, "workers", member, options().manualAcks().build());
            members.add(member);
        }
        StreamingConnection publisher = open("spread-publisher-" + connectedTo, connectedTo);
        for (int i = 0; i < MESSAGES; i++) {
            publisher.publish(channel, ("m" + i).getBytes(UTF_8), (guid, problem) -> {});
        }

        await().until(() -> members.stream().mapToInt(Received::count).sum() == MESSAGES);
        assertThat(members.stream()
                        .flatMap(member -> member.sequences().stream())
                        .sorted())
                .isEqualTo(LongStream.rangeClosed(1, MESSAGES).boxed().toList());
        assertThat(members).allSatisfy(member -> assertThat(member.count()).isBetween(100, 300));
    }

    @ParameterizedTest
    @EnumSource
    void shouldKeepADurableGroupWhenItsLastMemberCloses(ConnectedTo connectedTo) throws Exception {
        String channel = "group-" + connectedTo;
        StreamingConnection first = open("group-first-" + connectedTo, connectedTo);
        Received before = new Received();
        Subscription member = first.subscribe(
                channel,
                "g",
                before,
                options().durableName("d").deliverAllAvailable().manualAcks().build());
        publish(first, channel, "1", "2");
        before.awaitTexts("1", "2");
        before.ackAll();
        member.close();
        publish(first, channel, "3");

        // The client ID is no part of a durable group's identity, and its position wins over any start position.
        StreamingConnection second = open("group-second-" + connectedTo, connectedTo);
        Received after = new Received();
        second.subscribe(
                channel,
                "g",
                after,
                options().durableName("d").startAtSequence(1).build());
        after.awaitTexts("3");
    }

    @ParameterizedTest
    @EnumSource
    void shouldForgetAPlainGroupWhenItsLastMemberCloses(ConnectedTo connectedTo) throws Exception {
        String channel = "plain-group-" + connectedTo;
        StreamingConnection session = open("plain-group-" + connectedTo, connectedTo);
        Received before = new Received();
        Subscription member = session.subscribe(
                channel, "g", before, options().deliverAllAvailable().build());
        publish(session, channel, "1");
        before.awaitTexts("1");
        member.close();

        Received after = new Received();
        session.subscribe(channel, "g", after, options().deliverAllAvailable().build());
        after.awaitTexts("1");
    }

    @ParameterizedTest
    @EnumSource
    void shouldGiveAMembersPendingToTheOthersWhenItLeaves(ConnectedTo connectedTo) throws Exception {
        String channel = "leave-" + connectedTo;
        StreamingConnection session = open("leave-" + connectedTo, connectedTo);
        Received leaver = new Received();
        Subscription leaving = session.subscribe(
                channel,
                "g",
                leaver,
                options().manualAcks().deliverAllAvailable().build());
        publish(session, channel, "1", "2");
        leaver.awaitCount(2);
        Received stayer = new Received();
        session.subscribe(channel, "g", stayer, options().build());
        leaving.close();

        stayer.awaitTexts("1", "2");
        assertThat(stayer.all()).allMatch(Message::isRedelivered);
    }

    @ParameterizedTest
    @EnumSource
    void shouldRefuseAColonInADurableGroupName(ConnectedTo connectedTo) throws Exception {
        StreamingConnection session = open("colon-" + connectedTo, connectedTo);
        assertThatThrownBy(() -> session.subscribe(
                        "colon",
                        "g",
                        new Received(),
                        options().durableName("d:1").build()))
                .isInstanceOf(IOException.class)
                .hasMessage("stan: durable name of a durable queue subscriber can't contain the character ':'");
    }
}
