package io.stanchion.systemtests.matrix;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.systemtests.fixture.JetStreamFrame;
import io.stanchion.testkit.RawMqttClient;
import io.stanchion.testkit.RawMqttClient.Packet;
import java.io.IOException;

/**
 * What gets the messages of a case. Most receivers read the stream {@code S}, which is at the end of the path. For a remote receiver,
 * that stream is beside the producer, so requests, deliveries and acks take the path.
 */
enum Receiver {
    SUBSCRIBER,
    QUEUE_GROUP,
    MQTT_SESSION,
    STREAM,
    SOURCE,
    PUSH,
    PULL,
    KV_WATCHER,
    REMOTE_SOURCE,
    REMOTE_MIRROR,
    REMOTE_PUSH,
    REMOTE_PULL,
    REMOTE_KV_WATCHER;

    /** No ack deadline passes during a run, so a delivery to the wrong place shows as a loss. */
    private static final String DURABLE = "'durable_name':'C','ack_policy':'explicit','ack_wait':3600000000000";

    /** As the client libraries create it. */
    private static final String WATCHER =
            "'deliver_policy':'last_per_subject','filter_subject':'$KV.B.>','ack_policy':'none',"
                    + "'max_deliver':1,'flow_control':true,'idle_heartbeat':5000000000,'mem_storage':true,'num_replicas':1,"
                    + "'inactive_threshold':3600000000000";

    private static final String PUSHED = ",'deliver_subject':'" + Case.DELIVER_SUBJECT + "'";

    /** A receiver that leaves also loses its connections, which are those of {@link Run#worker}. */
    record Started(Action join, Action leave) {
        Started(Action join) {
            this(join, () -> {});
        }
    }

    boolean isRemote() {
        return name().startsWith("REMOTE");
    }

    boolean isCopy() {
        return this == SOURCE || this == REMOTE_SOURCE || this == REMOTE_MIRROR;
    }

    Started start(Run run) throws IOException {
        String subject = run.tested.arriving();
        return switch (this) {
            case SUBSCRIBER -> new Started(() -> subscribe(run, run.worker.connect(), subject));
            case QUEUE_GROUP ->
                new Started(() -> {
                    subscribe(run, run.worker.connect(), subject + " workers");
                    subscribe(run, run.worker.connect(2), subject + " workers");
                });
            case MQTT_SESSION -> new Started(() -> resumeSession(run));
            case STREAM -> updating(createStream(run, ""), "S", "'subjects':['" + subject + "']", schedules(run));
            case SOURCE, REMOTE_SOURCE, REMOTE_MIRROR -> copy(run);
            case PUSH, REMOTE_PUSH -> {
                createDurable(run, PUSHED);
                yield new Started(() -> subscribeToDeliveries(run));
            }
            case PULL, REMOTE_PULL -> {
                createDurable(run, "");
                yield new Started(() -> pull(run));
            }
            case KV_WATCHER, REMOTE_KV_WATCHER -> watch(run);
        };
    }

    private String captured(Run run) {
        return isRemote() ? run.tested.produced() : run.tested.arriving();
    }

    /** Returns a client in the account of the stream. */
    private Client createStream(Run run, String fields) throws IOException {
        Client owner = (isRemote() ? run.origin : run.destination).connect();
        owner.putStream("CREATE", "S", "'subjects':['" + captured(run) + "']" + schedules(run) + fields);
        run.inspectStream(owner, "S");
        return owner;
    }

    private void createDurable(Run run, String fields) throws IOException {
        Client owner = createStream(run, "");
        owner.createConsumer(Client.API, "S", "C", DURABLE + fields);
        run.inspectConsumer(owner, "S.C");
    }

    /** Any other stream refuses the headers of a scheduled message. */
    private static String schedules(Run run) {
        return run.tested.producer() == Producer.SCHEDULE ? ",'allow_msg_schedules':true" : "";
    }

    private static Started updating(Client owner, String stream, String input, String otherFields) {
        return new Started(
                () -> owner.putStream("UPDATE", stream, input + otherFields),
                () -> owner.putStream("UPDATE", stream, "'subjects':['elsewhere']" + otherFields));
    }

    private Started copy(Run run) throws IOException {
        createStream(run, "");
        Client owner = run.destination.connect();
        run.inspectStream(owner, "COPY");
        String deliver = run.tested.sharing().crossesAccounts() && isRemote() ? Case.DELIVER_PREFIX : "";
        String origin = run.api().equals(Client.API)
                ? "{'name':'S'}"
                : "{'name':'S','external':{'api':'%s','deliver':'%s'}}".formatted(run.api(), deliver);
        if (this == REMOTE_MIRROR) {
            return new Started(
                    () -> owner.putStream("CREATE", "COPY", "'mirror':" + origin),
                    () -> owner.request(Client.API + ".STREAM.DELETE.COPY", "").succeeds());
        }
        owner.putStream("CREATE", "COPY", "'subjects':['elsewhere']");
        return updating(owner, "COPY", "'sources':[" + origin + "]", "");
    }

    private Started watch(Run run) throws IOException {
        String filter = captured(run);
        String transform = filter.startsWith("$KV.")
                ? ""
                : ",'subject_transform':{'src':'%s','dest':'$KV.B.%s'}"
                        .formatted(filter, filter.endsWith("*") ? "$1" : "key");
        createStream(run, ",'max_msgs_per_subject':64,'allow_direct':true" + transform);
        Client client = run.destination.connect();
        return new Started(
                () -> {
                    subscribeToDeliveries(run);
                    client.createConsumer(run.api(), "S", "W", WATCHER + PUSHED);
                },
                () -> client.request(run.api() + ".CONSUMER.DELETE.S.W", "").succeeds());
    }

    private void subscribeToDeliveries(Run run) throws IOException {
        subscribe(run, run.worker.connect(), isRemote() ? run.tested.arriving() : Case.DELIVER_SUBJECT);
    }

    private static void subscribe(Run run, Client client, String subject) throws IOException {
        run.worker.listen(client, subject, frame -> receive(run, client, frame));
    }

    private static void pull(Run run) throws IOException {
        Client client = run.worker.connect();
        String inbox = Client.newInbox();
        Action pull = () -> client.send(run.api() + ".CONSUMER.MSG.NEXT.S.C", inbox, "{'batch':100}");
        run.worker.listen(client, inbox, frame -> {
            if (frame.status().equals("409 Leadership Change")) {
                pull.run();
            } else {
                receive(run, client, frame);
            }
        });
        pull.run();
    }

    /** An empty message is an ack, an answer to flow control, and the response to a request. */
    private static void receive(Run run, Client client, JetStreamFrame frame) throws IOException {
        if (!frame.status().startsWith("100")) {
            run.record(Observation.of("received", frame));
        }
        if (!frame.reply().isEmpty()) {
            client.send(frame.reply(), "", "");
        }
    }

    /** Subscribes after each connect, as most devices do. That also brings the retained messages. */
    private static void resumeSession(Run run) throws IOException {
        RawMqttClient device = run.worker.connectMqtt(RawMqttClient.PERSISTENT, "receiver");
        device.subscribe(run.tested.arriving().replace('.', '/').replace('*', '+'), 1);
        Packet packet = device.read();
        for (; packet.isPublish(); packet = device.read()) {
            receive(run, device, packet);
        }
        assertThat(packet).hasToString("SUBACK 1 01");
        run.worker.onPoll(() -> {
            while (device.hasInput()) {
                receive(run, device, device.read());
            }
        });
    }

    private static void receive(Run run, RawMqttClient device, Packet packet) throws IOException {
        run.record(Observation.of(packet));
        if (packet.qos() == 1) {
            device.send(RawMqttClient.PUBACK, packet.id()).flush();
        }
    }
}
