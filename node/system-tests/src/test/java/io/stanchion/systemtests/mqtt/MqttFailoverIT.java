package io.stanchion.systemtests.mqtt;

import static io.stanchion.testkit.RawMqttClient.CLEAN;
import static io.stanchion.testkit.RawMqttClient.PERSISTENT;
import static io.stanchion.testkit.RawMqttClient.PUBACK;
import static io.stanchion.testkit.RawMqttClient.WILL;
import static io.stanchion.testkit.RawMqttClient.WILL_QOS_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.stanchion.systemtests.fixture.MqttTestBase;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.systemtests.fixture.TestNode;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.RawMqttClient;
import io.stanchion.testkit.Suite;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** What happens to sessions whose clients do not come back, or come back much later. */
@InSuite(Suite.FAILOVER)
@Execution(ExecutionMode.CONCURRENT)
class MqttFailoverIT extends MqttTestBase {
    @Test
    void shouldPublishTheWillsOfADeadNodeAndDeleteItsCleanSessions() throws Exception {
        try (TestCluster cluster = TestCluster.startWith(SETTINGS, 3)) {
            TestNode leader = cluster.awaitLeader();
            TestNode dead = cluster.awaitFollower();
            RawMqttClient reader = subscribed(connect(portOf(leader), CLEAN, "reader"), "gone", 1);
            subscribed(connect(portOf(dead), CLEAN | WILL | WILL_QOS_1, "device", "gone", "device"), "commands", 1);

            dead.stopAbruptly();

            reader.expect("gone=device q1");
            await().untilAsserted(() -> assertThat(cluster.awaitLeader().metrics())
                    .anyMatch(line -> line.matches("stanchion_mqtt_sessions\\S* 1(\\.0)?")));
            assertThat(cluster.awaitLeader().page("/jsz").path("consumers").asInt())
                    .as("the reader's, and the one that keeps the sessions")
                    .isEqualTo(2);
        }
    }

    @Test
    void shouldRepeatAfterTheAckWaitAndAfterARestart() throws Exception {
        try (TestCluster cluster =
                TestCluster.startWith(SETTINGS.replace("listen", "max_ack_pending: 1, ack_wait: \"1s\", listen"), 1)) {
            TestNode node = cluster.awaitLeader();
            RawMqttClient reader = subscribed(connect(portOf(node), PERSISTENT, "reader"), "a", 1);
            RawMqttClient writer = connect(portOf(node), CLEAN, "");
            publish(writer, "a", "1", 0);
            publish(writer, "a", "2", 0);
            int id = reader.expect("a=1 q1");
            assertThat(reader.expect("a=1 q1 dup")).isEqualTo(id);

            node.stop();
            node.start(text -> SETTINGS.replace("listen", "max_ack_pending: 1, listen") + text);
            node.awaitReady();

            reader = resume(portOf(node), "reader");
            assertThat(reader.expect("a=1 q1 dup")).isEqualTo(id);
            reader.send(PUBACK, id).expect("a=2 q1");
        }
    }
}
