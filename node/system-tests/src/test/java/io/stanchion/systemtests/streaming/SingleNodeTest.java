package io.stanchion.systemtests.streaming;

import static io.stanchion.systemtests.fixture.ClusterTestBase.options;
import static io.stanchion.systemtests.fixture.ClusterTestBase.publish;
import static io.stanchion.systemtests.fixture.ClusterTestBase.subscribe;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.nats.streaming.StreamingConnection;
import io.stanchion.node.cluster.AdminAddressFile;
import io.stanchion.node.peer.AdminCalls;
import io.stanchion.node.peer.PeerTls;
import io.stanchion.proto.admin.AdminReply;
import io.stanchion.proto.admin.AdminRequest;
import io.stanchion.proto.admin.ListRequest;
import io.stanchion.proto.admin.PublishRequest;
import io.stanchion.systemtests.fixture.StanClients;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.systemtests.fixture.TestNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;

/** The smoke test of {@code mvn test}: a complete node with a real client. */
class SingleNodeTest {
    private static final AdminRequest LIST = AdminRequest.newBuilder()
            .setChannels(ListRequest.getDefaultInstance())
            .build();

    @Test
    void shouldDeliverAStoredMessageAfterARestart() throws Exception {
        try (TestCluster cluster = TestCluster.start(1);
                StanClients clients = new StanClients(cluster)) {
            TestNode node = cluster.awaitLeader();
            try (StreamingConnection publisher = clients.open("publisher", node)) {
                publish(publisher, "orders", "1");
            }
            node.stopAbruptly();
            cluster.restart(node);

            subscribe(clients.open("subscriber", node), "orders", options().deliverAllAvailable())
                    .awaitTexts("1");
        }
    }

    /** A single node has no peer port. */
    @Test
    void shouldAnswerOnlyWhoKnowsTheSecretInItsDataDirectory() throws Exception {
        try (TestCluster cluster = TestCluster.start(1)) {
            Path data = cluster.nodes().get(0).data();
            await().until(() -> Files.exists(data.resolve("admin-address")));
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(data.resolve("admin-address"))))
                    .isEqualTo("rw-------");
            AdminAddressFile file = AdminAddressFile.read(data);
            AdminCalls calls = new AdminCalls(
                    PeerTls.with(file.security(cluster.clusterId()).identity().orElseThrow()));

            AdminRequest publish = AdminRequest.newBuilder()
                    .setPublish(PublishRequest.newBuilder().setChannel("orders").addPayloads(ByteString.EMPTY))
                    .build();
            assertThat(calls.sendAdminRequest("127.0.0.1", file.port(), publish).getRefusal())
                    .isEmpty();
            AdminReply reply = calls.sendAdminRequest("127.0.0.1", file.port(), LIST);
            assertThat(reply.getChannels(0).getMessages()).isEqualTo(1);

            assertThatThrownBy(() -> new AdminCalls(PeerTls.OFF).sendAdminRequest("127.0.0.1", file.port(), LIST))
                    .hasMessageContaining("no node answers there");
        }
    }
}
