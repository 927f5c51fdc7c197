package io.stanchion.gateway.core;

import io.stanchion.proto.HeaderBlock;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The subjects on which linked servers exchange the MQTT messages that each of them stores. Permissions name the subject behind the prefix. So no
 * client receives such a copy, and no link receives what a client publishes there.
 */
public final class MqttLinkSubjects {
    /** For messages with QoS 1 or 2. */
    public static final Subject MESSAGES = Subject.of("$MQTT.msgs.");

    public static final Subject RETAINED = Subject.of("$MQTT.rmsgs.");

    /** Sends the copies of this cluster. No client has this login. */
    public static final PublishingClient SENDER = PublishingClient.remote("$MQTT");

    /** The header that tells where a message is stored. What follows a dot in its value says that linked servers store it too. */
    public static final String STORED_HEADER = "Nmqtt-Stored";

    /** The QoS follows. */
    public static final String HEADER_START = "NATS/1.0\r\nNmqtt-Pub:";

    private MqttLinkSubjects() {}

    public static boolean contains(Subject subject) {
        return subject.length() > 0
                && subject.byteAt(0) == '$'
                && (subject.startsWith(MESSAGES) || subject.startsWith(RETAINED));
    }

    /** The subject behind the prefix; null if there is no such prefix. */
    public static @Nullable Subject publishedIn(Subject subject) {
        if (!contains(subject)) {
            return null;
        }
        int start = (subject.startsWith(MESSAGES) ? MESSAGES : RETAINED).length();
        return Subject.copyOf(subject.array(), start, subject.length() - start);
    }

    public static boolean isFromThisCluster(Message message) {
        return SENDER.equals(message.sender());
    }

    /** The subject of the copy, if an MQTT client has published this message with QoS 1 or 2; otherwise null. */
    public static @Nullable Subject copyOf(Message message) {
        int length = HEADER_START.length();
        if (message.headerBytes() <= length
                || message.headerBytes() > HeaderBlock.STORED_BYTES_MAX
                || message.reply() != null) {
            return null;
        }
        int start = message.content().readerIndex();
        for (int i = length - 1; i >= 0; i--) {
            if (message.content().getByte(start + i) != HEADER_START.charAt(i)) {
                return null;
            }
        }
        return message.content().getByte(start + length) == '0' || contains(message.subject())
                ? null
                : Subject.of(MESSAGES.toString() + message.subject());
    }

    /** The headers for a message that goes where its {@link #copyOf copy} cannot follow. All MQTT subscribers there get it with QoS 0. */
    public static HeaderBlock headersWithoutCopy(Message message) {
        HeaderBlock headers = message.headers();
        String origin = headers.text(STORED_HEADER).split("\\.", -1)[0];
        List<String> lines =
                new ArrayList<>(headers.without(STORED_HEADER + ":").lines());
        lines.add(Math.min(1, lines.size()), STORED_HEADER + ":" + (origin.isEmpty() ? "-" : origin));
        return headers.withOnly(lines);
    }
}
