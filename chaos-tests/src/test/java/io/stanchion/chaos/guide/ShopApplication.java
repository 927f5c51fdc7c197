package io.stanchion.chaos.guide;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nats.client.Connection;
import io.nats.client.ConsumerContext;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.PublishOptions;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.KeyValueConfiguration;
import io.nats.client.api.MessageInfo;
import io.nats.client.api.Mirror;
import io.nats.client.api.ObjectStoreConfiguration;
import io.nats.client.api.PublishAck;
import io.nats.client.api.RetentionPolicy;
import io.nats.client.api.Source;
import io.nats.client.api.StreamConfiguration;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** An application with a stream, copies of it, a work queue, a bucket and an object. It remembers what any cluster has confirmed to it. */
final class ShopApplication implements AutoCloseable {
    private static final int KEYS = 7;
    private static final byte[] CATALOG = "catalog ".repeat(50_000).getBytes(UTF_8);

    private Connection connection;
    private ConsumerContext billing;
    private ConsumerContext worker;
    private String firstOrder = "";
    private volatile long orders;

    void connect(int port) throws IOException, InterruptedException {
        connection = Nats.connect(Options.builder()
                .server("nats://127.0.0.1:" + port)
                .connectionName("shop")
                .connectionTimeout(TIMEOUT)
                .build());
        billing = null;
    }

    long orders() {
        return orders;
    }

    private static StreamConfiguration.Builder stream(String name) {
        return StreamConfiguration.builder().name(name).replicas(3);
    }

    /** Can be repeated. */
    void install() throws Exception {
        JetStreamManagement streams = connection.jetStreamManagement();
        streams.addStream(stream("ORDERS")
                .subjects("orders")
                .duplicateWindow(Duration.ofHours(1))
                .build());
        streams.addStream(stream("JOBS")
                .subjects("jobs")
                .retentionPolicy(RetentionPolicy.WorkQueue)
                .build());
        streams.addStream(stream("ARCHIVE")
                .sources(Source.builder().name("ORDERS").build())
                .duplicateWindow(Duration.ofMillis(100))
                .build());
        streams.addStream(stream("REPLICA")
                .mirror(Mirror.builder().name("ORDERS").build())
                .build());
        streams.addOrUpdateConsumer(
                "ORDERS", ConsumerConfiguration.builder().durable("billing").build());
        streams.addOrUpdateConsumer(
                "JOBS",
                ConsumerConfiguration.builder()
                        .durable("worker")
                        .ackWait(Duration.ofSeconds(5))
                        .build());
        connection
                .keyValueManagement()
                .create(KeyValueConfiguration.builder()
                        .name("stock")
                        .replicas(3)
                        .build());
        connection
                .objectStoreManagement()
                .create(ObjectStoreConfiguration.builder("files").replicas(3).build());
        connection.objectStore("files").put("catalog", CATALOG);
    }

    /** Each sequence and each delivery must follow the previous one, on whichever cluster that was. */
    void order() throws Exception {
        openConsumers();
        long order = orders + 1;
        assertThat(publish(order).getSeqno()).isEqualTo(order);
        assertThat(connection.keyValue("stock").put("item" + order % KEYS, order))
                .isEqualTo(order);
        Message bill = billing.next(TIMEOUT);
        assertThat(bill.metaData().streamSequence()).isEqualTo(order);
        bill.ackSync(TIMEOUT);
        connection.jetStream().publish("jobs", bill.getData());
        takeJob(bill.getData()).ackSync(TIMEOUT);
        firstOrder = order == 1 ? describeFirstOrder() : firstOrder;
        orders = order;
    }

    private void openConsumers() throws IOException, JetStreamApiException {
        if (billing == null) {
            worker = connection.getConsumerContext("JOBS", "worker");
            billing = connection.getConsumerContext("ORDERS", "billing");
        }
    }

    private PublishAck publish(long order) throws IOException, JetStreamApiException {
        String id = Long.toString(order);
        return connection
                .jetStream()
                .publish(
                        "orders",
                        id.getBytes(UTF_8),
                        PublishOptions.builder().messageId(id).build());
    }

    private Message takeJob(byte[] expected) throws Exception {
        Message job = worker.next(TIMEOUT);
        assertThat(job.getData()).isEqualTo(expected);
        return job;
    }

    private String describeFirstOrder() throws IOException, JetStreamApiException {
        MessageInfo message = connection.jetStreamManagement().getMessage("ORDERS", 1);
        return message.getTime() + " " + message.getHeaders().getFirst("Nats-Msg-Id");
    }

    void stopInTheMiddleOfAJob() throws Exception {
        connection.jetStream().publish("jobs", CATALOG);
        takeJob(CATALOG);
        close();
    }

    void assertContinuesAt(int port) throws Exception {
        connect(port);
        await().ignoreExceptions().untilAsserted(this::openConsumers);
        takeJob(CATALOG).ackSync(TIMEOUT);
        assertThat(describeFirstOrder()).isEqualTo(firstOrder);
        assertThat(publish(orders).isDuplicate())
                .as("a retry of the last publish is a duplicate")
                .isTrue();
        order();
        await().ignoreExceptions()
                .untilAsserted(this::assertStored); // replicas of nats-server answer direct gets while they catch up
    }

    private void assertStored() throws Exception {
        for (long order = orders; order > orders - KEYS; order--) {
            assertThat(connection.keyValue("stock").get("item" + order % KEYS).getValueAsLong())
                    .isEqualTo(order);
        }
        ByteArrayOutputStream catalog = new ByteArrayOutputStream();
        connection.objectStore("files").get("catalog", catalog);
        assertThat(catalog.toByteArray()).isEqualTo(CATALOG);
        JetStreamManagement streams = connection.jetStreamManagement();
        for (String stream : List.of("ORDERS", "ARCHIVE", "REPLICA")) {
            assertThat(streams.getStreamInfo(stream).getStreamState().getMsgCount())
                    .as(stream)
                    .isEqualTo(orders);
            assertThat(streams.getMessage(stream, orders).getData())
                    .as(stream)
                    .asString(UTF_8)
                    .isEqualTo(Long.toString(orders));
        }
    }

    @Override
    public void close() throws InterruptedException {
        if (connection != null) {
            connection.close();
        }
    }
}
