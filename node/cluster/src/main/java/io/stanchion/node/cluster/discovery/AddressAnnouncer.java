package io.stanchion.node.cluster.discovery;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MessageBus;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.node.config.type.HostPort;
import io.stanchion.proto.peer.NodeReport;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Exchanges addresses through an external NATS server. Any client of that server could publish one, so an address is only a hint where to
 * connect: nothing is believed before the TLS handshake there has succeeded. Thread-safe.
 */
final class AddressAnnouncer {
    private static final int MESSAGE_BYTES_MAX = 320;
    private static final Pattern MESSAGE = Pattern.compile("([A-Za-z0-9_.:%\\[\\]-]+) ([0-9a-f-]+)");

    private final MessageBus nats;
    private final Subject subject;
    private final Sender self;
    private final AddressHints<Sender> senders = new AddressHints<>();

    /** @param directoryId tells apart nodes with the same address, such as containers on different machines */
    record Sender(HostPort address, String directoryId) {}

    /** Subscribes for as long as the connection lasts. */
    AddressAnnouncer(MessageBus nats, String clusterId, Sender self) {
        this.nats = nats;
        this.subject = Subject.of("_STAN.raft." + clusterId + ".discover");
        this.self = self;
        var unused = nats.subscribe(subject, null, SubscriptionScope.NODE, this::onMessage);
    }

    private boolean onMessage(Message message) {
        ByteBuf content = message.content();
        if (content.readableBytes() <= MESSAGE_BYTES_MAX) {
            Matcher parts = MESSAGE.matcher(content.toString(StandardCharsets.US_ASCII));
            if (parts.matches() && !parts.group(2).equals(self.directoryId())) {
                HostPort.parse(parts.group(1))
                        .filter(address -> !address.host().isEmpty() && address.port() > 0)
                        .ifPresent(address -> senders.add(new Sender(address, parts.group(2)), System.nanoTime()));
            }
        }
        return true;
    }

    /** Publishes the address of this node. Returns false if there is no connection. */
    boolean announce() {
        byte[] content = (self.address() + " " + self.directoryId()).getBytes(StandardCharsets.US_ASCII);
        return nats.isConnected() && nats.publish(new Message(subject, null, 0, Unpooled.wrappedBuffer(content)));
    }

    /** The addresses that others have announced recently. */
    Set<HostPort> addresses(long nowNanos) {
        return senders.current(nowNanos).stream().map(Sender::address).collect(Collectors.toSet());
    }

    /**
     * A sender that this node has not met may belong to a cluster, and a second one would serve the same clients.
     *
     * @param met the reports of the nodes that this node has met
     * @return what keeps this node from founding a cluster, in a few words; empty if it has met all senders
     */
    String obstacleToFounding(List<NodeReport> met, long nowNanos) {
        if (senders.isIncomplete(nowNanos)) {
            return "founding no cluster while there is a flood of addresses on " + subject
                    + "; deny that subject to clients";
        }
        Set<String> directoryIds = met.stream().map(NodeReport::getDirectoryId).collect(Collectors.toSet());
        return senders.current(nowNanos).stream()
                .filter(sender -> !directoryIds.contains(sender.directoryId()))
                .map(sender -> sender.address().toString())
                .min(Comparator.naturalOrder())
                .map(address -> "founding no cluster while a node that announces " + address + " on the NATS network"
                        + " cannot be reached there; all nodes need the same secret, an open peer port, and an"
                        + " address of their own (-cluster_advertise)")
                .orElse("");
    }
}
