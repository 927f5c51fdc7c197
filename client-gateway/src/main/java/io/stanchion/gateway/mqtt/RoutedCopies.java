package io.stanchion.gateway.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MqttLinkSubjects;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.ServerSender;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.proto.HeaderBlock;
import io.stanchion.proto.Login;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.zip.CRC32C;

/**
 * Makes and recognizes the copies of an MQTT message that go through the router: one for subscribers, and others for the stores of linked servers.
 * Immutable.
 *
 * <p>A subscription with a consumer must ignore the copy of a stored message. But after an import or a republish, the copy is all that it gets. So a
 * header has a checksum of the cluster, the account and the subject under which the message is stored. If linked servers store the message too,
 * checksums of the subject and of the cluster follow. A link that does not carry the copy for the stores removes these two.
 */
final class RoutedCopies {
    static final String QOS = "Nmqtt-Pub";
    static final String MESSAGE_ID = "Nats-Msg-Id";

    /** The flags of the PUBLISH packet of a retained message, in hexadecimal. A minus precedes them if the payload is empty. */
    static final String RETAINED_FLAGS = "Nmqtt-RFlags";

    /** The QoS and the checksums are the first headers. */
    private static final int MARKS_BYTES_MAX = 80;

    private static final byte[] ANY_PLACE = {};

    private final Router router;
    private final byte[] place;
    private final String clusterMark;

    RoutedCopies(Router router, String cluster, String account) {
        this.router = router;
        this.place = (cluster + " " + account + " ").getBytes(UTF_8);
        this.clusterMark = "." + checksum(ANY_PLACE, Subject.of(cluster));
    }

    /** @param messageId lets a stream recognize a repeat; empty for none */
    void route(ApplicationMessage message, String messageId, PublishingClient sender, Consumer<Message> subscribers) {
        Subject subject = message.subject();
        String start = MqttLinkSubjects.HEADER_START + message.qos() + "\r\n";
        String end = (messageId.isEmpty() ? "" : MESSAGE_ID + ":" + messageId + "\r\n") + "\r\n";
        if (message.retain()) {
            tryShare(MqttLinkSubjects.RETAINED, retainedHeaders(message), message);
        }
        String mark = "";
        if (message.qos() > 0) {
            boolean isShared = tryShare(MqttLinkSubjects.MESSAGES, start + end, message);
            mark = MqttLinkSubjects.STORED_HEADER + ":" + checksum(place, subject)
                    + (isShared ? "." + checksum(ANY_PLACE, subject) + clusterMark : "") + "\r\n";
        }
        lend(subject, start + mark + end, message, sender, copy -> {
            subscribers.accept(copy);
            return true;
        });
    }

    private static String retainedHeaders(ApplicationMessage message) {
        byte[] topic = Topics.toTopic(message.subject());
        return "NATS/1.0\r\nNmqtt-RTopic:" + (topic == null ? "" : new String(topic, UTF_8)) + "\r\n" + RETAINED_FLAGS
                + (message.payloadBytes() == 0 ? ":-" : ":") + (message.qos() << 1 | Packets.RETAIN) + "\r\n\r\n";
    }

    /** A stream counts too, because a linked nats-server can keep its MQTT state in this cluster. */
    private boolean tryShare(Subject prefix, String headers, ApplicationMessage message) {
        Subject subject = Subject.of(prefix.toString() + message.subject());
        return router.reachesLinkOrStream(subject)
                && lend(subject, headers, message, MqttLinkSubjects.SENDER, router::publishOrQueue);
    }

    private static boolean lend(
            Subject subject,
            String headers,
            ApplicationMessage message,
            PublishingClient sender,
            Predicate<Message> receiver) {
        byte[] head = headers.getBytes(UTF_8);
        ByteBuf content = message.newContent(head);
        try {
            return receiver.test(new Message(subject, null, head.length, content, null, sender));
        } finally {
            content.release();
        }
    }

    /** Whether this account of this cluster stores the message under its subject. */
    boolean isStored(Message message) {
        HeaderBlock headers = message.headers(MARKS_BYTES_MAX);
        String qos = headers.text(QOS);
        if (!qos.equals("1") && !qos.equals("2")) {
            return false;
        }
        String[] marks = headers.text(MqttLinkSubjects.STORED_HEADER).split("\\.", -1);
        PublishingClient sender = message.sender();
        if (marks[0].equals(checksum(place, message.subject()))) {
            return true;
        } else if (sender == null
                || sender instanceof ServerSender
                || sender.login().equals(Login.FOREIGN)) {
            return false;
        }
        return marks[0].isEmpty() // from nats-server, which always shares
                || (marks.length == 3
                        && marks[1].equals(checksum(ANY_PLACE, message.subject()))
                        && !clusterMark.equals("." + marks[2]));
    }

    private static String checksum(byte[] place, Subject subject) {
        CRC32C checksum = new CRC32C();
        checksum.update(place);
        checksum.update(subject.array());
        return Long.toHexString(checksum.getValue());
    }
}
