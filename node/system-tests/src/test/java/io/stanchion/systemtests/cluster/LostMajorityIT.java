package io.stanchion.systemtests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.stanchion.node.cli.command.ClusterCommand;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import picocli.CommandLine;

/** Two nodes lose their disks while the third is down. */
@InSuite(Suite.RECOVERY)
class LostMajorityIT extends AutoConfigurationTestBase {
    /** How the nodes list each other. With seeds, an empty node gets a new node ID. */
    private enum Listing {
        PEERS,
        ROUTES,
        SEEDS
    }

    @ParameterizedTest
    @EnumSource
    void shouldWaitForTheThirdNodeAndRebuildFromItWithTheCommandThatAllNodesName(Listing listing) throws Exception {
        start(listing, "", a, b, c);
        awaitReady(a, b, c);
        publish(a);
        awaitMessages(1, c);
        assertThat(rebuildFrom(c)).contains("leads the cluster");
        stopAll();
        a.loseDisk();
        b.loseDisk();

        start(listing, "", a, b);
        awaitState("-cluster_bootstrap_without " + nameOfC(listing), a, b);
        b.kill();
        start(listing, "", c);
        await().until(() -> rebuildFrom(c), reply -> reply.contains("only 1 of 3 members run without data"));
        start(listing, "", b);
        awaitState("\"stanchion cluster rebuild " + c.id() + "\"", a, b, c);

        assertThat(rebuildFrom(c)).contains("restarts as the only member");
        awaitReady(a, b, c);
        c.kill();
        publish(a);
        start(listing, "", c);
        awaitReady(c);
        awaitMessages(2, a, b, c);
    }

    @Test
    void shouldRebuildFromOnlyOneOfTwoNodesWithTheSameEntries() throws Exception {
        Node d = new Node();
        Node e = new Node();
        start(Listing.PEERS, "", a, b, c, d, e);
        awaitReady(a, b, c, d, e);
        publish(a);
        awaitMessages(1, d, e);
        e.kill(); // first, so that its log is not longer
        stopAll();
        a.loseDisk();
        b.loseDisk();
        c.loseDisk();

        start(Listing.PEERS, "", a, b, c, e);
        awaitState("stanchion cluster rebuild", e);
        assertThat(rebuildFrom(e)).contains("no answer from " + d.id());
        start(Listing.PEERS, "", d);
        awaitState("stanchion cluster rebuild " + d.id(), a, d);
        await().until(() -> rebuildFrom(e), reply -> reply.contains("rebuild from that node"));
        await().until(() -> rebuildFrom(d), reply -> reply.contains("restarts as the only member"));

        awaitReady(a, b, c, d);
        await().until(() -> e.failure, failure -> failure.contains("removed"));
        e.kill();
        e.loseDisk();
        start(Listing.PEERS, "", e);
        awaitReady(e);
        awaitMessages(1, a, b, c, d, e);
    }

    @ParameterizedTest
    @EnumSource(names = {"PEERS", "ROUTES"})
    void shouldFoundWithoutANodeThatAnOperatorNamesAndTakeItInLater(Listing listing) throws Exception {
        start(listing, "bootstrap_without: [\"" + nameOfC(listing) + "\"]", a, b);
        awaitReady(a, b);
        publish(a);

        start(listing, "", c);

        awaitReady(c);
        awaitMessages(1, c);
    }

    private void start(Listing listing, String settings, Node... started) throws IOException {
        for (Node node : started) {
            switch (listing) {
                case PEERS -> node.startWithPeers(settings);
                case ROUTES -> node.startJetStream(settings, a.address(), b.address(), c.address());
                case SEEDS -> node.start(FOUNDER + "\n" + settings, a, b, c);
            }
        }
    }

    private String nameOfC(Listing listing) {
        return listing == Listing.PEERS ? c.name : c.address();
    }

    private static void awaitState(String text, Node... waiting) {
        for (Node node : waiting) {
            await().until(node::state, state -> state.contains(text));
        }
    }

    private static String rebuildFrom(Node node) {
        StringWriter out = new StringWriter();
        new CommandLine(new ClusterCommand())
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(out))
                .execute("--peer", node.address(), "-c", node.file().toString(), "rebuild", node.id());
        return out.toString();
    }
}
