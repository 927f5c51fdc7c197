package io.stanchion.systemtests.matrix;

import io.stanchion.systemtests.fixture.ComparedServer;
import io.stanchion.systemtests.fixture.JsonReply;
import io.stanchion.systemtests.fixture.RawNatsClient;
import io.stanchion.testkit.RawMqttClient;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;

/** What causes the messages of a case. Each message carries a label, which names the step that has produced it. */
enum Producer {
    CLIENT,
    /** A client that gives a reply subject. The answers are compared too. */
    REQUEST,
    KV_PUT,
    MQTT_QOS_0,
    MQTT_QOS_1,
    MQTT_QOS_2,
    /** With QoS 1. */
    MQTT_RETAINED,
    /** With QoS 1. */
    MQTT_WILL,
    REPUBLISH,
    /** A scheduled message stays in its stream, so that stream republishes it. */
    SCHEDULE,
    ADVISORY,
    SYSTEM_EVENT;

    interface Started {
        void produce(String label) throws IOException;
    }

    boolean isClient() {
        return compareTo(REPUBLISH) < 0;
    }

    boolean isMqtt() {
        return name().startsWith("MQTT");
    }

    Started start(Run run) throws IOException {
        Client client = run.origin.connect();
        return switch (this) {
            case CLIENT -> label -> client.send("data." + label, "", label, "Color: red");
            case REQUEST -> requests(run, client, "data.");
            case KV_PUT -> requests(run, client, run.putPrefix() + "$KV.B.");
            case MQTT_QOS_0 -> publishes(run, 0, 0);
            case MQTT_QOS_1 -> publishes(run, 1, 0);
            case MQTT_QOS_2 -> publishes(run, 2, 0);
            case MQTT_RETAINED -> publishes(run, 1, RawMqttClient.RETAIN);
            case MQTT_WILL ->
                label -> run.origin
                        .connectMqtt(
                                RawMqttClient.CLEAN | RawMqttClient.WILL | RawMqttClient.WILL_QOS_1,
                                label,
                                "data/" + label,
                                label)
                        .close();
            case REPUBLISH -> {
                createStream(client);
                yield label ->
                        client.request("in." + label, label, "Color: red").succeeds();
            }
            case SCHEDULE -> {
                createStream(client);
                yield label -> schedule(client, label);
            }
            case ADVISORY -> {
                createStream(client);
                yield label -> client.createConsumer(Client.API, "P", label, "'durable_name':'" + label + "'");
            }
            case SYSTEM_EVENT -> label -> logIn(run, label);
        };
    }

    private static Started requests(Run run, Client client, String prefix) throws IOException {
        String inbox = Client.newInbox() + ".";
        run.origin.listen(
                client,
                inbox + "*",
                answer -> run.record(Observation.ofAnswer(answer.subject().substring(inbox.length()), answer)));
        return label -> client.send(prefix + label, inbox + label, label);
    }

    private static Started publishes(Run run, int qos, int flags) throws IOException {
        RawMqttClient device = run.origin.connectMqtt(RawMqttClient.CLEAN, "producer");
        AtomicInteger ids = new AtomicInteger();
        return label -> {
            int id = ids.incrementAndGet();
            device.publish("data/" + label, label, qos, flags, id).flush();
            if (qos == 1) {
                device.expect("PUBACK " + id);
            } else if (qos == 2) {
                device.expect("PUBREC " + id);
                device.send(RawMqttClient.PUBREL, id).expect("PUBCOMP " + id);
            }
        };
    }

    private static void createStream(Client client) throws IOException {
        client.putStream(
                "CREATE",
                "P",
                "'subjects':['in.*','plan.*'],'allow_msg_schedules':true,'republish':{'src':'in.*','dest':'data.$1'}");
    }

    private static void schedule(Client client, String label) throws IOException {
        client.request(
                        "plan." + label,
                        label,
                        "Nats-Schedule: @at 2020-01-01T00:00:00Z",
                        "Nats-Schedule-Target: in." + label)
                .succeeds();
        client.awaitSuccess(Client.API + ".STREAM.MSG.GET.P", "{'last_by_subj':'in." + label + "'}");
    }

    private static void logIn(Run run, String label) throws IOException {
        try (RawNatsClient client = RawNatsClient.silent(run.origin.port())) {
            client.send(JsonReply.quoted("CONNECT {'user':'%s','pass':'%s','name':'%s'}"
                    .formatted(run.tested.watchedAccount(), ComparedServer.PASSWORD, label)));
            client.roundTrip();
        }
    }
}
