package io.stanchion.systemtests.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nats.streaming.StreamingConnection;
import io.stanchion.systemtests.fixture.ClusterTestBase;
import io.stanchion.systemtests.fixture.ConnectedTo;
import io.stanchion.systemtests.fixture.Received;
import io.stanchion.systemtests.fixture.Shell;
import io.stanchion.systemtests.fixture.TestNode;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** An operator's commands at a cluster with real clients, whichever node is asked. */
@InSuite(Suite.OPERATIONS)
class AdminCommandsIT extends ClusterTestBase {

    /** A durable with a window of two that acknowledges nothing, and four messages for it. */
    private void stall(String channel, ConnectedTo connectedTo) throws Exception {
        StreamingConnection session = open(channel + "-worker", connectedTo);
        Received received = subscribe(
                session,
                channel,
                options().durableName("archive").manualAcks().maxInFlight(2).deliverAllAvailable());
        publish(session, channel, "1", "2", "3", "4");
        received.awaitCount(2);
    }

    @ParameterizedTest
    @EnumSource
    void shouldShowWhatAConsumerHasNotAcknowledgedAndWhereItsClientIs(ConnectedTo connectedTo) throws Exception {
        String channel = "lag-" + connectedTo;
        stall(channel, connectedTo);
        TestNode asked = connectedTo.of(cluster());
        await().untilAsserted(() -> assertThat(
                        Shell.run(asked, "durables", channel).out())
                .containsPattern(channel + " +archive +4 .* 2/2 .* 0 +" + channel + "-worker@" + asked.id()));

        JsonNode json = new ObjectMapper()
                .readTree(Shell.run(asked, "durables", channel, "--json").out());
        assertThat(json.at("/consumers/0/lag").asInt()).isEqualTo(4);
        assertThat(json.at("/consumers/0/members/0/unacknowledged").asInt()).isEqualTo(2);
        assertThat(Shell.run(asked, "clients").out()).containsPattern(channel + "-worker +" + asked.id() + " +1 +2 ");
        assertThat(Shell.run(asked, "channels").out()).containsPattern(channel + " +4 ");
    }

    @ParameterizedTest
    @EnumSource
    void shouldExplainWhyAConsumerGetsNothing(ConnectedTo connectedTo) throws Exception {
        String channel = "explained-" + connectedTo;
        stall(channel, connectedTo);
        await().untilAsserted(() -> assertThat(Shell.run(connectedTo.of(cluster()), "explain", channel, "archive")
                        .out()
                        .replaceAll("\\s+", " "))
                .contains("Durable archive of client " + channel + "-worker is 4 messages behind")
                .contains(channel + "-worker holds 2 of 2 messages and has acknowledged none for")
                .contains("It has acknowledged nothing since it subscribed."));
    }

    @Test
    void shouldSuggestTheNameThatWasMeant() throws Exception {
        publish(open("speller", ConnectedTo.LEADER), "spelling", "1");
        TestNode asked = cluster().awaitFollower();
        Shell wrong = Shell.run(asked, "explain", "speling");
        assertThat(wrong.status()).isEqualTo(1);
        assertThat(wrong.err()).isEqualTo("there is no channel \"speling\"; did you mean \"spelling\"?");
        assertThat(Shell.run(asked, "explain", "spelling").out()).startsWith("No client subscribes to spelling");
    }

    @ParameterizedTest
    @EnumSource
    void shouldDeleteAChannelOnlyIfItIsForcedWhileClientsSubscribe(ConnectedTo connectedTo) throws Exception {
        String channel = "deleted-" + connectedTo;
        stall(channel, connectedTo);
        TestNode asked = connectedTo.of(cluster());
        Shell refused = Shell.run(asked, "delete-channel", "--yes", channel);
        assertThat(refused.status()).isEqualTo(1);
        assertThat(refused.err())
                .contains(channel + "-worker uses channel " + channel)
                .contains("--force");

        assertThat(words(Shell.run(asked, "delete-channel", "--yes", channel, "--force")))
                .isEqualTo("deleted channel " + channel + " with 4 messages; " + channel
                        + "-worker gets nothing more from it until it subscribes again");
        assertThat(Shell.run(asked, "channels", channel).err()).contains("there is no channel");

        Received again = subscribe(
                open(channel + "-other", connectedTo), channel, options().deliverAllAvailable());
        assertThat(words(Shell.run(asked, "publish", channel, "new")))
                .isEqualTo("published 1 message to channel " + channel);
        again.awaitTexts("new");
        assertThat(again.sequences()).containsExactly(1L);
    }

    @ParameterizedTest
    @EnumSource
    void shouldPurgeAndShowMessages(ConnectedTo connectedTo) throws Exception {
        String channel = "purged-" + connectedTo;
        publish(open("purger-" + connectedTo, connectedTo), channel, "1", "2", "3", "4");
        TestNode asked = connectedTo.of(cluster());
        assertThat(words(Shell.run(asked, "purge", "--yes", channel, "--up-to", "2")))
                .isEqualTo("deleted 2 messages of channel " + channel);
        assertThat(Shell.run(asked, "peek", channel).out().lines())
                .satisfiesExactly(
                        third -> assertThat(third).startsWith("3 ").endsWith(" 3"),
                        fourth -> assertThat(fourth).startsWith("4 ").endsWith(" 4"));
        assertThat(words(Shell.run(asked, "purge", "--yes", channel, "--older-than", "1h")))
                .startsWith("deleted 0 messages");
        assertThat(words(Shell.run(asked, "purge", "--yes", channel, "--all"))).startsWith("deleted 2 messages");
        assertThat(Shell.run(asked, "purge", "--yes", channel).status()).isEqualTo(2);
    }

    @ParameterizedTest
    @EnumSource
    void shouldDisconnectAClientAndDeleteItsDurable(ConnectedTo connectedTo) throws Exception {
        String channel = "ended-" + connectedTo;
        stall(channel, connectedTo);
        TestNode asked = connectedTo.of(cluster());
        assertThat(Shell.run(asked, "delete-durable", "--yes", channel, "archive")
                        .err())
                .contains("--force");
        assertThat(words(Shell.run(asked, "disconnect", "--yes", channel + "-worker")))
                .startsWith("disconnected client " + channel + "-worker, which had 1 subscription");
        await().untilAsserted(() -> assertThat(words(Shell.run(asked, "explain", channel, "archive")))
                .contains("is offline: no client uses it"));

        publish(open(channel + "-publisher", connectedTo), channel, "5", "6");
        await().untilAsserted(
                        () -> assertThat(Shell.run(asked, "durables", channel).out())
                                .as("nobody is online")
                                .containsPattern(channel + " +archive +6 "));

        assertThat(Shell.run(asked, "delete-durable", "--yes", channel, "archiv")
                        .err())
                .contains("did you mean \"archive\"?");
        assertThat(words(Shell.run(asked, "delete-durable", "--yes", channel, "archive")))
                .isEqualTo("deleted durable archive of client " + channel + "-worker of channel " + channel);
        assertThat(words(Shell.run(asked, "explain", channel))).startsWith("No client subscribes to " + channel);
    }

    @ParameterizedTest
    @EnumSource
    void shouldDeliverMessagesAgainWhenADurableIsMoved(ConnectedTo connectedTo) throws Exception {
        String channel = "moved-" + connectedTo;
        Received received = subscribe(
                open(channel + "-worker", connectedTo),
                channel,
                options().durableName("archive").deliverAllAvailable());
        publish(open(channel + "-publisher", connectedTo), channel, "1", "2", "3");
        received.awaitTexts("1", "2", "3");
        TestNode asked = connectedTo.of(cluster());
        assertThat(words(Shell.run(asked, "move-durable", "--yes", channel, "archive", "--to", "2")))
                .contains("to message 2; it gets 2 stored messages from there on");
        received.awaitTexts("1", "2", "3", "2", "3");

        assertThat(words(Shell.run(asked, "move-durable", "--yes", channel, "archive", "--to-end")))
                .endsWith("to message 4, so it gets what is published from now on");
        assertThat(words(Shell.run(asked, "move-durable", "--yes", channel, "archive", "--to-time", "1h")))
                .contains("to message 1; it gets 3 stored messages");
        received.awaitTexts("1", "2", "3", "2", "3", "1", "2", "3");
        assertThat(Shell.run(asked, "move-durable", "--yes", channel, "archive").status())
                .isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            1 | purge @ --all                     | This deletes 4 of the 4 messages of channel @.
            2 | purge @ --older-than 1h           | This deletes 0 of the 4 messages
            3 | limit-channel @ --max-msgs 1      | max_msgs deletes 3 messages at once.
            4 | limit-channel > --max-msgs 1      | This changes the limits for >, which matches
            5 | delete-channel @ --force          | This deletes channel @ with 4 messages and 1 subscription.
            6 | delete-durable @ archive --force  | of channel @ with its position. It is 4 messages behind.
            7 | move-durable @ archive --to 4     | It skips at least 3 unacknowledged messages.
            8 | disconnect kept8-worker           | client kept8-worker and its 1 subscription.
            """)
    void shouldChangeNothingWithoutAConfirmation(int number, String command, String effect) throws Exception {
        String channel = "kept" + number;
        stall(channel, ConnectedTo.LEADER);
        TestNode asked = cluster().awaitFollower();
        String line = command.replace("@", channel);
        String expected = effect.replace("@", channel);
        await().untilAsserted(() -> assertThat(words(Shell.run(asked, (line + " --dry-run --yes").split(" "))))
                .contains(expected));

        Shell unconfirmed = Shell.run(asked, line.split(" "));

        assertThat(unconfirmed.status()).isEqualTo(1);
        assertThat(unconfirmed.err().replaceAll("\\s+", " ")).contains(expected, "add --yes");
        assertThat(Shell.run(asked, "durables", channel).out()).containsPattern("archive +4 .*-worker@");
    }

    @Test
    void shouldCreateAChannelWithoutMessages() throws Exception {
        TestNode asked = cluster().awaitFollower();
        assertThat(words(Shell.run(asked, "create-channel", "planned"))).startsWith("created channel planned");
        assertThat(words(Shell.run(asked, "create-channel", "planned"))).startsWith("channel planned existed already");
        assertThat(Shell.run(asked, "channels", "planned").out()).containsPattern("planned +0 ");
        assertThat(Shell.run(asked, "create-channel", "a..b").err()).contains("cannot be the name of a channel");
    }

    @ParameterizedTest
    @EnumSource
    void shouldLimitAChannelOnAllNodes(ConnectedTo connectedTo) throws Exception {
        String channel = "limited-" + connectedTo;
        publish(open(channel + "-publisher", connectedTo), channel, "1", "2", "3", "4", "5");
        TestNode asked = connectedTo.of(cluster());
        assertThat(words(Shell.run(asked, "limit-channel", "--yes", channel, "--max-msgs", "3", "--max-age", "7d")))
                .startsWith("set limits of channel " + channel + ": max_msgs is 3 instead of ")
                .endsWith("max_age is 168h instead of unlimited; deleted 2 messages beyond the limits");
        for (TestNode node : cluster().nodes()) {
            await().untilAsserted(() -> {
                JsonNode page = node.page("/streaming/channelsz?channel=" + channel);
                assertThat(page.path("first_seq").asInt()).isEqualTo(3);
                assertThat(page.at("/limits/max_msgs").asInt()).isEqualTo(3);
            });
        }
        assertThat(Shell.run(asked, "limit-channel", channel).out())
                .containsPattern("max_msgs +3 +an operator")
                .containsPattern("max_subs +\\w+ +the configuration");

        assertThat(words(Shell.run(asked, "limit-channel", "--yes", channel, "--reset")))
                .startsWith("removed the limits that were set for channel " + channel);
        assertThat(Shell.run(asked, "limit-channel", channel).out()).doesNotContain("an operator");
    }

    @Test
    void shouldLimitTheChannelsOfAPatternAlsoThoseThatComeLater() throws Exception {
        StreamingConnection publisher = open("family-publisher", ConnectedTo.LEADER);
        publish(publisher, "family.a", "1", "2", "3");
        TestNode asked = cluster().awaitFollower();
        assertThat(words(Shell.run(asked, "limit-channel", "--yes", "family.*", "--max-msgs", "2")))
                .isEqualTo("set limits for family.*, which stands for 1 channel at present: max_msgs is 2; deleted 1"
                        + " message beyond the limits");
        publish(publisher, "family.b", "1", "2", "3");
        assertThat(Shell.run(asked, "limit-channel", "family.b").out())
                .containsPattern("max_msgs +2 +an operator, for family.\\*");
        assertThat(Shell.run(asked, "limit-channel", ">").out()).containsPattern("family.\\* +max_msgs +2");
        assertThat(Shell.run(asked, "limit-channel", "*.b").out())
                .as("a pattern with some of the same channels")
                .containsPattern("family.\\* +max_msgs +2");
        assertThat(Shell.run(asked, "channels", "family.*").out()).containsPattern("family.b +2 ");

        assertThat(words(Shell.run(asked, "limit-channel", "--yes", "family.*", "--reset")))
                .startsWith("no limits are set for family.* any more");
        assertThat(words(Shell.run(asked, "limit-channel", "--yes", "family.*", "--reset")))
                .isEqualTo("no limits were set for family.*, so nothing was changed");
        assertThat(Shell.run(asked, "limit-channel", "family.b").out()).doesNotContain("an operator");
    }

    @Test
    void shouldRefuseLimitsThatMakeNoSense() throws Exception {
        TestNode asked = cluster().awaitFollower();
        assertThat(Shell.run(asked, "limit-channel", "--yes", "nowhere", "--max-msgs", "3")
                        .err())
                .startsWith("there is no channel \"nowhere\"");
        assertThat(Shell.run(asked, "limit-channel", "--yes", "orders..*", "--max-msgs", "3")
                        .err())
                .contains("stands for no channel");
        assertThat(Shell.run(asked, "limit-channel", "--yes", "o".repeat(1024) + ".*", "--max-msgs", "3")
                        .err())
                .contains("stands for no channel");
        assertThat(Shell.run(asked, "limit-channel", "--yes", "NOWHERE/*", "--max-msgs", "3")
                        .err())
                .contains("\"NOWHERE\" is not among the \"more_accounts\"");
        assertThat(Shell.run(asked, "limit-channel", "--yes", "nowhere", "--max-age", "soon")
                        .status())
                .isEqualTo(2);
    }

    @Test
    void shouldRefuseToPublishAMessageThatNoClientCouldPublish() throws Exception {
        Shell refused = Shell.run(cluster().awaitFollower(), "publish", "large", "x".repeat(1 << 20));
        assertThat(refused.err()).startsWith("a message has 1048576 bytes, and the most");
        assertThat(refused.status()).isEqualTo(1);
    }

    private static String words(Shell command) {
        assertThat(command.err()).isEmpty();
        return command.out().replaceAll("\\s+", " ");
    }
}
