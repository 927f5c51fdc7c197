package io.stanchion.systemtests.operations;

import io.stanchion.systemtests.fixture.JetStreamClient;
import io.stanchion.systemtests.fixture.JetStreamServer;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.systemtests.fixture.TestNode;
import java.io.IOException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;

/** One cluster for the tests of a class. Each test gets a follower, a client, and the stream S with five messages. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class StreamOperatorTestBase {
    TestCluster cluster;
    TestNode follower;
    JetStreamClient js;

    abstract TestCluster newCluster() throws IOException;

    @BeforeAll
    void startCluster() throws IOException {
        cluster = newCluster();
    }

    @AfterAll
    void stopCluster() throws IOException {
        cluster.close();
    }

    @BeforeEach
    void createStream() throws IOException {
        follower = cluster.awaitFollower();
        js = new JetStreamClient(new JetStreamServer.Nodes(cluster));
        js.createStreamOfFive();
    }

    @AfterEach
    void deleteStreams() throws IOException {
        js.deleteStreams();
        js.close();
    }
}
