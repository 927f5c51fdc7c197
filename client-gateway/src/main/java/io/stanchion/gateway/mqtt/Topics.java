package io.stanchion.gateway.mqtt;

import com.google.protobuf.UnsafeByteOperations;
import io.stanchion.gateway.core.Subject;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Translates between the topics of MQTT and the subjects of NATS. A level is a token, an empty level is {@code /}, and a dot is {@code //}. */
public final class Topics {
    /** The subjects on which sessions receive their messages. MQTT clients cannot use them. */
    static final String INTERNAL = "$MQTT.";

    private static final Subject INTERNAL_PREFIX = Subject.of(INTERNAL);

    private Topics() {}

    /** Returns null if the topic has a wildcard, or a character that a subject cannot have. */
    public static @Nullable Subject toSubject(String topic) {
        return hasWildcard(topic) ? null : translate(topic);
    }

    /** Returns null if the filter is invalid. The pattern of {@code a/#} does not match {@code a}, see {@link #parentOf}. */
    static @Nullable Subject toPattern(String filter) {
        for (String level : filter.split("/", -1)) {
            if (level.length() > 1 && hasWildcard(level)) {
                return null;
            }
        }
        Subject pattern = translate(filter.replace('+', '*').replace('#', '>'));
        return pattern != null && pattern.isPattern() && !isInternal(pattern) ? pattern : null;
    }

    private static boolean hasWildcard(String text) {
        return text.indexOf('+') >= 0 || text.indexOf('#') >= 0;
    }

    /** Whether a message or a will may have this subject, after mappings. */
    public static boolean isPublishable(Subject subject) {
        return subject.isOneArgument() && !isInternal(subject);
    }

    public static boolean isInternal(Subject subject) {
        return subject.startsWith(INTERNAL_PREFIX);
    }

    /** White space would end the subject in a line of the NATS protocol, and let the rest pass as another operation. */
    private static @Nullable Subject translate(String topic) {
        StringBuilder subject = new StringBuilder(topic.length() + 2);
        boolean isLevelEmpty = true;
        for (int i = 0; i < topic.length(); i++) {
            char c = topic.charAt(i);
            switch (c) {
                case 0, ' ', '\t', '\n', '\r', '\f', 0x7f -> {
                    return null;
                }
                case '/' -> subject.append(isLevelEmpty ? "/." : ".");
                case '.' -> subject.append("//");
                default -> subject.append(c);
            }
            isLevelEmpty = c == '/';
        }
        return topic.isEmpty()
                ? null
                : Subject.of(subject.append(isLevelEmpty ? "/" : "").toString());
    }

    /** Returns null if the topic would be invalid. A client must close its connection when it receives such a topic. */
    static byte @Nullable [] toTopic(Subject subject) {
        byte[] from = subject.array();
        byte[] topic = new byte[from.length];
        int length = 0;
        int next = 0;
        while (next < from.length) {
            byte b = from[next++];
            if (b == 0 || b == '+' || b == '#') {
                return null;
            } else if (b != '/') {
                topic[length++] = b == '.' ? (byte) '/' : b;
            } else if (next < from.length && from[next] == '/') {
                topic[length++] = '.';
                next++;
            }
        }
        boolean isValid = length > 0
                && length <= 0xffff
                && UnsafeByteOperations.unsafeWrap(topic).isValidUtf8();
        return isValid ? Arrays.copyOf(topic, length) : null;
    }

    static boolean endsWithRest(Subject pattern) {
        int last = pattern.length() - 1;
        return pattern.byteAt(last) == '>' && (last == 0 || pattern.byteAt(last - 1) == '.');
    }

    /** The filter {@code a/#} also matches the topic {@code a}. Returns the pattern for that; null for other filters. */
    static @Nullable Subject parentOf(Subject pattern) {
        return pattern.length() > 1 && endsWithRest(pattern)
                ? Subject.copyOf(pattern.array(), 0, pattern.length() - 2)
                : null;
    }

    /** A filter that begins with a wildcard matches no topic that begins with {@code $} (MQTT-4.7.2-1). */
    static boolean isHidden(Subject subject, Subject pattern) {
        return subject.byteAt(0) == '$' && pattern.byteAt(0) != '$';
    }
}
