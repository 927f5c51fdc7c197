package io.stanchion.gateway.core;

import io.netty.buffer.ByteBuf;
import io.stanchion.proto.HeaderBlock;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The subjects on which linked servers and accounts exchange copies of the MQTT messages that each of them stores. Permissions name the subject
 * behind the prefix, so they apply to that subject too.
 *
 * <p>Also the subjects of the tunnels through which a node uses the MQTT streams of another domain. Only servers send and receive on them.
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

    /** Names one publish with QoS 2. As {@code Nats-Msg-Id}, it would make a stream drop each message that is derived from this one. */
    public static final String ID_HEADER = "Nmqtt-Id";

    /** The first part of {@link #STORED_HEADER} after a service import. */
    public static final String IMPORTED = "+";

    /** The frames to the node that has opened a tunnel. Its inbox follows. */
    public static final Subject TUNNEL_INBOX = Subject.of("$MQTT.tunnel.");

    private static final Subject JETSTREAM = Subject.of("$JS.");
    private static final Subject TUNNEL_API = Subject.of(".API.MQTT.TUNNEL");
    private static final Subject ROOT = Subject.of("$MQTT.");

    private MqttLinkSubjects() {}

    /** Whether a pattern names the first token of these subjects. A wildcard there may cover them by accident. */
    public static boolean areNamedBy(Subject pattern) {
        return pattern.startsWith(ROOT);
    }

    public static boolean contains(Subject subject) {
        return subject.length() > 0
                && subject.byteAt(0) == '$'
                && (subject.startsWith(MESSAGES) || subject.startsWith(RETAINED));
    }

    /**
     * The frames to the domain that has the streams. The subject is part of its API, so the permissions for that API apply on every hop.
     *
     * @param domain empty for a JetStream without a domain
     */
    public static Subject tunnelTo(String domain) {
        return Subject.of((domain.isEmpty() ? "$JS" : "$JS." + domain) + TUNNEL_API);
    }

    public static boolean isOfTunnel(Subject subject) {
        int suffixStart = subject.length() - TUNNEL_API.length();
        return subject.startsWith(TUNNEL_INBOX)
                || (suffixStart > 0
                        && subject.startsWith(JETSTREAM)
                        && TUNNEL_API.isAt(subject.array(), suffixStart, TUNNEL_API.length()));
    }

    /** Whether the subject is that of a copy or of a tunnel, so that special rules decide who gets its messages. */
    public static boolean isReserved(Subject subject) {
        return subject.length() > 0 && subject.byteAt(0) == '$' && (contains(subject) || isOfTunnel(subject));
    }

    /** The subject behind the prefix; null if there is no such prefix. */
    public static @Nullable Subject publishedIn(Subject subject) {
        if (!contains(subject)) {
            return null;
        }
        int start = (subject.startsWith(MESSAGES) ? MESSAGES : RETAINED).length();
        return Subject.copyOf(subject.array(), start, subject.length() - start);
    }

    /** Like {@link SubjectRules#permits}. For a copy, the subject behind the prefix must be permitted too, or be allowed together with the prefix. */
    public static boolean isPermitted(SubjectRules rules, Subject subject, @Nullable Subject group) {
        Subject published = publishedIn(subject);
        List<SubjectRules.Entry> allow = rules.allow();
        if (!rules.permits(subject, group)) {
            return false;
        } else if (published == null) {
            return true;
        }
        return !rules.denies(published, group)
                && (allow == null
                        || rules.allows(published, group)
                        || allow.stream()
                                .anyMatch(entry -> contains(entry.pattern())
                                        && entry.pattern().covers(subject)));
    }

    /** Whether a message on one of these subjects counts as a copy or a frame. What the server sends does not, because any user can choose its subject. */
    public static boolean isCopy(Subject subject, @Nullable PublishingClient sender) {
        if (isOfTunnel(subject)) {
            return sender instanceof LinkAsSender
                    || (sender instanceof PublishingClient.Remote
                            && sender.user().equals(SENDER.user()));
        } else if (sender instanceof CrossAccountSender foreign) {
            return !foreign.importer().isEmpty() && !(foreign.client() instanceof ServerSender);
        } else if (sender instanceof PublishingClient.Remote) {
            return sender.user().equals(SENDER.user());
        }
        return sender instanceof LinkAsSender
                || (sender != null && isPermitted(sender.permissions().publish(), subject, null));
    }

    /** The QoS as a server writes it into the headers; 0 if they have none. */
    public static int qosOf(HeaderBlock headers) {
        String block = headers.toString();
        if (block.startsWith(HEADER_START + "2")) {
            return 2;
        }
        return block.startsWith(HEADER_START + "1") ? 1 : 0;
    }

    /** Whether a copy accompanies the message with these headers. nats-server adds no header, and always sends a copy. */
    public static boolean hasCopy(HeaderBlock headers, Subject subject) {
        String[] marks = headers.text(STORED_HEADER).split("\\.", -1);
        return marks[0].isEmpty() || (marks.length == 3 && marks[1].equals(checksum(subject)));
    }

    /** The ID by which a stream recognizes the repeat of a publish with QoS 2; empty for other messages. */
    public static String messageIdOf(Message message, HeaderBlock headers) {
        String id = message.reply() == null && qosOf(headers) == 2 ? headers.text(ID_HEADER) : "";
        if (id.isEmpty()) {
            return "";
        }
        ByteBuf content = message.content();
        return id + "."
                + checksum(
                        message.subject(),
                        content.nioBuffers(
                                content.readerIndex() + message.headerBytes(),
                                content.readableBytes() - message.headerBytes()));
    }

    public static String checksum(Subject subject, ByteBuffer... more) {
        return Integer.toHexString(crc(subject, more));
    }

    public static int crc(Subject subject, ByteBuffer... more) {
        CRC32C checksum = new CRC32C();
        checksum.update(subject.array());
        for (ByteBuffer part : more) {
            checksum.update(part);
        }
        return (int) checksum.getValue();
    }

    /** @param messageId empty for none */
    public static String headersOfCopy(int qos, String messageId) {
        return HEADER_START + qos + (messageId.isEmpty() ? "" : "\r\nNats-Msg-Id:" + messageId) + "\r\n\r\n";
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
        return withMark(headers, origin.isEmpty() ? "-" : origin);
    }

    /** The headers for a message whose copy has passed a service import too. */
    public static HeaderBlock headersWithImportedCopy(Message message) {
        return withMark(message.headers(), IMPORTED + "." + checksum(message.subject()) + ".-");
    }

    private static HeaderBlock withMark(HeaderBlock headers, String mark) {
        List<String> lines =
                new ArrayList<>(headers.without(STORED_HEADER + ":").lines());
        lines.add(Math.min(1, lines.size()), STORED_HEADER + ":" + mark);
        return headers.withOnly(lines);
    }
}
