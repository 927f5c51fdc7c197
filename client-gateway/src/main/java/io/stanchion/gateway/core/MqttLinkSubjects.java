package io.stanchion.gateway.core;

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
}
