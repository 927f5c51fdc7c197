package com.example;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.RuntimeVersion;
import com.google.protobuf.StringValue;
import io.nats.client.Connection;
import io.nats.client.NKey;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.api.KeyValueConfiguration;
import io.stanchion.embedded.Stanchion;
import io.stanchion.embedded.StanchionCluster;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(300)
class ProtobufTest {
    /** The nodes use their own Protobuf and gRPC. Their secret and the nkey also need their own Bouncy Castle. */
    @Test
    void shouldStoreAMessageOfProtobuf4InASecuredCluster() throws Exception {
        assertEquals(4, RuntimeVersion.MAJOR);
        NKey user = NKey.createUser(null);
        String config = """
                authorization { users: [{ nkey: %s }] }
                streaming {
                  encryption_key: "a key that is only for this test"
                  cluster { secret: "a secret that is only for this test" }
                }
                """.formatted(new String(user.getPublicKey()));

        try (var cluster = StanchionCluster.start(3, node -> node.jetStream().config(config));
                Connection nats = Nats.connect(Options.builder()
                        .server(cluster.clientUrl())
                        .connectionTimeout(Duration.ofMinutes(1))
                        .authHandler(Nats.staticCredentials(null, user.getSeed()))
                        .build())) {
            StringValue order = StringValue.of("first");
            nats.keyValueManagement()
                    .create(KeyValueConfiguration.builder("orders").build());
            nats.keyValue("orders").put("1", order.toByteArray());

            assertEquals(
                    order,
                    StringValue.parseFrom(nats.keyValue("orders").get("1").getValue()));
        }
    }

    @Test
    void shouldLogThroughSlf4j1() throws Exception {
        PrintStream original = System.err;
        ByteArrayOutputStream log = new ByteArrayOutputStream();
        System.setErr(new PrintStream(log, true, UTF_8));
        try {
            Stanchion.builder().start().close();
        } finally {
            System.setErr(original);
        }

        assertTrue(log.toString(UTF_8).contains("Server is ready"), log.toString(UTF_8));
    }
}
