package io.stanchion.node.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nats.streaming.StreamingConnection;
import io.stanchion.testkit.ChildProcess;
import io.stanchion.testkit.ExternalProgram;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The page for operators in a real browser, if this machine has Chromium. */
@InSuite(Suite.PACKAGING)
class BrowserIT extends ClusterTestBase {
    private static final String EVIL = "<img src=x onerror=document.title='taken'>";

    @TempDir
    private Path directory;

    /** What the page looks like after some seconds, as HTML. */
    private String dump(String url) throws IOException, InterruptedException {
        ProcessBuilder browser = ExternalProgram.CHROMIUM.command(
                "--headless",
                "--disable-gpu",
                "--disable-quic",
                "--no-first-run",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-sync",
                "--user-data-dir=" + directory.resolve("profile"),
                "--virtual-time-budget=4000",
                "--dump-dom",
                url);
        if (System.getProperty("user.name").equals("root")) {
            browser.command().add(1, "--no-sandbox"); // Chromium refuses to start as root with it
        }
        return ChildProcess.run(browser);
    }

    @Test
    void shouldShowNamesOfClientsAsText() throws Exception {
        publish(open("browsed", ConnectedTo.LEADER), "plain", "1");
        subscribe(open("reader", ConnectedTo.LEADER), "plain", options().durableName(EVIL));

        assertThat(dump(cluster().awaitFollower().url("/ui#/consumers")))
                .contains("all is well", "&lt;img src=x onerror")
                .doesNotContain("<img", "taken</title>");
    }

    @Test
    void shouldNotSayThatAllIsWellWhileMessagesWaitForAnOfflineDurable() throws Exception {
        TestNode leader = cluster().awaitLeader();
        StreamingConnection session = open("absent", ConnectedTo.LEADER);
        session.subscribe(
                        "waiting",
                        message -> {},
                        options().durableName("archive").build())
                .close();
        try {
            publish(session, "waiting", "1", "2", "3");
            await().until(() -> Shell.run(leader, "explain", "waiting").out().contains("3 messages"));

            assertThat(dump(leader.url("/ui")))
                    .contains("1 offline durable 3 messages behind", "3 messages wait for it")
                    .doesNotContain("all is well");
        } finally {
            Shell.run(leader, "delete-channel", "waiting", "--yes");
        }
    }
}
