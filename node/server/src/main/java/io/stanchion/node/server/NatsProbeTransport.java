package io.stanchion.node.server;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.external.ExternalNatsConnection;
import io.stanchion.node.config.NodeConfig;
import java.io.IOException;
import java.util.function.Consumer;

/** Probes through the external NATS server. Requests and replies use the subject on which nats-streaming-server sends its heartbeats. */
final class NatsProbeTransport implements ProbeTransport {
    private final ExternalNatsConnection nats;
    private final Subject subject;

    private NatsProbeTransport(ExternalNatsConnection nats, Subject subject) {
        this.nats = nats;
        this.subject = subject;
    }

    /**
     * @param onClosed called with the reason if the NATS server refuses this member permanently
     * @throws IOException if there is no connection
     */
    static NatsProbeTransport connect(NodeConfig config, Receiver receiver, Consumer<String> onClosed)
            throws IOException, InterruptedException {
        String clusterId = config.streaming().clusterId();
        NatsProbeTransport transport = new NatsProbeTransport(
                ExternalNatsConnection.connect(
                        config.streaming().external(), "_NSS-" + clusterId + "-ft", onClosed, config.memory()),
                Subject.of(
                        "_STAN.ft." + clusterId + "." + config.faultTolerance().group()));
        transport.subscribe(receiver);
        return transport;
    }

    private void subscribe(Receiver receiver) {
        String origin = "on " + subject;
        var unused = nats.subscribe(subject, null, SubscriptionScope.SERVICE, message -> {
            if (message.content().readableBytes() <= ProbeCodec.BYTES_MAX) {
                receiver.onMessage(ByteBufUtil.getBytes(message.content()), origin)
                        .ifPresent(this::broadcast);
            }
            return true;
        });
    }

    @Override
    public void broadcast(byte[] bytes) {
        if (nats.isConnected()) {
            nats.publish(new Message(subject, null, 0, Unpooled.wrappedBuffer(bytes)));
        }
    }

    @Override
    public void close() throws InterruptedException {
        nats.close();
    }
}
