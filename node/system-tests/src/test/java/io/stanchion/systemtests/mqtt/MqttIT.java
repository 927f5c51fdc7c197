package io.stanchion.systemtests.mqtt;

import static io.stanchion.testkit.RawMqttClient.CLEAN;
import static io.stanchion.testkit.RawMqttClient.DUP;
import static io.stanchion.testkit.RawMqttClient.PERSISTENT;
import static io.stanchion.testkit.RawMqttClient.PUBACK;
import static io.stanchion.testkit.RawMqttClient.PUBREC;
import static io.stanchion.testkit.RawMqttClient.PUBREL;
import static io.stanchion.testkit.RawMqttClient.RETAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.systemtests.fixture.MqttTestBase;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.systemtests.fixture.TestNode;
import io.stanchion.testkit.RawMqttClient;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The promise of MQTT on a cluster that loses its leader. */
class MqttIT extends MqttTestBase {
    @Test
    void shouldResumeEachStepOfQos2OnAnotherNode() throws Exception {
        try (TestCluster cluster = TestCluster.startWith(node -> SETTINGS, 3, List.of())) {
            TestNode leader = cluster.awaitLeader();
            List<Integer> others = cluster.nodes().stream()
                    .filter(node -> node != leader)
                    .map(MqttTestBase::portOf)
                    .toList();
            RawMqttClient reader = subscribed(connect(portOf(leader), PERSISTENT, "reader"), "a/#", 2);
            RawMqttClient bystander = subscribed(connect(others.get(1), CLEAN, "bystander"), "a/+", 1);
            RawMqttClient writer = connect(portOf(leader), PERSISTENT, "writer");
            writer.publish("a", "released", 2, 0, 1).expect("PUBREC 1");
            writer.publish("a/b", "sent", 2, RETAIN, 2).expect("PUBREC 2");
            int released = reader.expect("a=released q2");
            int sent = reader.expect("a/b=sent q2");
            reader.send(PUBREC, released).expect("PUBREL " + released);
            bystander.send(PUBACK, bystander.expect("a/b=sent q1")).flush();

            leader.stopAbruptly();
            cluster.awaitLeader();

            writer = resume(others.get(0), "writer");
            writer.publish("a/b", "sent", 2, DUP | RETAIN, 2).expect("PUBREC 2");
            writer.send(PUBREL, 2).expect("PUBCOMP 2");
            writer.publish("a/b", "new", 2, 0, 2).expect("PUBREC 2");
            reader = resume(others.get(1), "reader");
            reader.expect("PUBREL " + released);
            assertThat(reader.expect("a/b=sent q2 dup")).isEqualTo(sent);
            reader.expect("a/b=new q2");
            bystander.expect("a/b=new q1");
            writer.publish("a", "released", 2, 0, 1).expect("PUBREC 1");
            writer.publish("a", "reused", 2, 0, 1).expect("PUBREC 1");
            reader.expect("a=reused q2");

            subscribed(connect(others.get(0), CLEAN, "reader"), "+/b", 0).expect("a/b=sent q0 retained");
            reader.expectEnd();
        }
    }
}
