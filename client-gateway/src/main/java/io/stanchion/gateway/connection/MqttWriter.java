package io.stanchion.gateway.connection;

import io.netty.buffer.ByteBuf;
import io.stanchion.gateway.core.JetStreamDelivery;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MessagePage;
import io.stanchion.gateway.mqtt.MqttSession;
import io.stanchion.gateway.wire.ConnectOptions;
import org.jspecify.annotations.Nullable;

/** The output of an MQTT client. Routed messages go to its session. Owned by the connection's event loop. */
final class MqttWriter extends ClientWriter {
    private final ConnectionStats stats;

    /** Null before CONNACK, which must be the first packet. */
    private @Nullable MqttSession session;

    MqttWriter(
            ConnectionIdentity name,
            EventLoopContext loopContext,
            OutboundBuffer outbound,
            ConnectionStats stats,
            ProtocolTrace trace) {
        super(name, new ConnectOptions(), loopContext, outbound, stats, trace);
        this.stats = stats;
    }

    void deliverTo(MqttSession accepted) {
        session = accepted;
    }

    /** MQTT has nothing like INFO and -ERR. */
    @Override
    void write(byte[] line) {}

    @Override
    void write(Message message, ClientSubscription subscription) {
        if (session != null) {
            session.subscriptions().onRouted(message, subscription.sid());
        }
    }

    @Override
    void write(MessagePage page, ClientSubscription subscription) {
        page.forEach(message -> write(JetStreamDelivery.forClient(message), subscription));
    }

    void writePublish(byte[] head, ByteBuf content, int payloadBytes) {
        loopContext().traffic().outMessages.add(1);
        loopContext().traffic().outBytes.add(payloadBytes);
        stats.onSent(1, payloadBytes);
        outbound().appendPacket(head, content, payloadBytes);
    }
}
