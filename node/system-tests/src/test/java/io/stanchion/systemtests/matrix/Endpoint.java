package io.stanchion.systemtests.matrix;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.systemtests.fixture.ComparedServer;
import io.stanchion.systemtests.fixture.JetStreamFrame;
import io.stanchion.systemtests.fixture.RawNatsClient.RawMessage;
import io.stanchion.systemtests.matrix.Hop.Site;
import io.stanchion.testkit.RawMqttClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.stream.Stream;

/** Connections in one account of one site, which are polled and closed together. Used by one thread at a time. */
final class Endpoint {
    private static final int SERVER_UNAVAILABLE = 3;

    private final Network network;
    private final Site site;
    private final int node;
    private final String account;
    private final List<Action> polls = new ArrayList<>();
    private final List<Action> closers = new ArrayList<>();

    interface Listener {
        void onFrame(JetStreamFrame frame) throws IOException;
    }

    Endpoint(Network network, Site site, int node, String account) {
        this.network = network;
        this.site = site;
        this.node = node;
        this.account = account;
    }

    int port() {
        return network.port(site, node);
    }

    Client connect() throws IOException {
        return connect(node);
    }

    Client connect(int otherNode) throws IOException {
        Client client = network.connect(site, otherNode, account);
        closers.add(client::close);
        return client;
    }

    /** The fields are the client ID, and the topic and the payload of a will. */
    RawMqttClient connectMqtt(int flags, String... fields) throws IOException {
        for (int attempt = 1; ; attempt++) {
            RawMqttClient device = new RawMqttClient(network.mqttPort(site, node));
            closers.add(device::close);
            device.connect(
                    flags | RawMqttClient.LOGIN,
                    Stream.concat(Stream.of(fields), Stream.of(account, ComparedServer.PASSWORD))
                            .toArray(String[]::new));
            int code = device.read().id() & 0xff;
            if (code != SERVER_UNAVAILABLE || attempt == Client.ATTEMPTS) {
                assertThat(code).as("the return code of CONNACK").isZero();
                return device;
            }
        }
    }

    /** The listener runs in {@link #poll}. */
    void listen(Client client, String subject, Listener listener) throws IOException {
        BlockingQueue<RawMessage> queue = client.nats().subscribe(subject);
        client.nats().roundTrip();
        onPoll(() -> {
            while (!queue.isEmpty()) {
                listener.onFrame(JetStreamFrame.of(queue.remove()));
            }
        });
    }

    void onPoll(Action action) {
        polls.add(action);
    }

    void poll() throws IOException {
        for (Action poll : polls) {
            poll.run();
        }
    }

    void disconnect() throws IOException {
        for (Action closer : closers) {
            closer.run();
        }
        closers.clear();
        polls.clear();
    }
}
