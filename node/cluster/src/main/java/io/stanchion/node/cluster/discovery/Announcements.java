package io.stanchion.node.cluster.discovery;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MessageBus;
import io.stanchion.gateway.core.Scope;
import io.stanchion.gateway.core.Subject;
import io.stanchion.node.config.type.HostPort;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/**
 * Exchanges addresses through an external NATS server. Any client of that server could publish one, so an address is only a hint where to
 * connect: nothing is believed before the TLS handshake there has succeeded. Thread-safe.
 */
final class Announcements {
    private static final int ADDRESS_BYTES_MAX = 270;
    private static final Pattern ADDRESS = Pattern.compile("[A-Za-z0-9_.:%\\[\\]-]+");

    private final MessageBus nats;
    private final Subject subject;
    private final byte[] ownAddress;
    private final Hints hints;

    /** Subscribes for as long as the connection lasts. */
    Announcements(MessageBus nats, String clusterId, HostPort own, Hints hints) {
        this.nats = nats;
        this.subject = Subject.of("_STAN.raft." + clusterId + ".discover");
        this.ownAddress = own.toString().getBytes(StandardCharsets.US_ASCII);
        this.hints = hints;
        var unused = nats.subscribe(subject, null, Scope.NODE, this::onMessage);
    }

    private boolean onMessage(Message message) {
        ByteBuf content = message.content();
        if (content.readableBytes() <= ADDRESS_BYTES_MAX) {
            String text = content.toString(StandardCharsets.US_ASCII);
            HostPort.parse(text)
                    .filter(address ->
                            ADDRESS.matcher(text).matches() && !address.host().isEmpty() && address.port() > 0)
                    .ifPresent(address -> hints.add(address, System.nanoTime()));
        }
        return true;
    }

    /** Publishes the address of this node. Returns false if there is no connection. */
    boolean announce() {
        return nats.isConnected() && nats.publish(new Message(subject, null, 0, Unpooled.wrappedBuffer(ownAddress)));
    }
}
