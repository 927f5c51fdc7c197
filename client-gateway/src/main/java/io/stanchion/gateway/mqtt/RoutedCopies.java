package io.stanchion.gateway.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MqttLinkSubjects;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.ServerSender;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.account.ExportingClient;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.proto.HeaderBlock;
import io.stanchion.proto.Login;
import io.stanchion.proto.mqtt.StorePlace;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Makes and recognizes the copies of an MQTT message that go through the router: one for subscribers, and others for the stores of linked servers and other accounts.
 * Immutable.
 *
 * <p>A subscription with a consumer must ignore the copy of a stored message. But after an import or a republish, the copy may be all that it gets. So a
 * header has a checksum of the cluster, the account and the subject under which the message is stored. If others store the message too,
 * checksums of the subject and of the cluster follow. A link that does not carry the copy for the stores removes these two.
 */
final class RoutedCopies {
    static final String QOS = "Nmqtt-Pub";
    static final String MESSAGE_ID = "Nats-Msg-Id";

    /** The flags of the PUBLISH packet of a retained message, in hexadecimal. A minus precedes them if the payload is empty. */
    static final String RETAINED_FLAGS = "Nmqtt-RFlags";

    /** The QoS and the checksums are the first headers. */
    private static final int MARKS_BYTES_MAX = 80;

    private final Router router;
    private final byte[] place;
    private final String clusterMark;
    private final boolean isStoredHere;

    /** For the streams of this cluster. */
    RoutedCopies(Router router, String cluster, String account) {
        this(router, cluster, account, true);
    }

    /** For the streams of another domain. */
    RoutedCopies(Router router, StorePlace place) {
        this(router, place.getCluster(), place.getAccount(), false);
    }

    private RoutedCopies(Router router, String cluster, String account, boolean isStoredHere) {
        this.isStoredHere = isStoredHere;
        this.router = router;
        this.place = (cluster + " " + account + " ").getBytes(UTF_8);
        this.clusterMark = "." + MqttLinkSubjects.checksum(Subject.of(cluster));
    }

    /** @param messageId lets a stream recognize a repeat; empty for none */
    void route(ApplicationMessage message, String messageId, PublishingClient sender, Consumer<Message> subscribers) {
        Subject subject = message.subject();
        String start = MqttLinkSubjects.HEADER_START + message.qos() + "\r\n";
        String end = (messageId.isEmpty() ? "" : MqttLinkSubjects.ID_HEADER + ":" + messageId + "\r\n") + "\r\n";
        if (message.retain()) {
            tryShare(MqttLinkSubjects.RETAINED, retainedHeaders(message), message);
        }
        String mark = "";
        if (message.qos() > 0) {
            boolean isShared = tryShare(
                    MqttLinkSubjects.MESSAGES, MqttLinkSubjects.headersOfCopy(message.qos(), messageId), message);
            mark = MqttLinkSubjects.STORED_HEADER + ":" + placeMark(subject)
                    + (isShared ? "." + MqttLinkSubjects.checksum(subject) + clusterMark : "") + "\r\n";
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

    private boolean tryShare(Subject prefix, String headers, ApplicationMessage message) {
        Subject subject = Subject.of(prefix.toString() + message.subject());
        if (!router.wantsMqttCopy(subject)) {
            return false;
        }
        String marked = isStoredHere
                ? headers
                : headers.substring(0, headers.length() - "\r\n".length()) + MqttLinkSubjects.STORED_HEADER + ":"
                        + placeMark(subject) + "\r\n\r\n";
        return lend(subject, marked, message, MqttLinkSubjects.SENDER, router::publishOrQueue);
    }

    /** Whether a client of another domain has published the message, and stores it here through a tunnel. The copy is then for other stores. */
    boolean isCopyOfOwnMessage(Message copy) {
        String mark = copy.headers().text(MqttLinkSubjects.STORED_HEADER);
        return !mark.isEmpty() && mark.equals(placeMark(copy.subject()));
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

    /** Whether the streams of this account store the message under its subject. */
    boolean isStored(Message message) {
        HeaderBlock headers = message.headers(MARKS_BYTES_MAX);
        String qos = headers.text(QOS);
        if (!qos.equals("1") && !qos.equals("2")) {
            return false;
        }
        String marks = headers.text(MqttLinkSubjects.STORED_HEADER);
        String origin = marks.split("\\.", -1)[0];
        PublishingClient sender = message.sender();
        if (origin.equals(placeMark(message.subject()))) {
            return true;
        } else if (sender == null || ServerSender.isOriginOf(message)) {
            return false;
        } else if (sender instanceof ExportingClient exporting) {
            return isStoredHere && exporting.bringsMqttCopy(headers); // an imported copy does not cross links
        }
        return (origin.equals(MqttLinkSubjects.IMPORTED) || !sender.login().equals(Login.FOREIGN))
                && MqttLinkSubjects.hasCopy(headers, message.subject())
                && !(isStoredHere && marks.endsWith(clusterMark));
    }

    private String placeMark(Subject subject) {
        return MqttLinkSubjects.checksum(subject, ByteBuffer.wrap(place));
    }
}
