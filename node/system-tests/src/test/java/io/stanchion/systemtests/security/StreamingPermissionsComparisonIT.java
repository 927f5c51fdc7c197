package io.stanchion.systemtests.security;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.stanchion.proto.stan.Ack;
import io.stanchion.proto.stan.CloseRequest;
import io.stanchion.proto.stan.ConnectRequest;
import io.stanchion.proto.stan.ConnectResponse;
import io.stanchion.proto.stan.Ping;
import io.stanchion.proto.stan.PubAck;
import io.stanchion.proto.stan.PubMsg;
import io.stanchion.proto.stan.StartPosition;
import io.stanchion.proto.stan.SubscriptionRequest;
import io.stanchion.proto.stan.SubscriptionResponse;
import io.stanchion.proto.stan.UnsubscribeRequest;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.testkit.ChildProcess;
import io.stanchion.testkit.ExternalProgram;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.LoopbackPorts;
import io.stanchion.testkit.SeededTest;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.io.TempDir;

/** A file for nats-streaming-server permits the same streaming requests there and here. */
@InSuite(Suite.REFERENCE)
class StreamingPermissionsComparisonIT {
    private static final List<String> PUBLISH = List.of(
            ">",
            "orders",
            "secret",
            "_STAN.>",
            "_STAN.discover.>",
            "_STAN.discover.*",
            "_STAN.*.*",
            "_STAN.pub.>",
            "_STAN.pub.*.orders",
            "_STAN.sub.>",
            "_STAN.subclose.>",
            "_STAN.close.>",
            "_INBOX.>",
            "_INBOX.*",
            "_INBOX.*.*");
    private static final List<String> SUBSCRIBE =
            List.of(">", "orders", "_STAN.>", "_STAN.acks.>", "_INBOX.>", "_INBOX.*", "_INBOX.*.*");

    @TempDir
    private Path directory;

    @SeededTest
    void shouldPermitTheSameRequests(long seed) throws Exception {
        int users = 400;
        String config = new GeneratedUsers(seed, PUBLISH, SUBSCRIBE, 8).block(users);
        Path file = Files.writeString(directory.resolve("nats.conf"), config);
        int port = LoopbackPorts.free(1);
        ProcessBuilder command = ExternalProgram.NATS_STREAMING_SERVER.command(
                "-c",
                file.toString(),
                "-a",
                "127.0.0.1",
                "-p",
                Integer.toString(port),
                "-cid",
                "it-cluster",
                "-user",
                "root",
                "-pass",
                "pw");
        try (ChildProcess reference = new ChildProcess(command);
                TestCluster ours = TestCluster.startWith(config, 1)) {
            reference.awaitOutput("Streaming Server is ready");
            int ourPort = ours.awaitLeader().clientPort();
            assertThat(converse(port, "root"))
                    .isEqualTo(converse(ourPort, "root"))
                    .contains("ack");
            for (int i = 0; i < users; i++) {
                String user = GeneratedUsers.name(i);
                assertThat(converse(ourPort, user))
                        .as(config.lines().toList().get(i + 2))
                        .isEqualTo(converse(port, user));
            }
        }
    }

    private static List<String> converse(int port, String user) throws IOException {
        try (RawConnection nats = new RawConnection(port, user)) {
            Session session = new Session(nats, user);
            session.run();
            return session.succeeded;
        }
    }

    /** Sends each kind of request, with inboxes like those of the client libraries. The user name is also the client ID. */
    private static final class Session {
        private final RawConnection nats;
        private final String id;
        private final List<String> succeeded = new ArrayList<>();
        private int requests;

        Session(RawConnection nats, String id) {
            this.nats = nats;
            this.id = id;
        }

        void run() throws IOException {
            ByteString connId = ByteString.copyFromUtf8(id);
            ConnectRequest connect = ConnectRequest.newBuilder()
                    .setClientId(id)
                    .setConnId(connId)
                    .setProtocol(1)
                    .setPingInterval(5)
                    .setPingMaxOut(3)
                    .setHeartbeatInbox("_INBOX.heartbeats-" + id)
                    .build();
            byte[] response = request("connect", "_STAN.discover.it-cluster", connect);
            if (response == null) {
                return;
            }
            ConnectResponse subjects = ConnectResponse.parseFrom(response);
            publish(subjects, "orders");
            publish(subjects, "secret");
            publish(subjects, "orders");
            subscribe(subjects);
            request(
                    "ping",
                    subjects.getPingRequests(),
                    Ping.newBuilder().setConnId(connId).build());
            request(
                    "close",
                    subjects.getCloseRequests(),
                    CloseRequest.newBuilder().setClientId(id).build());
        }

        private void publish(ConnectResponse subjects, String channel) throws IOException {
            PubMsg message = PubMsg.newBuilder()
                    .setClientId(id)
                    .setGuid("guid")
                    .setSubject(channel)
                    .build();
            String inbox = "_STAN.acks." + id + "-" + ++requests;
            if (nats.subscribe(inbox) && nats.publish(subjects.getPubPrefix() + "." + channel, inbox, message)) {
                succeeded.add("publish " + channel
                        + PubAck.parseFrom(nats.await(inbox).bytes()).getError());
            }
        }

        private void subscribe(ConnectResponse subjects) throws IOException {
            String inbox = "_INBOX.deliveries-" + id;
            SubscriptionRequest subscribe = SubscriptionRequest.newBuilder()
                    .setClientId(id)
                    .setSubject("orders")
                    .setInbox(inbox)
                    .setMaxInFlight(1)
                    .setAckWaitInSecs(300)
                    .setStartPosition(StartPosition.First)
                    .build();
            byte[] response = nats.subscribe(inbox) ? request("subscribe", subjects.getSubRequests(), subscribe) : null;
            if (response == null) {
                return;
            }
            SubscriptionResponse subscribed = SubscriptionResponse.parseFrom(response);
            assertThat(subscribed.getError()).isEmpty();
            nats.await(inbox);
            if (nats.publish(
                    subscribed.getAckInbox(),
                    "",
                    Ack.newBuilder().setSubject("orders").setSequence(1).build())) {
                nats.await(inbox);
                succeeded.add("ack");
            }
            UnsubscribeRequest close = UnsubscribeRequest.newBuilder()
                    .setClientId(id)
                    .setSubject("orders")
                    .setInbox(subscribed.getAckInbox())
                    .build();
            request("close subscription", subjects.getSubCloseRequests(), close);
        }

        private byte @Nullable [] request(String name, String subject, MessageLite request) throws IOException {
            String inbox = "_INBOX." + id + "." + ++requests;
            if (!nats.subscribe(inbox) || !nats.publish(subject, inbox, request)) {
                return null;
            }
            succeeded.add(name);
            return nats.await(inbox).bytes();
        }
    }
}
